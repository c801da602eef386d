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
// whether the assertion is true and always describes the actual state.
type Condition interface {
	String() string
	Holds(f *model.Frame, see Surroundings) (holds bool, found string)
}

// Surroundings gives conditions access to lab state that isn't included in a frame.
type Surroundings interface {
	// Znode reads a znode directly from ZooKeeper.
	Znode(path string) model.Znode
	// Disk lists the log directories of a broker and what they hold.
	Disk(broker int32) []model.LogDir
	// LogEnd is the offset at which the log of a replica ends; false if there is no such log.
	LogEnd(r model.Replica) (end int64, found bool)
	// Writable returns nil if a write with acks=all would succeed, and otherwise why not.
	Writable(tp model.TopicPartition) error
	// Seen reports whether a record has matched since the start; see Witness.
	Seen(q Question) bool
}

// A Question is a Condition that holds once the history contains a record matching Pattern. Kind is
// "happened", "event" or "log", and selects which records are searched.
type Question struct {
	Kind    string
	Pattern model.Pattern
}

type (
	partitionIs struct {
		tp    model.TopicPartition
		state model.PartitionState
	}
	replicaIs struct {
		replica model.Replica
		state   model.ReplicaState
	}
	leaderIs struct {
		tp     model.TopicPartition
		leader int32
	}
	isrIs struct {
		tp  model.TopicPartition
		isr []int32 // nil: empty
	}
	replicasAre struct {
		tp       model.TopicPartition
		replicas []int32
	}
	reassigning struct{ tp model.TopicPartition }
	topicIs     struct {
		topic  string
		exists bool
	}
	deletionIs struct {
		topic, state string
		because      model.IneligibleReason
	}
	brokerIs struct {
		broker int32
		state  string
	}
	controllerIs struct{ who string }
	epochIs      struct{ epoch int32 }
	atStep       struct{ step model.Pattern }
	znodeIs      struct {
		path, how, text string
		version         int32
	}
	diskIs struct {
		broker int32
		how    string
		tp     model.TopicPartition
	}
	recordsAre struct {
		replica model.Replica
		n       int
	}
	writable    struct{ tp model.TopicPartition }
	answersHeld struct{ broker int32 }
	faultsHit   struct{}
)

// parseExpect reads what comes after the word expect.
func parseExpect(t *tokens) Statement {
	e := &Expect{Eventually: t.accept("eventually")}
	e.Not = t.accept("not")
	of := conditions[t.oneOf(slices.Sorted(maps.Keys(conditions))...)]
	if of != nil {
		e.Condition = of(t)
	}
	return e
}

var conditions = map[string]func(*tokens) Condition{
	"partition": func(t *tokens) Condition {
		c := partitionIs{tp: t.partition()}
		c.state = parseState(t, model.PartitionStates, shortPartition)
		return c
	},
	"replica": func(t *tokens) Condition {
		c := replicaIs{replica: t.replica()}
		c.state = parseState(t, model.ReplicaStates, shortReplica)
		return c
	},
	"leader": func(t *tokens) Condition {
		c := leaderIs{tp: t.partition(), leader: model.NoLeader}
		if !t.accept("none") {
			c.leader = t.broker()
		}
		return c
	},
	"isr": func(t *tokens) Condition {
		c := isrIs{tp: t.partition()}
		if !t.accept("none") {
			c.isr = t.ids()
		}
		return c
	},
	"replicas":    func(t *tokens) Condition { return replicasAre{t.partition(), t.ids()} },
	"reassigning": func(t *tokens) Condition { return reassigning{t.partition()} },
	"topic": func(t *tokens) Condition {
		return topicIs{t.topic(), t.oneOf("exists", "absent") == "exists"}
	},
	"deletion": parseDeletion,
	"broker": func(t *tokens) Condition {
		return brokerIs{t.broker(), t.oneOf("live", "shutting-down", "killed", "down")}
	},
	"controller": func(t *tokens) Condition { return controllerIs{t.oneOf("active", "other", "none")} },
	"epoch":      func(t *tokens) Condition { return epochIs{int32(t.number("an epoch", 0, math.MaxInt32))} },
	"at":         func(t *tokens) Condition { return atStep{model.Pattern(t.text("a part of the step's text"))} },
	"happened":   questionParser("happened"),
	"event":      questionParser("event"),
	"log":        questionParser("log"),
	"znode":      parseZnode,
	"disk": func(t *tokens) Condition {
		c := diskIs{broker: t.broker(), how: t.oneOf("holds", "deleting", "failed")}
		if c.how != "failed" {
			c.tp = t.partition()
		}
		return c
	},
	"records": func(t *tokens) Condition {
		return recordsAre{t.replica(), t.number("how many records", 0, math.MaxInt32)}
	},
	"writable": func(t *tokens) Condition { return writable{t.partition()} },
	"held":     func(t *tokens) Condition { return answersHeld{t.broker()} },
	"faults":   func(t *tokens) Condition { t.expect("hit"); return faultsHit{} },
}

