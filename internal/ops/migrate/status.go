package migrate

import (
	"slices"
	"strconv"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
)

// A Phase is a stage of a migration's progress.
type Phase string

const (
	NotBegun    Phase = "not-begun"
	Waiting     Phase = "waiting"      // the new controllers wait until all brokers are ready
	Claimed     Phase = "claimed"      // a KRaft controller has just taken over /controller
	Copying     Phase = "copying"      // from ZooKeeper to KRaft
	WritingBack Phase = "writing-back" // from KRaft to ZooKeeper, before the brokers hear from the new controller
	DualWrite   Phase = "dual-write"   // both are kept up to date
	Finalized   Phase = "finalized"
	RolledBack  Phase = "rolled-back"
)

// phaseDescriptions say what each phase means.
var phaseDescriptions = map[Phase]string{
	NotBegun:    "no migration is under way",
	Waiting:     "the new controllers wait until all brokers are ready",
	Claimed:     "a KRaft controller is taking over",
	Copying:     "the metadata is being copied to KRaft",
	WritingBack: "the copy is being written back to ZooKeeper",
	DualWrite:   "KRaft controllers are in charge, and keep ZooKeeper up to date",
	Finalized:   "the migration is finalized",
	RolledBack:  "no migration is under way",
}

// A Danger is a condition that will cause harm unless the operator acts.
type Danger string

const (
	LeftBehind          = Danger(rules.MigrationLeftBehind) // the next migration would copy nothing, and delete all topics
	CopySkipped         = Danger(rules.CopySkipped)         // this migration has copied nothing, and deletes all topics
	EpochAbove          = Danger(rules.StateEpochAbove)     // KAFKA-20488: the next ZooKeeper controller may not change some partitions
	CutOff              = Danger(rules.BrokerCutOff)        // KAFKA-20960: a ZooKeeper-mode broker gets no updates from the finalized cluster
	QuorumLost          = Danger(rules.KRaftQuorumLost)     // no KRaft controller is active
	FlagMissing         = Danger(rules.KRaftFlagMissing)    // the next failover may finalize, while brokers run in ZooKeeper mode
	MetadataUndelivered = Danger(rules.KRaftNotHeard)       // brokers get no updates, so a stopped broker's partitions get no new leader
	Stalled             = Danger(rules.MigrationStalled)    // the controllers aren't making progress
)

// An Observation holds everything that can be seen of a migration from outside the cluster.
type Observation struct {
	Cluster    *state.Cluster
	Nodes      map[int32]*Node // the brokers' responses; nil if they weren't queried
	Quorum     Quorum          // the KRaft controllers' responses
	LostTopics int             // number of topics that brokers know of while ZooKeeper has none

	SuspectedEarlier []Danger // dangers that a check suspected at least confirmInterval ago
	LacksLogin       bool     // kstate lacks permission to write the znodes for a rollback
}

// A Status describes a migration's progress and the actions that are currently possible. Its exported
// fields are the output of `kstate migrate status --json`. Broker IDs are decimal strings, as there.
type Status struct {
	Phases      []Phase         `json:"phases"`      // every phase that is consistent with the observation
	Modes       map[string]Mode `json:"modes"`       // by broker ID
	Controllers Controllers     `json:"controllers"` // the known KRaft controllers

	Finalize Verdict  `json:"finalize"` // whether it is safe to finalize the migration
	Back     Verdict  `json:"back"`     // whether it is safe to roll it back
	Dangers  []Danger `json:"dangers"`

	// WaitsFor names the nodes that the new controllers are waiting for, with the reasons.
	WaitsFor []string `json:"waits_for"`
	// UnsyncedBrokers run in ZooKeeper mode, and lack metadata that the KRaft controller should have sent.
	UnsyncedBrokers []string `json:"not_told,omitempty"`
	// UnconfirmedBrokers lack no metadata, but nothing shows that the active controller reaches them.
	UnconfirmedBrokers []string `json:"unproven,omitempty"`

	// Since is when the phase began, in Unix milliseconds, or 0 if that is unknown.
	Since int64 `json:"since,omitempty"`
	// DeletesInSeconds is the least time until the danger CopySkipped deletes the topics, if known.
	DeletesInSeconds *int64 `json:"deletes_in,omitempty"`
	// Unknowns says what couldn't be determined, and why.
	Unknowns []string `json:"not_known"`

	znodes       znodeFacts
	nodes        nodeFacts
	stall        stall    // why the migration doesn't advance, or noStall
	suspectedNow []Danger // dangers that count only once a later check finds them too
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
	noKRaftNodeResponds bool // no KRaft controller or broker responds, although one has taken over
}

// Is reports whether the migration is known to be in phase p. It returns false if more than one
// phase is possible.
func (st *Status) Is(p Phase) bool { return len(st.Phases) == 1 && st.Phases[0] == p }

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
// the migration flag.
func (st *Status) zooKeeperBrokers() []string { return st.Brokers(ZooKeeperMode, HybridMode) }

// compareNumbers compares two strings that are known to be decimal numbers.
func compareNumbers(a, b string) int {
	x, _ := strconv.Atoi(a)
	y, _ := strconv.Atoi(b)
	return x - y
}

// nameBrokers returns a phrase such as "broker 1" or "brokers 1, 2".
func nameBrokers(ids []string) string {
	if len(ids) == 1 {
		return "broker " + ids[0]
	}
	return "brokers " + strings.Join(ids, ", ")
}

// PhaseText describes the migration's current phase, or its possible phases, for the user.
func (st *Status) PhaseText() string {
	if st.nodes.leaderless {
		return "the KRaft controllers have lost their quorum: none is active"
	}

	texts := st.describePossiblePhases()
	switch {
	case slices.Contains(st.Dangers, Stalled):
		return "the migration does not advance"
	case st.nodes.noKRaftNodeResponds:
		return "no KRaft controller answers, and ZooKeeper is no longer updated"
	case len(st.UnsyncedBrokers) > 0:
		return texts[0] + ", but " + st.unsyncedBrokersText()
	case len(texts) > 1:
		return "either " + strings.Join(texts, "; or ")
	case st.Is(Waiting) && !st.Controllers.has(Controller.runs):
		return texts[0] + ", if they are still running"
	}
	return texts[0]
}

// describePossiblePhases returns the distinct descriptions of the possible phases. Two phases may share one.
func (st *Status) describePossiblePhases() (texts []string) {
	for _, p := range st.Phases {
		if !slices.Contains(texts, phaseDescriptions[p]) {
			texts = append(texts, phaseDescriptions[p])
		}
	}
	return texts
}
