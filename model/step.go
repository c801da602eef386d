package model

import (
	"fmt"
	"strings"
)

// Step is what the controller is about to do. The environment does it and answers with a
// Result. Steps are pointers, and what they point to never changes.
type Step interface {
	Grain() Grain
	// String is one line for the log.
	String() string
}

// Begin: the controller takes an event from its queue.
type Begin struct{ Event QueuedEvent }

// End: the event has ended, or failed with an error.
type End struct {
	Event QueuedEvent
	Err   error
}

// Machine is one of the three that have a request batch.
type Machine uint8

const (
	PartitionStateMachine Machine = iota + 1
	ReplicaStateMachine
	ControllerItself
)

var machineNames = [...]string{"", "PartitionStateMachine", "ReplicaStateMachine", "Controller"}

// String is Kafka's class name.
func (m Machine) String() string { return machineNames[m] }

// OpenBatch: a machine starts to collect requests.
type OpenBatch struct {
	Machine  Machine
	Target   string // the new state; empty for the controller's own batch
	Subjects int
	Reason   string
	Groups   []Group // its members
}

// Group is the members of a batch that are treated alike.
type Group struct {
	Name  string
	Total int
	First []Replica // at most MembersKept; a partition has NoBroker
}

// MembersKept is how many members of a group are named. The steps that follow name all.
const MembersKept = 200

// Add adds a member.
func (g *Group) Add(r Replica) {
	if g.Total++; len(g.First) < MembersKept {
		g.First = append(g.First, r)
	}
}

// Origin is the call stack that Kafka's own controller has at a step, innermost first. Each call is
// "Class.method". That of handleStateChanges ends with its target state, as in "(OfflineReplica)".
type Origin []string

// CloseBatch: the collected requests are about to be queued.
type CloseBatch struct {
	Machine                                   Machine
	LeaderAndIsr, UpdateMetadata, StopReplica int // how many brokers get such a request
	Partitions                                int // partitions in the metadata
}

// Elect: a leader was chosen, or none could be; nothing is written yet.
type Elect struct {
	TopicPartition
	Verdict Verdict
	Setting string // whether an unclean election is allowed, and where that comes from; empty if it does not matter
	// Was is the leader and ISR that the election has read; nil in a recording that does not have them.
	Was *LeaderAndIsr
}

// MovePartition: a partition is about to change state.
type MovePartition struct {
	TopicPartition
	From, To   PartitionState
	Reason     string
	Leadership *LeaderIsrAndControllerEpoch // when To is OnlinePartition
	Assignment *ReplicaAssignment           // when To is NewPartition
}

// MoveReplica: a replica is about to change state.
type MoveReplica struct {
	Replica
	From, To ReplicaState
	Reason   string
	// Leadership is the record after the replica left the ISR (To is OfflineReplica).
	Leadership *LeaderIsrAndControllerEpoch
}

// RefusePartition: a transition is refused.
type RefusePartition struct {
	TopicPartition
	From, To PartitionState
	Invalid  bool // the transition is illegal; else it failed
	Reason   string
	NoLeader string `json:"-"` // if an election found no leader: why, which is the end of Reason
}

// RefuseReplica: a transition is refused.
type RefuseReplica struct {
	Replica
	From, To ReplicaState
	Invalid  bool
	Reason   string
}

// DeletionSet is one of the topic deletion manager's sets.
type DeletionSet uint8

const (
	ToBeDeleted DeletionSet = iota + 1
	DeletionStarted
	IneligibleForDeletion
)

var deletionSetNames = [...]string{"", "topicsToBeDeleted", "topicsWithDeletionStarted", "topicsIneligibleForDeletion"}

// String is Kafka's name of the set.
func (s DeletionSet) String() string { return deletionSetNames[s] }

// Mark: a topic is about to enter or leave a deletion set.
type Mark struct {
	Topic  string
	Set    DeletionSet
	On     bool
	Reason string
	Why    IneligibleReason // if Set is IneligibleForDeletion and On
}

// Level is the level of a log line.
type Level uint8

const (
	Trace Level = iota
	Debug
	Info
	Warn
	Error
)

var levelNames = [...]string{"TRACE", "DEBUG", "INFO", "WARN", "ERROR"}

// String is log4j's name of the level.
func (l Level) String() string { return levelNames[l] }

// Log: Kafka writes this to one of its logs, and no other step says it.
type Log struct {
	Logger string // "controller", "state.change.logger", ...
	Level  Level
	Text   string
	Err    error // the failure that Text tells of, if any; recordings don't have it
}

