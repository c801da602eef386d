package finding

import (
	"strconv"

	"kstate/internal/util/shell"
	"kstate/model"
)

// An Explanation describes what is wrong with one subject, such as a partition, along with the
// evidence and the remedies. Its lists are non-nil so that JSON shows [] instead of null. Only the
// placeholder returned by NoExplanation has nil lists.
type Explanation struct {
	Subject model.Subject `json:"-"`
	Kind    string        `json:"kind"` // topic, partition, replica, broker, leadership or controller
	Name    string        `json:"name"` // e.g. "orders-0@3"; see model.Subject.Name

	Found bool `json:"found"` // a problem was found
	// Undecided reports whether the result is inconclusive. No problem was found, but some evidence
	// needed to rule one out couldn't be read.
	Undecided bool `json:"undecided"`

	Answer string `json:"answer"` // one-sentence conclusion, typically ending with the first cause
	State  string `json:"state"`  // keyword for the state of the partition, replica, deletion, broker or controller

	// Availability and Leadership are set only for partitions. Availability is "available",
	// "unavailable" or "unknown". Leadership is "preferred", "not-preferred", "none" or "unknown".
	Availability string `json:"availability,omitempty"`
	Leadership   string `json:"leadership,omitempty"`

	Why               []string                 `json:"why"`                // keywords for why a partition isn't online
	IneligibleReasons []model.IneligibleReason `json:"ineligible_reasons"` // why a topic's deletion is stuck

	// BlockedBy lists the blockers. Each has the form "broker:N", "reassignment:T-P", "log-dir:N"
	// or "config:delete.topic.enable".
	BlockedBy []string `json:"blocked_by"`

	Problems []Finding        `json:"problems"`  // findings about the subject, as reported by kstate audit
	Causes   []Cause          `json:"causes"`    // blocking causes (see Cause.Blocking) come first
	Facts    []Evidence       `json:"facts"`     // other known facts about the subject
	Replicas []ReplicaVerdict `json:"replicas"`  // a partition's replicas, in assignment order
	Balance  []BrokerBalance  `json:"balance"`   // per-broker leader balance, if the subject is leadership
	NotKnown []string         `json:"not_known"` // what kstate couldn't find out

	Memory bool `json:"memory"` // the explanation uses a controller's in-memory state as well as the znodes

	// Flags holds the command-line flags that identify the cluster in suggested commands. It is
	// nil if the flags are unknown.
	Flags shell.Args `json:"-"`
	// WhyFlags, if set, replaces Flags in suggested "kstate why" commands. Those commands can also
	// read a saved cluster, so they may need different flags.
	WhyFlags shell.Args `json:"-"`

	BalancingOff bool `json:"-"` // automatic leader balancing is known to be disabled
}

// NoExplanation returns a placeholder Explanation for a subject that can't be explained. The given
// reason becomes its Answer field.
func NoExplanation(s model.Subject, why string) *Explanation {
	return &Explanation{Subject: s, Kind: s.Kind.String(), Name: s.Name(), Answer: why}
}

// A Cause is one problem in an Explanation.
type Cause struct {
	Kind string `json:"what"`    // machine-readable keyword from a fixed list
	Text string `json:"subject"` // human-readable sentence

	// Blocking reports whether this problem is enough by itself to make the explanation's subject
	// unavailable or stuck. Otherwise the cause is only informational.
	Blocking  bool       `json:"holds"`
	BlockedBy []string   `json:"blocked_by"` // in the same form as Explanation.BlockedBy
	Evidence  []Evidence `json:"evidence"`

	Remedies []Remedy `json:"-"` // alternatives, any one of which is enough; see MarshalJSON

	// Implied reports whether Explanation.Answer already covers this cause. Text output omits
	// implied causes.
	Implied bool `json:"-"`

	// Underlying reports whether this cause explains the problem stated in Explanation.Answer. If
	// it doesn't, the cause is a separate problem.
	Underlying bool `json:"-"`

	// Partitions lists the numbers of the topic's affected partitions in ascending order. It is nil
	// if the cause isn't about specific partitions.
	Partitions []int32 `json:"-"`
}

