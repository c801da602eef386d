package migrate

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// A checker collects the findings for Check. Its methods are spread over the check_*.go files.
//
// The checks of znodes run first, and collect the broker IDs that are in use. The checks of the nodes'
// settings need those IDs, and drop any earlier findings that the settings disprove.
type checker struct {
	// The cluster.
	snapshot       *state.Snapshot
	cluster        *state.Cluster
	view           *model.View
	audit          *rules.Checker  // finds problems that exist even without a migration
	deleting       map[string]bool // topics that are marked for deletion
	migrationBegun bool            // a KRaft controller has taken over; see hasMigrationBegun

	// Facts that one check collects for later ones.
	orphans    map[string]bool // topics for which only a config exists
	registered map[int32]bool  // all registered brokers, including unreadable registrations
	takenIDs   map[int32]bool  // IDs that a KRaft controller can't use

	// The findings so far.
	findings  []Finding
	addedOnce map[string]bool // "KIND SUBJECT" of each finding that addOnce has added

	// What kstate can't check.
	notChecked           []string // settings that could not be compared, and why
	needsZooKeeperLogin  bool     // the controllers will need a ZooKeeper login
	needsNodeCredentials bool     // the nodes need logins or certificates to connect to each other
}

// Check predicts the outcome of a migration from a snapshot, which must include all znodes. The
// inputs supply any additional information and may be empty.
func Check(snapshot *state.Snapshot, inputs Inputs) *Report {
	// The checks of znodes depend on a few broker settings, such as the inter-broker listener.
	snapshot = snapshot.With(inputs.brokerSettings())
	if snapshot.Config.Settings.Listener() == "" {
		snapshot = snapshot.With(inputs.listenerFromControllerFiles())
	}
	c := newChecker(snapshot)

	c.checkAllZnodes(inputs)
	if c.isInDualWrite() {
		// The znodes have been copied, so nothing in them can block the migration. They were checked
		// only to collect the IDs that are in use.
		c.findings = nil
	}

	c.checkProcesses(inputs.processesWithOverrides())
	c.checkOverriddenVersion(inputs)
	c.warnBeforeElections()
	return c.report(inputs)
}

func newChecker(snapshot *state.Snapshot) *checker {
	cluster := state.ClusterOf(snapshot)
	c := &checker{
		snapshot:   snapshot,
		cluster:    cluster,
		view:       cluster.View(),
		audit:      rules.OfCluster(cluster),
		deleting:   map[string]bool{},
		orphans:    map[string]bool{},
		registered: map[int32]bool{},
		takenIDs:   map[int32]bool{},
		addedOnce:  map[string]bool{},
	}
	c.migrationBegun = c.hasMigrationBegun()
	for t := range cluster.Topics() {
		c.deleting[t.Name] = t.Deleting
	}
	return c
}

// hasMigrationBegun reports whether a KRaft controller owns /controller, and /migration exists or
// is unreadable. Then a migration is running or finished, or was abandoned without a cleanup.
func (c *checker) hasMigrationBegun() bool {
	_, kraftOwnsController := c.cluster.KRaftController()
	migration := c.cluster.Lookup(znode.MigrationPath)
	return kraftOwnsController && (migration.Exists || migration.Err != "")
}

// isInDualWrite reports whether a KRaft controller has copied the metadata, and keeps ZooKeeper up to date.
func (c *checker) isInDualWrite() bool { return c.migrationBegun && c.cluster.Config().DualWrite }

// addNotChecked adds an entry to Report.NotChecked, unless it is there already.
func (c *checker) addNotChecked(what string) {
	if !slices.Contains(c.notChecked, what) {
		c.notChecked = append(c.notChecked, what)
	}
}

// checkAllZnodes reports what in ZooKeeper would affect a migration.
func (c *checker) checkAllZnodes(inputs Inputs) {
	c.addAuditFindings()
	c.checkTakeover()
	c.checkRegistrations()
	c.checkTopics(inputs.TopicIDs)
	c.checkOtherZnodes()

	// These identities, such as "sasl:kafka", stand in for ZooKeeper ACLs that the snapshot lacks.
	for _, identity := range inputs.Identities {
		c.addOnce("secured-znodes", identity)
	}
}

// kindsEndangeredByElection lists the findings about topics whose ID in ZooKeeper is missing, wrong or
// unreadable. If another broker becomes the controller, such a topic may lose its data. These kinds are
// reported first, because repairTopicsFirst refers to "the topics above".
var kindsEndangeredByElection = []string{"topic-without-id", "topic-id-differs", "topic-znode-unreadable"}

// kindsFixedByElection lists the findings whose fix makes another broker the controller, perhaps
// through a restart.
var kindsFixedByElection = []string{
	"stale-migration-znode", "kraft-controller-epoch-too-high", "controller-znode-unreadable",
	"controller-epoch-missing", "no-broker-registered", "broker-registration-persistent",
	"broker-znode-unreadable", "broker-lacks-inter-broker-listener", "partition-without-state",
	"protocol-too-old", "protocols-differ", "state-epoch-above-controller-epoch",
}

// repairTopicsFirst precedes a fix that elects a new controller, if that endangers a topic.
const repairTopicsFirst = "First write back what the topics above have lost, because this elects a new controller. "

// warnBeforeElections protects topics with a damaged znode or ID, which the next ZooKeeper-mode
// controller might empty. If there are any, each fix that elects a new controller gets a first
// sentence that tells the operator to repair those topics first.
func (c *checker) warnBeforeElections() {
	isDamagedTopic := func(f Finding) bool {
		// These kinds of findings have this stage only if their topic is marked for deletion.
		isBeingDeleted := f.stage == writingBackTopics
		return slices.Contains(kindsEndangeredByElection, f.Kind) && !isBeingDeleted
	}
	if c.migrationBegun || !slices.ContainsFunc(c.findings, isDamagedTopic) {
		return
	}

	for i := range c.findings {
		f := &c.findings[i]
		if f.Fix != "" && slices.Contains(kindsFixedByElection, f.Kind) {
			f.Fix = repairTopicsFirst + f.Fix
		}
	}
}
