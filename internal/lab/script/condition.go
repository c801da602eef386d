package script

import (
	"maps"
	"math"
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// A Condition is an assertion about the cluster that a scenario can check. Its Holds method reports
// whether the assertion is true and always describes the actual state. Its String method returns it
// in script syntax.
//
// The conditions are defined in the files named condition_*.go.
type Condition interface {
	String() string
	Holds(f *frame.Frame, lab Surroundings) (holds bool, found string)
}

// Surroundings gives conditions access to lab state that isn't included in a frame.
type Surroundings interface {
	// Znode reads a znode directly from ZooKeeper.
	Znode(path string) model.Znode
	// Disk lists the log directories of a broker and what they hold.
	Disk(broker int32) []frame.LogDir
	// LogEnd returns the end offset of a replica's log, and reports whether the log exists.
	LogEnd(r model.Replica) (end int64, found bool)
	// Writable returns nil if a write with acks=all would succeed, and otherwise why not.
	Writable(tp model.TopicPartition) error
	// Seen reports whether a record has matched since the start; see Witness.
	Seen(q HistoryMatch) bool
}

// parseExpect parses "[eventually] [not] CONDITION".
func parseExpect(t *tokens) Statement {
	e := &Expect{}
	e.Eventually = t.accept("eventually")
	e.Not = t.accept("not")
	keyword := t.oneOf(slices.Sorted(maps.Keys(conditionParsers))...)
	if parse, ok := conditionParsers[keyword]; ok {
		e.Condition = parse(t)
	}
	return e
}

// conditionParsers maps the first word of a condition to the function that parses the rest.
var conditionParsers = map[string]func(*tokens) Condition{
	"partition":   parsePartitionIs,
	"replica":     parseReplicaIs,
	"leader":      parseLeaderIs,
	"isr":         parseISRIs,
	"replicas":    func(t *tokens) Condition { return replicasAre{tp: t.partition(), replicas: t.brokerIDs()} },
	"reassigning": func(t *tokens) Condition { return reassigning{tp: t.partition()} },
	"topic":       parseTopicIs,
	"deletion":    parseDeletionIs,
	"broker":      parseBrokerIs,
	"controller":  func(t *tokens) Condition { return controllerIs{who: t.oneOf("active", "other", "none")} },
	"epoch":       func(t *tokens) Condition { return epochIs{epoch: int32(t.number("an epoch", 0, math.MaxInt32))} },
	"at":          func(t *tokens) Condition { return atStep{step: parseStepPattern(t)} },
	"happened":    questionParser("happened"),
	"event":       questionParser("event"),
	"log":         questionParser("log"),
	"znode":       parseZnodeIs,
	"disk":        parseDiskIs,
	"records":     parseRecordsAre,
	"writable":    func(t *tokens) Condition { return writable{tp: t.partition()} },
	"held":        func(t *tokens) Condition { return answersHeld{broker: t.brokerID()} },
	"faults":      parseFaultsHit,
}

// Check reports whether the expectation holds and describes what it actually found.
func (e *Expect) Check(f *frame.Frame, lab Surroundings) (holds bool, found string) {
	holds, found = e.Condition.Holds(f, lab)
	if e.Not {
		holds = !holds
	}
	return holds, found
}
