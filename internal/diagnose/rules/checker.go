package rules

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"kstate/engine"
	"kstate/internal/cluster/state"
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

// Memory is what the process of a controller knows.
type Memory struct {
	View       *model.View
	Controller model.ControllerStatus
	Config     engine.Config
	Channels   []model.Channel
	Now        int64                         // ms since 1970
	Queued     int                           // events not finished, the running one included
	Peek       func(path string) model.Znode // reads a znode; nil if none can be read
}

// Checker is what explanations are made from: a survey or a memory.
type Checker struct {
	view   *model.View
	znodes *state.Cluster     // nil if there is a memory
	stops  []state.ZnodeError // the znodes that would keep every controller from starting
	memory *Memory
	peeked map[string]model.Znode
	// failing is the result of failingElection, which is the same for all partitions.
	failing func() (model.TopicPartition, error)
}

// OfCluster explains a ZooKeeper tree. stops are the znodes that would keep every controller from
// starting; package whatif finds them.
func OfCluster(s *state.Cluster, stops ...state.ZnodeError) *Checker {
	c := &Checker{view: s.View(), znodes: s, stops: stops}
	c.failing = sync.OnceValues(c.failingElection)
	return c
}

// OfMemory explains a controller's memory.
func OfMemory(m Memory) *Checker {
	return &Checker{view: m.View, memory: &m, peeked: map[string]model.Znode{}}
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
	e := &model.Explanation{Subject: s, Kind: s.Kind.String(), Name: s.Name(), Memory: c.memory != nil}
	known := true
	if c.memory != nil && !c.memory.Controller.Self && s.Kind != model.ControllerSubject && s.Kind != model.NoSubject {
		e.Undecided, e.State = true, notKnown
		e.Causes = c.otherController()
		e.Answer = sentence(e.Causes[0].Subject)
		complete(e)
		return e, nil
	}
	if c.underKRaft(e) {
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
	if !known {
		return nil, &UnknownError{s, c.near(s)}
	}
	c.found(e)
	c.blind(e)
	complete(e)
	return e, nil
}

// blind: if kstate may not read the list of brokers or of topics, it saw none, and
// the answer may be wrong.
func (c *Checker) blind(e *model.Explanation) {
	if c.znodes == nil {
		return
	}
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

// peek reads a znode, at most once.
func (c *Checker) peek(path string) (model.Znode, bool) {
	if c.memory == nil || c.memory.Peek == nil {
		return model.Znode{}, false
	}
	z, ok := c.peeked[path]
	if !ok {
		z = c.memory.Peek(path)
		c.peeked[path] = z
	}
	return z, true
}

// lookup tells whether a znode exists, and its version.
func (c *Checker) lookup(path string) state.ZnodeInfo {
	if c.znodes != nil {
		return c.znodes.Lookup(path)
	}
	z, ok := c.peek(path)
	switch {
	case !ok:
		return state.ZnodeInfo{Err: "it was not read"}
	case z.Err != "":
		return state.ZnodeInfo{Err: z.Err}
	case z.Missing:
		return state.ZnodeInfo{}
	}
	return state.ZnodeInfo{Exists: true, Version: &z.Stat.Version}
}

// at is the znode at path as evidence: what it says, or what it means that it is
// missing.
func (c *Checker) at(path, says, missing string) model.Evidence {
	see := c.lookup(path)
	e := model.Evidence{Path: path, Version: see.Version, Says: says}
	switch {
	case see.Exists && see.Err != "" && see.Version == nil, !see.Exists && see.Err != "":
		e.Says = "not known: " + see.Err
	case !see.Exists:
		e.Missing, e.Says = true, missing
	}
	return e
}

// remembers is evidence from the controller's memory.
func remembers(format string, args ...any) model.Evidence {
	return model.Evidence{Says: fmt.Sprintf(format, args...)}
}

// data is a znode with its content; false if it is missing or cannot be read.
func (c *Checker) data(path string) (model.Znode, bool) {
	if c.znodes != nil {
		z, ok := c.znodes.Znode(path)
		return z, ok && z.Err == ""
	}
	z, ok := c.peek(path)
	return z, ok && !z.Missing && z.Err == ""
}

// children counts the znodes directly below a path; -1 if that is not known.
func (c *Checker) children(path string) int {
	if see := c.lookup(path); see.Err != "" {
		return -1
	}
	if c.znodes != nil {
		return len(c.znodes.Children(path))
	}
	z, _ := c.peek(path)
	return int(z.Stat.NumChildren)
}

func (c *Checker) deleteEnabled() bool {
	if c.memory != nil {
		return c.memory.Config.DeleteTopicEnable
	}
	return c.znodes.Config().DeleteTopicEnable()
}

func (c *Checker) status() model.ControllerStatus {
	if c.memory != nil {
		return c.memory.Controller
	}
	return c.znodes.Controller()
}

func (c *Checker) protocol() model.InterBrokerProtocol {
	if c.memory != nil {
		return c.memory.Config.IBP
	}
	if ibp, err := c.znodes.Config().Protocol(); err == nil {
		return ibp
	}
	return model.IBP_3_9_IV0
}

const minISRConfig = "min.insync.replicas"

// unclean tells whether unclean election is allowed for a topic.
func (c *Checker) unclean(topic string) bool {
	if c.znodes != nil {
		return c.znodes.UncleanElectionEnabled(topic)
	}
	config, ok := c.peek(model.TopicConfigPath(topic))
	config.Missing = config.Missing || !ok
	on, err := engine.UncleanAllowed(c.memory.Config.BrokerConfig, config)
	return err == nil && on
}

// setting is the value of a topic's setting and where it comes from: the topic, the
// broker, all brokers, or a server.properties that kstate cannot see.
func (c *Checker) setting(topic string, broker int32, key, byDefault string) (value string, evidence model.Evidence) {
	value, path := model.FindSetting(key, topic, broker, func(path string) []byte { z, _ := c.data(path); return z.Data })
	if path != "" {
		return value, c.at(path, key+"="+value, "")
	}
	if c.memory != nil {
		if v, ok := c.memory.Config.BrokerConfig[key]; ok {
			return v, remembers("%s=%s in the controller's settings", key, v)
		}
		if key == model.UncleanSetting { // only the controller reads it, and that is kstate
			return byDefault, remembers("%s=%s by default", key, byDefault)
		}
	}
	says := key + " is not set here, and kstate cannot see server.properties; taken as " + byDefault
	return byDefault, c.at(model.TopicConfigPath(topic), says, says)
}

// sentence begins with a capital letter. It is for texts that begin with a word of
// ours, not with a name.
func sentence(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

// brokers is "broker 1" or "brokers 1,2".
func brokers(list []int32) string {
	if len(list) == 1 {
		return "broker " + model.JoinIDs(list)
	}
	return "brokers " + model.IDsOrNone(list)
}

const numbersShown = 12
