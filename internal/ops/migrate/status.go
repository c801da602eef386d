package migrate

import (
	"slices"
	"strconv"

	"kstate/internal/cluster/state"
)

// An Observation holds everything that can be seen of a migration from outside the cluster.
type Observation struct {
	Cluster             *state.Cluster  // the decoded znodes
	Nodes               map[int32]*Node // the brokers' responses; nil if they weren't queried
	Quorum              Quorum          // the KRaft controllers' responses
	LostTopics          int             // number of topics that brokers know of while ZooKeeper has none
	LacksZooKeeperLogin bool            // kstate lacks permission to write the znodes for a rollback

	// SuspectedEarlier is the suspectedNow of a Status from at least confirmInterval ago.
	SuspectedEarlier []Danger
}

// A Status describes a migration's progress and the actions that are currently possible. Its exported
// fields are the output of `kstate migrate status --json`. All its broker IDs are decimal strings.
type Status struct {
	Phases      []Phase         `json:"phases"`      // every phase that is consistent with the observation
	Modes       map[string]Mode `json:"modes"`       // by broker ID
	Controllers Controllers     `json:"controllers"` // the known KRaft controllers

	Finalize Verdict  `json:"finalize"` // whether it is safe to finalize the migration
	Back     Verdict  `json:"back"`     // whether it is safe to roll it back
	Dangers  []Danger `json:"dangers"`  // what will cause harm unless the operator acts

	// WaitsFor names the nodes that the new controllers are waiting for, with the reasons.
	WaitsFor []string `json:"waits_for"`
	// UnsyncedBrokers run in ZooKeeper mode, and lack metadata that the KRaft controller should have sent.
	// It may still be on its way.
	UnsyncedBrokers []string `json:"not_told,omitempty"`
	// UnconfirmedBrokers lack no metadata, but nothing shows that the active controller reaches them.
	UnconfirmedBrokers []string `json:"unproven,omitempty"`

	// Since is when the phase began, in Unix milliseconds, or 0 if that is unknown.
	Since int64 `json:"since,omitempty"`
	// DeletesInSeconds is the least time until controllers that have copied nothing to KRaft (see
	// CopySkipped) delete the topics from ZooKeeper. It is nil if that is unknown or doesn't apply.
	DeletesInSeconds *int64 `json:"deletes_in,omitempty"`
	// Unknowns says what couldn't be determined, and why.
	Unknowns []string `json:"not_known"`

	znodes znodeFacts
	nodes  nodeFacts

	stall        stall    // why the migration doesn't advance, or noStall
	suspectedNow []Danger // dangers that count only if a later Observation shows them too
	probeTopic   string   // a topic that the operator can create to test the UnconfirmedBrokers
}

// znodeFacts holds what ZooKeeper shows, as far as a Status needs it for its texts and verdicts.
type znodeFacts struct {
	clusterID           string // empty if unknown
	controllerEpoch     int32  // the value of /controller_epoch
	highestStateEpoch   int32  // the highest controller epoch in any partition state
	kraftOwnsController bool   // a KRaft controller has taken over the znode /controller
}

// nodeFacts holds what the responses of the brokers and the KRaft controllers show.
type nodeFacts struct {
	brokersQueried      bool
	leaderless          bool // the KRaft quorum has no leader
	noKRaftNodeResponds bool // a KRaft controller has taken over, but no node in KRaft mode responds

	finalization finalization // the result of an attempt to finalize the migration, if there was one

	// zooKeeperRegistrations lists the brokers that are registered with the quorum in ZooKeeper mode,
	// and so prevent finalizing. It is nil if they are unknown.
	zooKeeperRegistrations *[]int32
}

// Is reports whether the migration is known to be in phase p. It returns false if more than one
// phase is possible.
func (st *Status) Is(p Phase) bool { return len(st.Phases) == 1 && st.Phases[0] == p }

// Known reports whether the migration's phase is unambiguous and no information is missing. Phases
// that have the same description, such as NotBegun and RolledBack, count as one.
func (st *Status) Known() bool {
	return len(st.describePossiblePhases()) == 1 && len(st.Unknowns) == 0
}

// unknownMode is the mode of every broker if the brokers weren't queried.
const unknownMode Mode = "unknown"

// Brokers returns the sorted IDs of the brokers that are in any of the given modes.
func (st *Status) Brokers(modes ...Mode) []string {
	var ids []string
	for id, m := range st.Modes {
		if slices.Contains(modes, m) {
			ids = append(ids, id)
		}
	}
	slices.SortFunc(ids, compareNumbers)
	return ids
}

// zooKeeperBrokers returns the sorted IDs of the brokers that run in ZooKeeper mode, with or without
// the migration flag (zookeeper.metadata.migration.enable).
func (st *Status) zooKeeperBrokers() []string { return st.Brokers(ZooKeeperMode, HybridMode) }

// compareNumbers compares two strings that are known to be decimal numbers.
func compareNumbers(a, b string) int {
	x, _ := strconv.Atoi(a)
	y, _ := strconv.Atoi(b)
	return x - y
}
