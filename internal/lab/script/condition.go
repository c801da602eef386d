package script

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"

	"kstate/model"
)

// A Condition is an assertion about the cluster that a scenario can check. Its Holds method reports
// whether the assertion is true and always describes the actual state. Its String method returns it
// in script syntax.
//
// This file defines, parses and prints the conditions. Their Holds methods are in holds.go.
type Condition interface {
	String() string
	Holds(f *model.Frame, lab Surroundings) (holds bool, found string)
}

// Surroundings gives conditions access to lab state that isn't included in a frame.
type Surroundings interface {
	// Znode reads a znode directly from ZooKeeper.
	Znode(path string) model.Znode
	// Disk lists the log directories of a broker and what they hold.
	Disk(broker int32) []model.LogDir
	// LogEnd returns the end offset of a replica's log, and reports whether the log exists.
	LogEnd(r model.Replica) (end int64, found bool)
	// Writable returns nil if a write with acks=all would succeed, and otherwise why not.
	Writable(tp model.TopicPartition) error
	// Seen reports whether a record has matched since the start; see Witness.
	Seen(q Question) bool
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

// znodeIs is written like "znode /controller exists" or "znode /controller version 2".
type znodeIs struct {
	path    string
	test    string // exists, absent, contains or version
	text    string // for contains
	version int32  // for version
}

func parseZnodeIs(t *tokens) Condition {
	c := znodeIs{path: t.path()}
	c.test = t.oneOf("exists", "absent", "contains", "version")
	switch c.test {
	case "contains":
		c.text = t.text("a text")
	case "version":
		c.version = int32(t.number("a version", 0, math.MaxInt32))
	}
	return c
}

func (c znodeIs) String() string {
	s := "znode " + model.QuoteWord(c.path) + " " + c.test
	switch c.test {
	case "contains":
		s += " " + model.QuoteWord(c.text)
	case "version":
		s += " " + strconv.Itoa(int(c.version))
	}
	return s
}

// diskIs asserts something about at least one of a broker's log directories. It is written like
// "disk 1 holds orders-0", "disk 1 deleting orders-0" or "disk 1 failed".
type diskIs struct {
	broker int32
	test   string               // holds, deleting or failed
	tp     model.TopicPartition // for holds and deleting
}

func parseDiskIs(t *tokens) Condition {
	c := diskIs{broker: t.brokerID()}
	c.test = t.oneOf("holds", "deleting", "failed")
	if c.test != "failed" {
		c.tp = t.partition()
	}
	return c
}

func (c diskIs) String() string {
	s := fmt.Sprintf("disk %d %s", c.broker, c.test)
	if c.test != "failed" {
		s += " " + model.QuoteWord(c.tp.String())
	}
	return s
}

// recordsAre asserts the end offset of a replica's log.
type recordsAre struct {
	replica model.Replica
	count   int
}

func parseRecordsAre(t *tokens) Condition {
	replica := t.replica()
	return recordsAre{replica: replica, count: t.number("how many records", 0, math.MaxInt32)}
}

func (c recordsAre) String() string {
	return fmt.Sprintf("records %s %d", model.QuoteWord(c.replica.String()), c.count)
}

// writable asserts that a write with acks=all would succeed.
type writable struct{ tp model.TopicPartition }

func (c writable) String() string { return "writable " + model.QuoteWord(c.tp.String()) }
