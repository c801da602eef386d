package migrate

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/znode"
)

// A Report predicts the result of starting a migration now with a new KRaft quorum.
type Report struct {
	Outcome     Outcome   `json:"outcome"`
	OnlyIf      []string  `json:"only_if,omitempty"`    // the conditions of the outcome GoesThrough
	Begun       bool      `json:"begun,omitempty"`      // a KRaft controller has taken over, so a migration is running or finished
	DualWrite   bool      `json:"dual_write,omitempty"` // the migration is in dual-write mode, so only the settings were checked
	Finalized   bool      `json:"finalized,omitempty"`  // the KRaft controllers report it finalized, so nothing was checked
	Findings    []Finding `json:"findings"`             // worst first
	Controllers []int32   `json:"controller_ids"`       // unused IDs for the KRaft controllers
	NotChecked  []string  `json:"not_checked"`          // what kstate couldn't check, and how to enable those checks

	uncheckedLogins string // the NotChecked entry shown next to the verdict, if any
}

// A checker collects the findings for Check. Its methods are spread over the check_*.go files.
//
// The checks of znodes run first, and collect the IDs that are in use. The checks of the nodes'
// settings need those IDs, and drop any earlier findings that the settings disprove.
type checker struct {
	// The cluster.
	snapshot *state.Snapshot
	cluster  *state.Cluster
	view     *model.View
	audit    *rules.Checker  // finds problems that exist even without a migration
	deleting map[string]bool // topics that are marked for deletion
	begun    bool            // see Report.Begun

	// Facts that one check collects for later ones.
	orphans    map[string]bool // topics for which only a config exists
	registered map[int32]bool  // all registered brokers, including unreadable registrations
	takenIDs   map[int32]bool  // IDs that a KRaft controller can't use

	// The findings so far.
	findings  []Finding
	addedOnce map[string]bool // the kinds and subjects that addOnce has reported

	// What kstate can't check.
	notChecked           []string // settings that could not be compared, and why
	needsZooKeeperLogin  bool     // the controllers will need a ZooKeeper login
	needsNodeCredentials bool     // the nodes need logins or certificates to connect to each other
}

// Check predicts the outcome of a migration from a snapshot, which must include all znodes. The
// inputs supply any additional information and may be empty.
func Check(snapshot *state.Snapshot, inputs Inputs) *Report {
	snapshot = snapshot.With(inputs.brokerSettings())
	if snapshot.Config.Settings.Listener() == "" {
		snapshot = snapshot.With(inputs.listenerFromControllerFiles())
	}
	c := newChecker(snapshot)

	c.addAuditFindings()
	c.checkTakeover()
	c.checkRegistrations()
	c.checkTopics(inputs.TopicIDs)
	c.checkOtherZnodes()
	for _, name := range inputs.Identities {
		c.addOnce("secured-znodes", name)
	}

	// In dual-write mode the znodes have been copied, so nothing in them is in the way. They had to
	// be checked all the same, for the IDs that are in use.
	if c.isInDualWrite() {
		c.findings = nil
	}

	c.checkProcesses(inputs.processesWithOverrides())
	c.checkOverriddenVersion(inputs)
	c.warnBeforeElections()
	return c.report(inputs)
}

func (c *checker) isInDualWrite() bool { return c.begun && c.cluster.Config().DualWrite }

// report returns the results of all checks.
func (c *checker) report(inputs Inputs) *Report {
	r := &Report{
		Begun:           c.begun,
		DualWrite:       c.isInDualWrite(),
		Findings:        c.findings,
		Controllers:     c.freeIDs(),
		NotChecked:      c.notChecked,
		uncheckedLogins: c.uncheckedLogins(),
	}
	if r.uncheckedLogins != "" {
		r.NotChecked = append(r.NotChecked, r.uncheckedLogins)
	}
	hasFiles := slices.ContainsFunc(inputs.Processes, func(p Process) bool { return p.FromFile })
	if hasFiles {
		r.NotChecked = append(r.NotChecked, kafkasOwnCheck)
	}

	r.sort()
	r.Outcome = predictOutcome(r.Findings)
	if r.Outcome == GoesThrough {
		r.OnlyIf = conditionsOf(r.Findings, hasFiles)
	}
	return r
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
	c.begun = c.hasMigrationBegun()
	for t := range cluster.Topics() {
		c.deleting[t.Name] = t.Deleting
	}
	return c
}

