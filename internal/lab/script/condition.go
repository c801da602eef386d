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
	at           struct{ step model.Pattern }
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
	writable  struct{ tp model.TopicPartition }
	held      struct{ broker int32 }
	faultsHit struct{}
)

// expectation reads what comes after the word expect.
func expectation(t *tokens) Statement {
	e := &Expect{Eventually: t.take("eventually")}
	e.Not = t.take("not")
	of := conditions[t.one(slices.Sorted(maps.Keys(conditions))...)]
	if of != nil {
		e.Condition = of(t)
	}
	return e
}

var conditions = map[string]func(*tokens) Condition{
	"partition": func(t *tokens) Condition {
		c := partitionIs{tp: t.partition()}
		c.state = stateOf(t, model.PartitionStates, shortPartition)
		return c
	},
	"replica": func(t *tokens) Condition {
		c := replicaIs{replica: t.replica()}
		c.state = stateOf(t, model.ReplicaStates, shortReplica)
		return c
	},
	"leader": func(t *tokens) Condition {
		c := leaderIs{tp: t.partition(), leader: model.NoLeader}
		if !t.take("none") {
			c.leader = t.broker()
		}
		return c
	},
	"isr": func(t *tokens) Condition {
		c := isrIs{tp: t.partition()}
		if !t.take("none") {
			c.isr = t.ids()
		}
		return c
	},
	"replicas":    func(t *tokens) Condition { return replicasAre{t.partition(), t.ids()} },
	"reassigning": func(t *tokens) Condition { return reassigning{t.partition()} },
	"topic": func(t *tokens) Condition {
		return topicIs{t.topic(), t.one("exists", "absent") == "exists"}
	},
	"deletion": deletion,
	"broker": func(t *tokens) Condition {
		return brokerIs{t.broker(), t.one("live", "shutting-down", "killed", "down")}
	},
	"controller": func(t *tokens) Condition { return controllerIs{t.one("active", "other", "none")} },
	"epoch":      func(t *tokens) Condition { return epochIs{int32(t.number("an epoch", 0, math.MaxInt32))} },
	"at":         func(t *tokens) Condition { return at{model.Pattern(t.text("a part of the step's text"))} },
	"happened":   question("happened"),
	"event":      question("event"),
	"log":        question("log"),
	"znode":      znode,
	"disk": func(t *tokens) Condition {
		c := diskIs{broker: t.broker(), how: t.one("holds", "deleting", "failed")}
		if c.how != "failed" {
			c.tp = t.partition()
		}
		return c
	},
	"records": func(t *tokens) Condition {
		return recordsAre{t.replica(), t.number("how many records", 0, math.MaxInt32)}
	},
	"writable": func(t *tokens) Condition { return writable{t.partition()} },
	"held":     func(t *tokens) Condition { return held{t.broker()} },
	"faults":   func(t *tokens) Condition { t.must("hit"); return faultsHit{} },
}

func question(kind string) func(*tokens) Condition {
	return func(t *tokens) Condition {
		return Question{kind, model.Pattern(t.text("text, in which * is anything"))}
	}
}

// stateOf reads a state by its short name.
func stateOf[S fmt.Stringer](t *tokens, states []S, short func(S) string) (s S) {
	var words []string
	for _, x := range states {
		words = append(words, short(x))
	}
	if i := slices.Index(words, t.one(words...)); i >= 0 {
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

func deletion(t *tokens) Condition {
	c := deletionIs{topic: t.topic(), state: t.one(deletionStates...)}
	if c.state == "waiting" && t.take("because") {
		c.because = model.IneligibleReason(t.one(names([]model.IneligibleReason{model.OfflineReplicas, model.ReassignmentInProgress, model.ReplicaDeletionFailed})...))
	}
	return c
}

func znode(t *tokens) Condition {
	c := znodeIs{path: t.path(), how: t.one("exists", "absent", "contains", "version")}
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
func (c at) String() string           { return "at " + model.QuoteWord(string(c.step)) }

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
func (c writable) String() string { return "writable " + model.QuoteWord(c.tp.String()) }
func (c held) String() string     { return fmt.Sprintf("held %d", c.broker) }
func (faultsHit) String() string  { return "faults hit" }