// Evidence is a fact that supports an explanation. Its source is the znode at Path, a broker's
// response, pasted tool output or a controller's in-memory state.
type Evidence struct {
	Path    string `json:"path"`
	Version *int32 `json:"version"` // the znode's version; nil if it is missing or wasn't read
	Missing bool   `json:"missing"` // the znode doesn't exist

	Says string `json:"says"` // the fact itself

	Broker *int32 `json:"broker,omitempty"` // the queried broker that supplied the fact; set instead of Path
	Pasted bool   `json:"pasted,omitempty"` // the fact comes from pasted tool output, which has no znode paths

	// Background reports whether the fact is only context and doesn't indicate a problem. Text
	// output omits such facts when a problem was found.
	Background bool `json:"-"`

	// znodeSays is the part of Says that is about the znode, if Says goes on to contradict it.
	znodeSays string
}

// Contrast sets the fact to what the znode says, followed by what the controller remembers instead.
func (e *Evidence) Contrast(inZnode, inMemory string) {
	e.Says = inZnode + "; in memory " + inMemory
	e.znodeSays = inZnode
}

// String returns the source of the evidence, such as a znode path and version, followed by the fact itself.
func (e *Evidence) String() string {
	switch {
	case e.Broker != nil:
		return "queried broker " + strconv.Itoa(int(*e.Broker)) + ": " + e.Says
	case e.Pasted:
		return "pasted input: " + e.Says
	case e.Path == "":
		return "memory: " + e.Says
	case e.Missing:
		return e.Path + " does not exist: " + e.Says
	case e.Version == nil:
		return e.Path + ": " + e.Says
	}
	return e.Path + " (version " + strconv.Itoa(int(*e.Version)) + "): " + e.Says
}

// A ReplicaVerdict describes a replica and whether it can be elected leader.
type ReplicaVerdict struct {
	Broker       int32 `json:"broker"`
	Live         bool  `json:"live"`          // the broker is registered and not known to be shutting down
	ShuttingDown *bool `json:"shutting_down"` // nil if unknown
	OfflineDir   *bool `json:"offline_dir"`   // the replica's log directory has failed; nil if unknown

	InISR   bool `json:"in_isr"`
	Clean   bool `json:"clean"`   // the replica can be elected without losing records
	Unclean bool `json:"unclean"` // the replica can be elected if unclean election is allowed

	Leader   bool   `json:"leader"`
	Adding   bool   `json:"adding"`             // a reassignment is adding the replica
	Removing bool   `json:"removing"`           // a reassignment is removing the replica
	Observer bool   `json:"observer,omitempty"` // see model.Partition.IsObserver
	State    string `json:"state"`
}

// A BrokerBalance describes the leader imbalance for one broker, based on the partitions whose
// preferred replica is on that broker.
type BrokerBalance struct {
	Broker  int32 `json:"broker"`
	Live    bool  `json:"live"`
	Unknown bool  `json:"unknown,omitempty"` // the broker's liveness is unknown

	// These numbers count partitions.
	Leads      int `json:"leads"`      // the broker leads them, preferred or not
	Preferring int `json:"preferring"` // their preferred replica is on the broker
	Elsewhere  int `json:"elsewhere"`  // they prefer this broker, but it doesn't lead them

	Percent float64 `json:"percent"` // Elsewhere as a percentage of Preferring
	Acts    bool    `json:"acts"`    // Percent exceeds the threshold that triggers automatic balancing

	// Elects lists the partitions whose leadership automatic balancing can move back to the broker,
	// such as "orders-0". CannotBe lists those whose leadership can't be moved back.
	Elects   []string       `json:"elects"`
	CannotBe []NotElectable `json:"cannot_be"`
}

// NotElectable is a partition whose preferred replica cannot be elected.
type NotElectable struct {
	Partition string `json:"partition"`
	Why       string `json:"why"`
}
