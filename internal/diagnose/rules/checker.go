package rules

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Words for causes that the lists of tree files have no word for.
const (
	ReplicaDeletionUnanswered = "replica-deletion-unanswered" // the broker never confirmed it
	TopicMarkedIneligible     = "leftover-ineligible-mark"    // the reason is gone, the mark is not
	BrokerNotRegistered       = "broker-not-registered"
	BrokerShuttingDown        = "broker-shutting-down"
	OfflineLogDir             = "offline-log-dir"
	NotInISR                  = "not-in-isr"
	NotAssigned               = "not-assigned"
	LeaderImbalance           = "leader-imbalance" // over the limit of automatic balancing
	WaitsForBroker            = "waits-for-broker"
	BrokerNotAnswering        = "broker-not-answering" // for model.SilentAfter or longer
)

// Checker applies the rules to a cluster: to what its znodes show, or to a controller's memory. It is for
// one goroutine, and the cluster must not change while it is in use.
type Checker struct {
	input
	facts  Facts
	minISR *state.MinISR

	// What several rules need is worked out once, when the first one asks.
	kept                 func() *keptZnodes
	clusterFindings      func() []model.Finding // each explanation needs them
	topics               func() []state.TopicStatus
	replication          func() *replicationSeen
	controllerTrouble    func() Kind
	failing              func() (model.TopicPartition, error) // see failingElection
	harmByController     func() *model.Finding
	backlogs             func() map[throttledSide][]int64
	orphanedSettings     func() []string
	stoppingBrokers      func() []model.Finding
	localAddresses       func() map[int32]localAddress
	rackCount            func() int
	skew                 func() leaders.Skew
	leaderlessPartitions func() []leaderless
	stateless            func() []model.TopicPartition
	starts               func() []Proposal
	bootstrap            func() string            // see findBootstrap
	subjects             map[Kind]map[string]bool // of findings; see Reached
	lastSettings         struct {
		topic  string
		data   []byte
		values map[string]string
	}
}

// Facts are what the rules need besides the content of the znodes. Each may be missing.
type Facts struct {
	Snapshot        *state.Snapshot         // for remedies that edit znodes
	StartupBlockers []state.ZnodeError      // the znodes that would keep every controller from starting
	Chroots         []string                // where else the source has a cluster
	Written         func(path string) int64 // when a znode was last written, in ms since 1970; 0 if that is not known
	Created         func(path string) int64 // the same for its creation
}

// With adds facts. Call it before anything else.
func (c *Checker) With(facts Facts) *Checker {
	c.facts = facts
	return c
}

func (c *Checker) prepared() *Checker {
	c.minISR = c.settings.MinISR()
	c.kept, c.topics = sync.OnceValue(c.indexZnodes), sync.OnceValue(c.listTopics)
	c.clusterFindings, c.replication = sync.OnceValue(c.runClusterRules), sync.OnceValue(c.measureReplication)
	c.controllerTrouble, c.failing = sync.OnceValue(c.classifyController), sync.OnceValues(c.failingElection)
	c.localAddresses, c.rackCount = sync.OnceValue(c.findLocalAddresses), sync.OnceValue(c.countRacks)
	c.harmByController = sync.OnceValue(func() *model.Finding { return c.firstOf(HarmByNextController...) })
	c.skew = sync.OnceValue(func() leaders.Skew { return leaders.SkewOf(c.view) })
	c.subjects = map[Kind]map[string]bool{}
	c.backlogs, c.orphanedSettings = sync.OnceValue(c.measureBacklogs), sync.OnceValue(c.findOrphanedSettings)
	c.stoppingBrokers = sync.OnceValue(func() []model.Finding { return c.FindingsOf(SettingStopsBrokers) })
	c.stateless, c.starts = sync.OnceValue(c.findStateless), sync.OnceValue(c.proposeStarts)
	c.leaderlessPartitions, c.bootstrap = sync.OnceValue(c.findLeaderless), sync.OnceValue(c.findBootstrap)
	return c
}

// UnknownError says that there is no such subject. Near lists names that exist and
// may be meant.
type UnknownError struct {
	Subject model.Subject
	Near    []string
}

func (e *UnknownError) Error() string {
	text := fmt.Sprintf("there is no %s %s", e.Subject.Kind, model.Printable(e.Subject.Name()))
	if len(e.Near) > 0 {
		text += "; try " + model.Printable(strings.Join(e.Near, ", "))
	}
	return text
}

