package model

import "fmt"

// A Step is an action that the controller is about to take. The environment performs it and returns
// a Result. Every Step is a pointer to a value that must not be modified.
type Step interface {
	// Grain classifies the step, so that the debugger can pause at coarser or finer intervals.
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

var machineNames = [...]string{
	PartitionStateMachine: "PartitionStateMachine",
	ReplicaStateMachine:   "ReplicaStateMachine",
	ControllerItself:      "Controller",
}

// String returns the name of the corresponding Kafka component, such as "ReplicaStateMachine".
func (m Machine) String() string { return machineNames[m] }

// OpenBatch is the step in which a Machine starts collecting requests to brokers.
type OpenBatch struct {
	Machine  Machine
	Target   string // name of the target state; empty for the controller's own batch
	Subjects int    // number of partitions or replicas in the batch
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
	g.Total++
	if len(g.First) < MembersKept {
		g.First = append(g.First, r)
	}
}

// A CallStack is the stack that Kafka's own controller would have at a step, innermost call
// first. Each entry has the form "Class.method". The entry for handleStateChanges ends with the
// target state, as in "(OfflineReplica)".
type CallStack []string

// CloseBatch is the step just before a batch's requests are queued for the brokers.
type CloseBatch struct {
	Machine Machine

	// The number of brokers that get each type of request.
	LeaderAndIsr, UpdateMetadata, StopReplica int

	Partitions int // number of partitions in the UpdateMetadata request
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
	Invalid  bool // true if the transition is illegal, false if it was attempted and failed
	Reason   string
}

// A DeletionSet identifies one of the three sets of topics with which the controller tracks deletions.
type DeletionSet uint8

const (
	ToBeDeleted DeletionSet = iota + 1
	DeletionStarted
	IneligibleForDeletion
)

var deletionSetNames = [...]string{
	ToBeDeleted:           "topicsToBeDeleted",
	DeletionStarted:       "topicsWithDeletionStarted",
	IneligibleForDeletion: "topicsIneligibleForDeletion",
}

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
	On    bool // true to start handling changes, false to stop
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
	Name      string // the request's name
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
type Draw struct {
	For string // what the bytes are for, as shown in the log
}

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

// A Result is the outcome of a step, reported by the code that executed it.
type Result struct {
	At int64 // Unix time in milliseconds

	// For a Call step, Ops holds one result per operation. If the call produced no results, Code
	// says why.
	Ops  []OpResult
	Code Code

	ID Uuid // for a Draw step, the random bytes
}

// An AdminStep holds the next step of an admin request that runs outside the event queue, such as a
// topic creation. As in Kafka, these requests don't use the event thread, so they continue while an
// event is paused. ID identifies the request.
type AdminStep struct {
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
		op := &r.Ops[i]
		switch {
		case op.Check != CodeOK:
			return "fenced: " + op.Check.String()
		case op.Code != CodeOK && len(r.Ops) == 1:
			return op.Code.String()
		case op.Code != CodeOK:
			return fmt.Sprintf("op %d: %s", i+1, op.Code)
		}
	}
	return ""
}