// Watch: the controller starts or stops to handle changes of a path. ZooKeeper is not
// involved: a read sets the watch.
type Watch struct {
	Path  string
	Child bool // of the children, not of the znode itself
	On    bool
}

// Call: operations on ZooKeeper, sent together, with a result for each. A fenced write is
// a transaction with a check that /controller_epoch still has the version Epoch. Atomic:
// all operations are one transaction, without a fence.
type Call struct {
	Purpose string // get_state, update_state, create_state, get_config, ...
	Ops     []Op
	Fenced  bool
	Epoch   int32
	Atomic  bool
	Intent  *Intent // nil for most calls, and for one that was read from a recording
}

// Intent is what a write changes. Its operations show that only beside the old data.
type Intent struct {
	First       TopicPartition     // of those that it writes
	Was, Is     *ReplicaAssignment // set if it writes that partition's assignment
	ISRs        []ISRChange        // set if it writes the ISRs that a leader has asked for
	RaisesEpoch bool               // it changes nothing but the leader epoch
}

// Writes tells whether any operation writes.
func (c *Call) Writes() bool {
	for i := range c.Ops {
		if c.Ops[i].Kind.Writes() {
			return true
		}
	}
	return false
}

// Send: a request is queued for a broker.
type Send struct {
	Broker  int32
	Request ControlRequest
}

// Link: the channel to a broker is opened or dropped, which also drops its queue.
type Link struct {
	Broker Broker
	Up     bool
}

// Reply answers a Request.
type Reply struct {
	RequestID uint64
	Name      string
	Response  Response
}

// Alarm asks for an AlarmRang input after a delay in ms; Cancel stops it.
type Alarm struct {
	Name        string
	AfterMillis int64
	Cancel      bool
}

// Probe asks for a ProtocolLearned input when all these brokers have said which versions
// they support. It replaces the Probe before, or without brokers only ends that one.
type Probe struct{ Brokers []Broker }

// Draw asks for 16 random bytes, which are used as a topic id or to place replicas.
type Draw struct{ For string }

func (*Begin) Grain() Grain           { return EventGrain }
func (*End) Grain() Grain             { return EventGrain }
func (*OpenBatch) Grain() Grain       { return BatchGrain }
func (*CloseBatch) Grain() Grain      { return BatchGrain }
func (*Elect) Grain() Grain           { return NoteGrain }
func (*MovePartition) Grain() Grain   { return TransitionGrain }
func (*MoveReplica) Grain() Grain     { return TransitionGrain }
func (*RefusePartition) Grain() Grain { return TransitionGrain }
func (*RefuseReplica) Grain() Grain   { return TransitionGrain }
func (*Mark) Grain() Grain            { return NoteGrain }
func (*Log) Grain() Grain             { return NoteGrain }
func (*Watch) Grain() Grain           { return IOGrain }
func (*Call) Grain() Grain            { return IOGrain }
func (*Send) Grain() Grain            { return IOGrain }
func (*Link) Grain() Grain            { return IOGrain }
func (*Reply) Grain() Grain           { return IOGrain }
func (*Alarm) Grain() Grain           { return IOGrain }
func (*Draw) Grain() Grain            { return IOGrain }
func (*Probe) Grain() Grain           { return IOGrain }

func (s *Begin) String() string { return "begin " + s.Event.Event.String() }

func (s *End) String() string {
	if s.Err != nil {
		return "end " + s.Event.Event.String() + ": " + s.Err.Error()
	}
	return "end " + s.Event.Event.String()
}

func (s *OpenBatch) String() string {
	if s.Target == "" {
		return "open batch " + s.Machine.String()
	}
	return fmt.Sprintf("open batch %s -> %s (%d)", s.Machine, s.Target, s.Subjects)
}

func (s *CloseBatch) String() string {
	return fmt.Sprintf("close batch %s: LeaderAndIsr to %d, UpdateMetadata to %d, StopReplica to %d brokers",
		s.Machine, s.LeaderAndIsr, s.UpdateMetadata, s.StopReplica)
}

func (s *Elect) String() string { return fmt.Sprintf("elect %s %s", s.TopicPartition, &s.Verdict) }

func (s *MovePartition) String() string {
	if s.Assignment != nil {
		return move("move partition "+s.TopicPartition.String(), s.From, s.To, s.Reason) + " with assigned replicas " + JoinIDs(s.Assignment.Replicas)
	}
	return move("move partition "+s.TopicPartition.String(), s.From, s.To, s.Reason)
}