// Explain says what is wrong with a subject. The error is an UnknownError if there
// is no such subject.
func (c *Checker) Explain(s model.Subject) (*model.Explanation, error) {
	e := &model.Explanation{Subject: s, Kind: s.Kind.String(), Name: s.Name(), Memory: c.knows(state.ControllerMemory)}
	e.Problems = c.FindingsAbout(s)
	known := true
	if c.knows(state.ControllerMemory) && !c.status().Self && s.Kind != model.ControllerSubject && s.Kind != model.NoSubject {
		e.Undecided, e.State = true, notKnown
		e.Causes = c.otherController()
		e.Answer = sentence(e.Causes[0].Subject)
		complete(e)
		return e, nil
	}
	if c.pasted() {
		c.ofPaste(e)
		complete(e)
		return e, nil
	}
	if c.underKRaft(e) {
		c.nameProblems(e)
		complete(e)
		return e, nil
	}
	switch s.Kind {
	case model.TopicSubject:
		known = c.topic(e, s.Topic)
	case model.PartitionSubject:
		known = c.partition(e, model.TP(s.Topic, s.Partition))
	case model.ReplicaSubject:
		known = c.replica(e, model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker})
	case model.BrokerSubject:
		known = c.broker(e, s.Broker)
	case model.LeadershipSubject:
		c.leadership(e)
	case model.ControllerSubject:
		c.controller(e)
	default:
		return nil, fmt.Errorf("no subject to explain")
	}
	switch {
	case known:
	case len(e.Problems) == 0:
		return nil, &UnknownError{s, c.near(s)}
	default: // something is left of it, or names it
		e.Found, e.State = true, notKnown
		e.Answer = fmt.Sprintf("There is no %s %s", s.Kind, model.Printable(s.Name()))
	}
	c.nameProblems(e)
	c.addAnswers(e)
	c.warnOfLastController(e)
	c.blind(e)
	c.adviseLogin(e)
	complete(e)
	return e, nil
}

// blind: if kstate may not read the list of brokers or of topics, it saw none, and
// the answer may be wrong.
func (c *Checker) blind(e *model.Explanation) {
	paths := c.znodes.UnreadableRoots()
	if len(paths) == 0 {
		return
	}
	e.Found, e.Undecided = false, true
	e.Answer = "kstate may not read " + strings.Join(paths, ", ") + ", so this may be wrong: " + e.Answer
	if e.Availability != "" {
		e.Availability, e.Leadership = notKnown, notKnown
	}
	for _, path := range paths {
		see := c.znodes.Lookup(path)
		e.NotKnown = append(e.NotKnown, "what is below "+path+": "+see.Err)
	}
}

// complete sorts the causes, collects what blocks the subject, and replaces nil by
// empty lists.
func complete(e *model.Explanation) {
	slices.SortStableFunc(e.Causes, func(a, b model.Cause) int { return order(a.Holds) - order(b.Holds) })
	for i := range e.Causes {
		x := &e.Causes[i]
		x.BlockedBy, x.Evidence, x.Resumes = listed(x.BlockedBy), listed(x.Evidence), listed(x.Resumes)
		if !x.Holds {
			continue
		}
		for _, b := range x.BlockedBy {
			if !slices.Contains(e.BlockedBy, b) {
				e.BlockedBy = append(e.BlockedBy, b)
			}
		}
	}
	e.Problems = listed(e.Problems)
	e.Why, e.IneligibleReasons, e.BlockedBy = listed(e.Why), listed(e.IneligibleReasons), listed(e.BlockedBy)
	e.Causes, e.Facts, e.Replicas, e.Balance, e.NotKnown = listed(e.Causes), listed(e.Facts), listed(e.Replicas), listed(e.Balance), listed(e.NotKnown)
}

func order(holds bool) int {
	if holds {
		return 0
	}
	return 1
}

func listed[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

func (c *Checker) traits() engine.BrokerTraits { return c.given().Traits(c.release()) }

// topicSettings are a topic's own; don't change them. Several rules ask for them, one after the other, and
// most topics have the same as the one before.
func (c *Checker) topicSettings(topic string) map[string]string {
	if last := &c.lastSettings; last.topic != topic {
		if data := c.settings.Own(topic); !bytes.Equal(data, last.data) {
			last.data = data
			last.values, _ = model.DecodeConfig("", data) // ConfigUnparsable reports an error
		}
		last.topic = topic
	}
	return c.lastSettings.values
}

func sorted[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

func is(n int) string {
	if n == 1 {
		return "is"
	}
	return "are"
}

// sentence begins with a capital letter. It is for texts that begin with a word of
// ours, not with a name.
func sentence(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

func brokers(list []int32) string { return state.NameBrokers(list) }

const numbersShown = 12
