package migrate

import (
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// A checker collects the findings for Check. Its methods are spread over the check_*.go files.
type checker struct {
	// The cluster, in three degrees of abstraction.
	snapshot *state.Snapshot // the raw znodes and their ACLs
	cluster  *state.Cluster  // the decoded znodes, and the errors of those that don't decode
	view     *model.View     // the topics and brokers, as a controller would load them

	// What follows from the znodes.
	audit          *rules.Checker // finds problems that exist even without a migration
	migrationBegun bool           // a KRaft controller has taken over; see hasMigrationBegun
	registered     map[int32]bool // the IDs of the registered brokers

	// The results, from which the Report is made.
	findings             []Finding
	addedOnce            map[string]bool // "KIND SUBJECT" of each finding that addOnce has added
	takenIDs             map[int32]bool  // IDs that the znodes or the config files use
	notChecked           []string        // settings that could not be compared, and why
	needsZooKeeperLogin  bool            // the controllers will need a ZooKeeper login
	needsNodeCredentials bool            // the nodes need logins or certificates to connect to each other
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

	// In dual-write mode the znodes have been copied, so nothing in them can block the migration.
	if !c.isInDualWrite() {
		c.checkAllZnodes(inputs)
	}

	if len(inputs.Dangers) > 0 {
		c.add("migration-in-trouble", znode.MigrationPath).because(strings.Join(inputs.Dangers, ". "))
	}

	// The settings come second, because they may disprove a finding about the znodes.
	c.checkProcesses(inputs.processesWithOverrides())
	c.checkOverriddenVersion(inputs)

	if !c.migrationBegun && c.electionEndangersTopics() {
		prefixFixesThatElect(c.findings)
	}
	return c.report(inputs)
}

func newChecker(snapshot *state.Snapshot) *checker {
	cluster := state.ClusterOf(snapshot)
	c := &checker{
		snapshot:       snapshot,
		cluster:        cluster,
		view:           cluster.View(),
		audit:          rules.OfCluster(cluster),
		migrationBegun: hasMigrationBegun(cluster),
		registered:     registeredBrokerIDs(cluster),
		addedOnce:      map[string]bool{},
	}
	c.takenIDs = c.nodeIDsInZnodes()
	return c
}

// hasMigrationBegun reports whether a KRaft controller owns /controller, and /migration exists or
// is unreadable. Then a migration is running or finished, or was abandoned without a cleanup.
func hasMigrationBegun(cluster *state.Cluster) bool {
	_, kraftOwnsController := cluster.KRaftController()
	migration := cluster.Lookup(znode.MigrationPath)
	return kraftOwnsController && (migration.Exists || migration.Err != "")
}

// isInDualWrite reports whether a KRaft controller has copied the metadata, and keeps ZooKeeper up to date.
func (c *checker) isInDualWrite() bool { return c.migrationBegun && c.cluster.Config().DualWrite }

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

// addNotChecked adds an entry to Report.NotChecked, unless it is there already.
func (c *checker) addNotChecked(what string) {
	if !slices.Contains(c.notChecked, what) {
		c.notChecked = append(c.notChecked, what)
	}
}
