package model

import (
	"fmt"
	"strings"
)

// A Step is an action that the controller is about to take. The environment performs it and returns
// a Result. Every Step is a pointer to a value that must not be modified.
type Step interface {
	Grain() Grain
	// String returns a one-line description for the log.
	String() string
}

// Begin is the step in which the controller takes the next event from its queue.
type Begin struct{ Event QueuedEvent }

// End is the last step of an event. Err is set if the event failed.
type End struct {
	Event QueuedEvent
	Err   error
}

// A Machine identifies one of the three components that batch requests to brokers: the two state
// machines and the controller itself.
type Machine uint8

const (
	PartitionStateMachine Machine = iota + 1
	ReplicaStateMachine
	ControllerItself
)

var machineNames = [...]string{"", "PartitionStateMachine", "ReplicaStateMachine", "Controller"}

// String returns the name of the corresponding Kafka component, such as "ReplicaStateMachine".
func (m Machine) String() string { return machineNames[m] }

// OpenBatch is the step in which a Machine starts collecting requests to brokers.
type OpenBatch struct {
	Machine  Machine
	Target   string // name of the target state; empty for the controller's own batch
	Subjects int
	Reason   string
	Groups   []Group // the partitions or replicas in the batch
}

// A Group is a set of partitions or replicas in a batch that are handled the same way.
type Group struct {
	Name  string
	Total int
	First []Replica // up to MembersKept members; for a partition, Broker is NoBroker
}

// MembersKept is the maximum number of members that a Group lists. Any others still appear in the
// batch's later steps.
const MembersKept = 200

// Add counts r as a member of g and appends it to g.First if there is room.
func (g *Group) Add(r Replica) {
	if g.Total++; len(g.First) < MembersKept {
		g.First = append(g.First, r)
	}
}

// An Origin is the call stack that Kafka's own controller would have at a step, innermost call
// first. Each entry has the form "Class.method". The entry for handleStateChanges ends with the
// target state, as in "(OfflineReplica)".
type Origin []string

// CloseBatch is the step just before a batch's requests are queued for the brokers.
type CloseBatch struct {
	Machine                                   Machine
	LeaderAndIsr, UpdateMetadata, StopReplica int // number of brokers that get each type of request
	Partitions                                int // number of partitions in the UpdateMetadata request
}

// Elect is the step that announces the outcome of a partition's leader election. The election may
// have failed to find a leader. Nothing has been written to ZooKeeper yet.
type Elect struct {
	TopicPartition
	Verdict Verdict
	// Setting describes whether unclean election is allowed and which config determines that. It is
	// empty if the config had no bearing on the election.
	Setting string
	// Was holds the leader and ISR before the election. It is nil if the step comes from a
	// recording that omits them.
	Was *LeaderAndIsr
}

// MovePartition is the step in which a partition changes state.
type MovePartition struct {
	TopicPartition
	From, To   PartitionState
	Reason     string
	Leadership *LeaderIsrAndControllerEpoch // set if the new state is OnlinePartition
	Assignment *ReplicaAssignment           // set if the new state is NewPartition
}

// MoveReplica is the step in which a replica changes state.
type MoveReplica struct {
	Replica
	From, To ReplicaState
	Reason   string
	// Leadership holds the partition's leader and ISR after the replica was removed from the ISR.
	// It applies only if the new state is OfflineReplica.
	Leadership *LeaderIsrAndControllerEpoch
}

// RefusePartition is the step that reports an illegal or failed partition state transition.
type RefusePartition struct {
	TopicPartition
	From, To PartitionState
	Invalid  bool // true if the transition is illegal, false if it was attempted and failed
	Reason   string
	// NoLeader explains why an election found no leader, if that caused the failure. The Reason
	// field ends with the same text.
	NoLeader string `json:"-"`
}

// RefuseReplica is the step that reports an illegal or failed replica state transition.
type RefuseReplica struct {
	Replica
	From, To ReplicaState
	Invalid  bool
	Reason   string
}

// A DeletionSet identifies one of the three sets of topics with which the controller tracks deletions.
type DeletionSet uint8

const (
	ToBeDeleted DeletionSet = iota + 1
	DeletionStarted
	IneligibleForDeletion
)

var deletionSetNames = [...]string{"", "topicsToBeDeleted", "topicsWithDeletionStarted", "topicsIneligibleForDeletion"}