// kafkasOwnCheck is the NotChecked entry for the many rules of KafkaConfig that kstate doesn't repeat.
const kafkasOwnCheck = "whether Kafka accepts all other settings. To have Kafka check a file, run kafka-storage.sh info --config FILE"

// uncheckedLogins returns the NotChecked entry for the logins that can't be verified until the
// nodes connect, or "" if they need none.
func (c *checker) uncheckedLogins() string {
	var what []string
	if c.needsNodeCredentials {
		what = append(what, "the KRaft controllers and the brokers accept each other's logins and certificates")
	}
	if c.needsZooKeeperLogin {
		what = append(what, "the controllers have the brokers' ZooKeeper login")
	}
	if what == nil {
		return ""
	}
	return "whether " + strings.Join(what, ", and ")
}

// addNotChecked adds an entry to Report.NotChecked, unless it is there already.
func (c *checker) addNotChecked(what string) {
	if !slices.Contains(c.notChecked, what) {
		c.notChecked = append(c.notChecked, what)
	}
}

// warnBeforeElections puts a warning before each fix that elects a new controller, if that
// controller might empty a damaged topic.
func (c *checker) warnBeforeElections() {
	endangersTopic := func(f Finding) bool {
		isBeingDeleted := f.stage == writingBackTopics // see firstReadStage
		return slices.Contains(kindsEndangeredByElection, f.Kind) && !isBeingDeleted
	}
	if c.begun || !slices.ContainsFunc(c.findings, endangersTopic) {
		return
	}

	for i := range c.findings {
		if f := &c.findings[i]; f.Fix != "" && slices.Contains(kindsFixedByElection, f.Kind) {
			f.Fix = repairTopicsFirst + f.Fix
		}
	}
}

// sort puts the findings into the order of kinds, and those of one kind into the order of
// carriedSettings.
func (r *Report) sort() {
	kindIndex := map[string]int{}
	for i := range kinds {
		kindIndex[kinds[i].kind] = i
	}
	settingIndex := func(setting string) int {
		return slices.IndexFunc(carriedSettings, func(s carriedSetting) bool { return s.name == setting })
	}

	slices.SortStableFunc(r.Findings, func(a, b Finding) int {
		return cmp.Or(
			cmp.Compare(kindIndex[a.Kind], kindIndex[b.Kind]),
			cmp.Compare(settingIndex(a.Setting), settingIndex(b.Setting)),
		)
	})
}

// decodeProblem describes what is wrong with a znode's data, without the znode's path.
func decodeProblem(err error) string {
	if bad, ok := errors.AsType[*znode.DecodeError](err); ok {
		return bad.Problem()
	}
	return err.Error()
}

// isHidden reports whether kstate can't know what a znode contains or whether it exists.
func (c *checker) isHidden(path string) bool {
	if t, ok := c.cluster.ZnodeError(path); ok {
		return t.ReadFailed
	}
	return c.cluster.Lookup(path).Err != ""
}

// hasMigrationBegun reports whether a KRaft controller owns /controller, and /migration exists or
// is unreadable. Then a migration is running or finished, or was abandoned without a cleanup.
func (c *checker) hasMigrationBegun() bool {
	_, kraftOwnsController := c.cluster.KRaftController()
	migration := c.cluster.Lookup(znode.MigrationPath)
	return kraftOwnsController && (migration.Exists || migration.Err != "")
}

// freeIDs suggests IDs for the KRaft controllers, which must not use those of brokers.
func (c *checker) freeIDs() []int32 {
	const firstID, quorumSize = 3000, 3
	var free []int32
	for id := int32(firstID); len(free) < quorumSize; id++ {
		if !c.takenIDs[id] {
			free = append(free, id)
		}
	}
	return free
}
