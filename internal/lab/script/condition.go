package script

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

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

// partitionIs is written like "partition orders-0 Online".
type partitionIs struct {
	tp    model.TopicPartition
	state model.PartitionState
}

func parsePartitionIs(t *tokens) Condition {
	tp := t.partition()
	return partitionIs{tp: tp, state: parseChoice(t, model.PartitionStates, partitionStateName)}
}

func (c partitionIs) String() string {
	return "partition " + model.QuoteWord(c.tp.String()) + " " + partitionStateName(c.state)
}

// partitionStateName returns a state's name in scripts, such as Online for OnlinePartition.
func partitionStateName(s model.PartitionState) string {
	return strings.TrimSuffix(s.String(), "Partition")
}

type replicaIs struct {
	replica model.Replica
	state   model.ReplicaState
}

func parseReplicaIs(t *tokens) Condition {
	replica := t.replica()
	return replicaIs{replica: replica, state: parseChoice(t, model.ReplicaStates, replicaStateName)}
}

func (c replicaIs) String() string {
	return "replica " + model.QuoteWord(c.replica.String()) + " " + replicaStateName(c.state)
}

// replicaStateName returns a state's name in scripts, such as Online for OnlineReplica. A name such as
// ReplicaDeletionStarted stays as it is.
func replicaStateName(s model.ReplicaState) string { return strings.TrimSuffix(s.String(), "Replica") }

// leaderIs is written like "leader orders-0 2" or "leader orders-0 none".
type leaderIs struct {
	tp     model.TopicPartition
	leader int32
}

func parseLeaderIs(t *tokens) Condition {
	c := leaderIs{tp: t.partition(), leader: model.NoLeader}
	if !t.accept("none") {
		c.leader = t.brokerID()
	}
	return c
}

func (c leaderIs) String() string {
	return "leader " + model.QuoteWord(c.tp.String()) + " " + model.LeaderName(c.leader)
}

// isrIs is written like "isr orders-0 1,2" or "isr orders-0 none". The order doesn't matter.
type isrIs struct {
	tp  model.TopicPartition
	isr []int32
}

func parseISRIs(t *tokens) Condition {
	c := isrIs{tp: t.partition()}
	if !t.accept("none") {
		c.isr = t.brokerIDs()
	}
	return c
}

func (c isrIs) String() string {
	return "isr " + model.QuoteWord(c.tp.String()) + " " + model.IDsOrNone(c.isr)
}

// replicasAre is written like "replicas orders-0 1,2,3". The order matters.
type replicasAre struct {
	tp       model.TopicPartition
	replicas []int32
}

func (c replicasAre) String() string {
	return "replicas " + model.QuoteWord(c.tp.String()) + " " + model.JoinIDs(c.replicas)
}

type reassigning struct{ tp model.TopicPartition }

func (c reassigning) String() string { return "reassigning " + model.QuoteWord(c.tp.String()) }

// topicIs asserts that the controller knows a topic, or that it doesn't.
type topicIs struct {
	topic  string
	exists bool
}

func parseTopicIs(t *tokens) Condition {
	topic := t.topic()
	return topicIs{topic: topic, exists: t.oneOf("exists", "absent") == "exists"}
}

func (c topicIs) String() string {
	return "topic " + model.QuoteWord(c.topic) + " " + existsOrAbsent(c.exists)
}

func existsOrAbsent(exists bool) string {
	if exists {
		return "exists"
	}
	return "absent"
}

// deletionIs is written like "deletion orders waiting because offline-replica".
type deletionIs struct {
	topic   string
	state   string
	because model.IneligibleReason // "" matches any reason
}

var waitingReasons = []model.IneligibleReason{model.OfflineReplicas, model.ReassignmentInProgress, model.ReplicaDeletionFailed}

func parseDeletionIs(t *tokens) Condition {
	c := deletionIs{topic: t.topic()}
	c.state = t.oneOf("queued", "running", "waiting", "done")
	if c.state == "waiting" && t.accept("because") {
		reason := t.oneOf(toStrings(waitingReasons)...)
		c.because = model.IneligibleReason(reason)
	}
	return c
}

func (c deletionIs) String() string {
	s := "deletion " + model.QuoteWord(c.topic) + " " + c.state
	if c.because != "" {
		s += " because " + string(c.because)
	}
	return s
}

type brokerIs struct {
	broker int32
	state  string
}

func parseBrokerIs(t *tokens) Condition {
	id := t.brokerID()
	return brokerIs{broker: id, state: t.oneOf("live", "shutting-down", "killed", "down")}
}

func (c brokerIs) String() string { return fmt.Sprintf("broker %d %s", c.broker, c.state) }

// controllerIs asserts who the controller is: kstate ("active"), another process ("other") or
// nobody ("none").
type controllerIs struct{ who string }

func (c controllerIs) String() string { return "controller " + c.who }

// epochIs asserts that kstate is the controller, with the given controller epoch.
type epochIs struct{ epoch int32 }

func (c epochIs) String() string { return fmt.Sprintf("epoch %d", c.epoch) }

// atStep asserts that the controller's next step matches a pattern.
type atStep struct{ step model.Pattern }

func (c atStep) String() string { return "at " + model.QuoteWord(string(c.step)) }

// A Question is a Condition that holds once the history contains a record matching Pattern. Kind is
// "happened", "event" or "log", and selects which records are searched.
type Question struct {
	Kind    string
	Pattern model.Pattern
}

func questionParser(kind string) func(*tokens) Condition {
	return func(t *tokens) Condition {
		return Question{Kind: kind, Pattern: model.Pattern(t.text("text, in which * is anything"))}
	}
}

// String returns the condition in script syntax.
func (q Question) String() string { return q.Kind + " " + model.QuoteWord(string(q.Pattern)) }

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

// answersHeld asserts that a fault is holding back one of a broker's responses.
type answersHeld struct{ broker int32 }

func (c answersHeld) String() string { return fmt.Sprintf("held %d", c.broker) }

// faultsHit asserts that each injected fault has occurred at least once.
type faultsHit struct{}

func parseFaultsHit(t *tokens) Condition {
	t.expect("hit")
	return faultsHit{}
}

func (faultsHit) String() string { return "faults hit" }