func (s *MoveReplica) String() string {
	return move("move replica "+s.Replica.String(), s.From, s.To, s.Reason)
}

func (s *RefusePartition) String() string {
	return move(refused(s.Invalid)+" partition "+s.TopicPartition.String(), s.From, s.To, s.Reason)
}

func (s *RefuseReplica) String() string {
	return move(refused(s.Invalid)+" replica "+s.Replica.String(), s.From, s.To, s.Reason)
}

func refused(invalid bool) string {
	if invalid {
		return "refuse"
	}
	return "fail"
}

func move(what string, from, to fmt.Stringer, reason string) string {
	s := what + " " + from.String() + " -> " + to.String()
	if reason != "" {
		s += " (" + reason + ")"
	}
	return s
}

func (s *Mark) String() string {
	sign := "+"
	if !s.On {
		sign = "-"
	}
	return fmt.Sprintf("mark %s %s%s (%s)", s.Topic, sign, s.Set, s.Reason)
}

func (s *Log) String() string { return "log " + s.Logger + " " + s.Level.String() + " " + s.Text }

func (s *Watch) String() string {
	verb, what := "watch", "node"
	if !s.On {
		verb = "unwatch"
	}
	if s.Child {
		what = "children"
	}
	return fmt.Sprintf("%s %s %s", verb, what, s.Path)
}

func (s *Call) String() string {
	var b strings.Builder
	b.WriteString("call ")
	for i := range s.Ops {
		if i == 3 && len(s.Ops) > 4 {
			fmt.Fprintf(&b, "; ... %d ops", len(s.Ops))
			break
		}
		if i > 0 {
			b.WriteString("; ")
		}
		b.WriteString(s.Ops[i].String())
	}
	if s.Atomic {
		b.WriteString(" (one transaction)")
	}
	return b.String()
}

// String is the operation and the path, with the expected version if there is one.
func (o *Op) String() string {
	s := o.Kind.String() + " " + o.Path
	if o.Kind >= OpSet && o.Version != AnyVersion {
		s += fmt.Sprintf(" v%d", o.Version)
	}
	return s
}

func (s *Send) String() string { return fmt.Sprintf("send to broker %d %s", s.Broker, s.Request) }

func (s *Link) String() string {
	if s.Up {
		return fmt.Sprintf("link up broker %d", s.Broker.ID)
	}
	return fmt.Sprintf("link down broker %d", s.Broker.ID)
}

func (s *Reply) String() string { return fmt.Sprintf("reply #%d %s", s.RequestID, s.Name) }

func (s *Alarm) String() string {
	if s.Cancel {
		return "cancel timer " + s.Name
	}
	return fmt.Sprintf("set timer %s to %d ms", s.Name, s.AfterMillis)
}

func (s *Draw) String() string { return "draw for " + s.For }

func (s *Probe) String() string {
	return "ask brokers [" + JoinIDs(BrokerIDs(s.Brokers)) + "] what they speak"
}

// Result is the environment's answer to a step, at a time in ms since 1970. After a Call,
// Ops has a result for each operation, or Code says why there are none. After a Draw
// there is an ID.
type Result struct {
	At   int64
	Ops  []OpResult
	Code Code
	ID   Uuid
}

// Aside is the next step of an admin request for topics. As in Kafka, these requests
// don't run in the event thread, so they continue while an event is held. ID is the
// number of the request.
type Aside struct {
	ID   uint64
	Step Step
}

// IsBadStep tells that something fails, goes offline, or loses records.
func IsBadStep(s Step) bool {
	switch s := s.(type) {
	case *RefusePartition, *RefuseReplica:
		return true
	case *MovePartition:
		return s.To == OfflinePartition
	case *Elect:
		return s.Verdict.Unclean || s.Verdict.Leader == NoLeader
	case *Mark:
		return s.On && s.Set == IneligibleForDeletion
	case *Log:
		return s.Level >= Warn
	case *End:
		return s.Err != nil
	}
	return false
}

// Failure says what went wrong in a call; empty if nothing did.
func (r *Result) Failure() string {
	if r.Code != CodeOK {
		return r.Code.String()
	}
	for i := range r.Ops {
		o := &r.Ops[i]
		if o.Check != CodeOK {
			return "fenced: " + o.Check.String()
		}
		if o.Code != CodeOK {
			if len(r.Ops) == 1 {
				return o.Code.String()
			}
			return fmt.Sprintf("op %d: %s", i+1, o.Code)
		}
	}
	return ""
}