func questionParser(kind string) func(*tokens) Condition {
	return func(t *tokens) Condition {
		return Question{kind, model.Pattern(t.text("text, in which * is anything"))}
	}
}

// parseState reads a state by its short name.
func parseState[S fmt.Stringer](t *tokens, states []S, short func(S) string) (s S) {
	var words []string
	for _, x := range states {
		words = append(words, short(x))
	}
	if i := slices.Index(words, t.oneOf(words...)); i >= 0 {
		return states[i]
	}
	return s
}

func shortPartition(s model.PartitionState) string {
	return strings.TrimSuffix(s.String(), "Partition")
}

func shortReplica(s model.ReplicaState) string {
	if name := s.String(); !strings.HasPrefix(name, "Replica") {
		return strings.TrimSuffix(name, "Replica")
	}
	return s.String()
}

var deletionStates = []string{"queued", "running", "waiting", "done"}

func parseDeletion(t *tokens) Condition {
	c := deletionIs{topic: t.topic(), state: t.oneOf(deletionStates...)}
	if c.state == "waiting" && t.accept("because") {
		c.because = model.IneligibleReason(t.oneOf(toStrings([]model.IneligibleReason{model.OfflineReplicas, model.ReassignmentInProgress, model.ReplicaDeletionFailed})...))
	}
	return c
}

func parseZnode(t *tokens) Condition {
	c := znodeIs{path: t.path(), how: t.oneOf("exists", "absent", "contains", "version")}
	switch c.how {
	case "contains":
		c.text = t.text("a text")
	case "version":
		c.version = int32(t.number("a version", 0, math.MaxInt32))
	}
	return c
}

func (c partitionIs) String() string {
	return "partition " + model.QuoteWord(c.tp.String()) + " " + shortPartition(c.state)
}
func (c replicaIs) String() string {
	return "replica " + model.QuoteWord(c.replica.String()) + " " + shortReplica(c.state)
}
func (c leaderIs) String() string {
	return "leader " + model.QuoteWord(c.tp.String()) + " " + model.LeaderName(c.leader)
}
func (c isrIs) String() string {
	return "isr " + model.QuoteWord(c.tp.String()) + " " + model.IDsOrNone(c.isr)
}
func (c replicasAre) String() string {
	return "replicas " + model.QuoteWord(c.tp.String()) + " " + model.JoinIDs(c.replicas)
}
func (c reassigning) String() string { return "reassigning " + model.QuoteWord(c.tp.String()) }
func (c topicIs) String() string {
	return "topic " + model.QuoteWord(c.topic) + map[bool]string{true: " exists", false: " absent"}[c.exists]
}
func (c deletionIs) String() string {
	s := "deletion " + model.QuoteWord(c.topic) + " " + c.state
	if c.because != "" {
		s += " because " + string(c.because)
	}
	return s
}
func (c brokerIs) String() string     { return fmt.Sprintf("broker %d %s", c.broker, c.state) }
func (c controllerIs) String() string { return "controller " + c.who }
func (c epochIs) String() string      { return fmt.Sprintf("epoch %d", c.epoch) }
func (c atStep) String() string       { return "at " + model.QuoteWord(string(c.step)) }

// String returns the condition in script syntax.
func (q Question) String() string { return q.Kind + " " + model.QuoteWord(string(q.Pattern)) }
func (c znodeIs) String() string {
	s := "znode " + model.QuoteWord(c.path) + " " + c.how
	switch c.how {
	case "contains":
		s += " " + model.QuoteWord(c.text)
	case "version":
		s += " " + strconv.Itoa(int(c.version))
	}
	return s
}
func (c diskIs) String() string {
	s := fmt.Sprintf("disk %d %s", c.broker, c.how)
	if c.how != "failed" {
		s += " " + model.QuoteWord(c.tp.String())
	}
	return s
}
func (c recordsAre) String() string {
	return fmt.Sprintf("records %s %d", model.QuoteWord(c.replica.String()), c.n)
}
func (c writable) String() string    { return "writable " + model.QuoteWord(c.tp.String()) }
func (c answersHeld) String() string { return fmt.Sprintf("held %d", c.broker) }
func (faultsHit) String() string     { return "faults hit" }