// String returns Kafka's name for the set, such as "topicsToBeDeleted".
func (s DeletionSet) String() string { return deletionSetNames[s] }

// Mark is the step in which a topic is added to a DeletionSet or, if On is false, removed from it.
type Mark struct {
	Topic  string
	Set    DeletionSet
	On     bool
	Reason string
	Why    IneligibleReason // set when the topic is added to IneligibleForDeletion
}

// A Level is the severity of a log line.
type Level uint8

const (
	Trace Level = iota
	Debug
	Info
	Warn
	Error
)

var levelNames = [...]string{"TRACE", "DEBUG", "INFO", "WARN", "ERROR"}

// String returns log4j's name for the level, such as "WARN".
func (l Level) String() string { return levelNames[l] }

// Log is a step for a line that Kafka would write to one of its logs. It is used only for messages
// that no other step conveys.
type Log struct {
	Logger string // e.g. "controller" or "state.change.logger"
	Level  Level
	Text   string
	Err    error // the error that Text describes, if any; not stored in recordings
}

// Watch is the step in which the controller starts or stops handling changes to a path. It doesn't
// contact ZooKeeper, because the actual watch is set by a read.
type Watch struct {
	Path  string
	Child bool // watch the znode's children instead of the znode itself
	On    bool
}

// Call is the step that sends a batch of operations to ZooKeeper. Each operation gets its own result.
//
// If Fenced is set, each write runs in its own transaction, which first checks the data version of
// /controller_epoch against the Epoch field. If Atomic is set, all the operations run in one
// transaction without that check.
type Call struct {
	Purpose string // e.g. "get_state", "update_state", "create_state" or "get_config"
	Ops     []Op
	Fenced  bool
	Epoch   int32
	Atomic  bool
	Intent  *Intent // set only for some state and assignment writes; not stored in recordings
}

// An Intent describes what a ZooKeeper write changes. Without it, a reader would have to compare
// the write's operations with the old data.
type Intent struct {
	First       TopicPartition     // the first partition that the call writes
	Was, Is     *ReplicaAssignment // the first partition's old and new assignment, if the call writes one
	ISRs        []ISRChange        // set if the call writes ISR changes that a leader requested
	RaisesEpoch bool               // the call only increments the leader epoch
}

// Writes reports whether any of the call's operations is a write.
func (c *Call) Writes() bool {
	for i := range c.Ops {
		if c.Ops[i].Kind.Writes() {
			return true
		}
	}
	return false
}

// Send is the step that queues a request for a broker. When the broker responds, the caller must
// deliver a [Responded] input with the same Request.
type Send struct {
	Broker  int32
	Request ControlRequest
}

// Link is the step that opens the controller's channel to a broker or, if Up is false, closes it.
// Closing a channel discards its queued requests.
type Link struct {
	Broker Broker
	Up     bool
}

// Reply is the step that sends the response to a Request from a broker or client.
type Reply struct {
	RequestID uint64
	Name      string
	Response  Response
}

// Alarm is the step that sets a timer, which delivers an AlarmRang input after AfterMillis
// milliseconds. If Cancel is set, it stops the named timer instead.
type Alarm struct {
	Name        string
	AfterMillis int64
	Cancel      bool
}

// Probe is the step that queries brokers for the protocol versions they support. A ProtocolLearned
// input follows once all of them have responded. Each Probe replaces the previous one, so a Probe
// with no brokers simply cancels the query.
type Probe struct{ Brokers []Broker }

// Draw is the step that requests 16 random bytes, for use as a topic ID or for placing replicas.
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

// String returns the operation's kind and path, followed by the expected version if there is one.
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

// A Result is the outcome of a step, reported by the code that executed it. The At field is the
// Unix time in milliseconds. For a Call step, Ops holds one result per operation. If the call
// produced no results, Code says why. For a Draw step, ID holds the random bytes.
type Result struct {
	At   int64
	Ops  []OpResult
	Code Code
	ID   Uuid
}

// An Aside holds the next step of an admin request that runs outside the event queue, such as a
// topic creation. As in Kafka, these requests don't use the event thread, so they continue while an
// event is paused. ID identifies the request.
type Aside struct {
	ID   uint64
	Step Step
}

// IsBadStep reports whether s signals trouble, such as a failure, a logged warning, a partition
// going offline or an unclean election.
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

// Failure returns a description of the first error in a call's result, or "" if the call succeeded.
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
