package model

import (
	"cmp"
	"slices"
)

// A Mode says whether kstate runs its own controller, observes another one or replays a recording.
type Mode string

const (
	LabMode     Mode = "lab"     // kstate is the controller of a simulated cluster
	ObserveMode Mode = "observe" // kstate watches a live cluster without changing it
	AdminMode   Mode = "admin"   // like ObserveMode, but the operator can request changes
	ControlMode Mode = "control" // kstate takes over as the controller of a live cluster
	ReplayMode  Mode = "replay"  // replay of a journal recorded by kstate's own controller
	TraceMode   Mode = "trace"   // replay reconstructed from another controller's logs or other traces
)

// Beside reports whether kstate only observes the cluster's controller in mode m, instead of
// running its own.
func (m Mode) Beside() bool { return m == ObserveMode || m == AdminMode || m == TraceMode }

// Replays reports whether mode m shows recorded history instead of a running cluster.
func (m Mode) Replays() bool { return m == ReplayMode || m == TraceMode }

// A RunState says whether the debugger is running, paused or waiting.
type RunState uint8

const (
	Running RunState = iota + 1
	Paused           // paused before the step in Frame.At, or between events
	Waiting          // waiting for a step's result
)

var runStateNames = [...]string{"", "running", "paused", "waiting"}

// String returns the state's name as shown on the status line.
func (r RunState) String() string { return runStateNames[r] }

// A RoleState is the status of the controller role, as shown by the /controller znode.
type RoleState string

const (
	ControllerActive        RoleState = "active"         // the znode is ephemeral and names a registered broker or kstate
	ControllerAbsent        RoleState = "absent"         // the znode doesn't exist
	ControllerNotRegistered RoleState = "not-registered" // the znode is ephemeral but names an unregistered broker
	ControllerPersistent    RoleState = "persistent"     // the znode is persistent but not KRaft's, so there is no controller
	ControllerKRaft         RoleState = "kraft"          // a KRaft controller owns the cluster
	ControllerUnparsable    RoleState = "unparsable"     // the znode isn't a JSON object with a brokerid field
	ControllerUnstable      RoleState = "unstable"       // every elected controller fails to start, causing many elections per second
	ControllerUnknown       RoleState = "unknown"        // the data source doesn't show the controller's status
)

// A ControllerStatus identifies the cluster's current controller.
type ControllerStatus struct {
	Status RoleState
	ID     int32 // -1 if unknown
	Epoch  int32 // from /controller_epoch; -1 if missing
	Self   bool  // kstate's own engine is the active controller
}

// A Connection describes the ZooKeeper connection. The Since field is the time when it entered its
// current state. Heard is the last time that the server responded, confirming that the data was
// current, or 0 if that isn't measured. Both times are in Unix milliseconds.
type Connection struct {
	Session   int64 // session ID
	Connected bool
	Since     int64
	Heard     int64
	Text      string
	Ensemble  *Ensemble // nil if the servers weren't queried
}

// Progress describes the progress of loading the znodes. Total is 0 if unknown.
type Progress struct {
	Done, Total int
	What        string
}

// A PartitionEdge is a state transition of a particular partition.
type PartitionEdge struct {
	Edge[PartitionState]
	Subject  TopicPartition
	Refused  bool
	Inferred bool // inferred by observing another controller, so not certain
}

// A ReplicaEdge is a state transition of a particular replica.
type ReplicaEdge struct {
	Edge[ReplicaState]
	Subject  Replica
	Refused  bool
	Inferred bool
}

// Edges holds the last and next transitions, which the dashboard highlights in its state graphs.
// Each may be nil.
type Edges struct {
	LastPartition, ProposedPartition *PartitionEdge
	LastReplica, ProposedReplica     *ReplicaEdge
}

// Take stores r as the most recent partition or replica transition. It does nothing if r isn't a transition.
func (e *Edges) Take(r *Record) {
	e.LastPartition, e.LastReplica = cmp.Or(partitionEdge(r), e.LastPartition), cmp.Or(replicaEdge(r), e.LastReplica)
}

// Before returns a copy of e that shows r as the proposed transition. r is the record of the next step.
func (e Edges) Before(r *Record) Edges {
	e.ProposedPartition, e.ProposedReplica = partitionEdge(r), replicaEdge(r)
	return e
}

func partitionEdge(r *Record) *PartitionEdge {
	switch m := r.Step.(type) {
	case *MovePartition:
		return &PartitionEdge{Edge: Edge[PartitionState]{From: m.From, To: m.To}, Inferred: r.Inferred, Subject: m.TopicPartition}
	case *RefusePartition:
		return &PartitionEdge{Edge: Edge[PartitionState]{From: m.From, To: m.To}, Inferred: r.Inferred, Subject: m.TopicPartition, Refused: true}
	}
	return nil
}

func replicaEdge(r *Record) *ReplicaEdge {
	switch m := r.Step.(type) {
	case *MoveReplica:
		return &ReplicaEdge{Edge: Edge[ReplicaState]{From: m.From, To: m.To}, Inferred: r.Inferred, Subject: m.Replica}
	case *RefuseReplica:
		return &ReplicaEdge{Edge: Edge[ReplicaState]{From: m.From, To: m.To}, Inferred: r.Inferred, Subject: m.Replica, Refused: true}
	}
	return nil
}

// OpenRequests lists the unsent broker requests in the controller's current batch.
type OpenRequests struct {
	Machine Machine
	Entries []BatchEntry // the first few entries, in the order they will be sent; Total counts them all
	Total   int
}

// A BatchEntry describes one partition in an unsent request from the controller to a broker. Broker
// is -1 for UpdateMetadata, because every recipient gets the same request.
type BatchEntry struct {
	Broker int32
	Kind   RequestKind
	Text   string
}

// A Channel describes the controller's request queue for one broker.
type Channel struct {
	Broker    int32
	Connected bool
	Depth     int    // number of requests awaiting a response, including the one in flight
	Head      string // the request that is in flight or will be sent next
	HeadSince int64  // when Head reached the front of the queue, in Unix milliseconds
	Waited    int64  // how long Head was queued before reaching the front, in milliseconds
	Sent      uint64 // number of requests queued since the channel was opened
}

// SilentAfter is the time in milliseconds after which a broker that hasn't responded is considered
// unresponsive. It is long enough for a request with thousands of partitions, but shorter than
// Kafka's controller.socket.timeout.ms (30 s).
const SilentAfter = 10_000

// Silent returns how long the broker has been unresponsive as of the given time, in milliseconds.
// It measures from when the oldest request reached the front of the queue. It returns 0 if the
// queue is empty or the wait is shorter than SilentAfter.
func (c *Channel) Silent(now int64) int64 {
	if c.Depth == 0 || c.HeadSince <= 0 || now-c.HeadSince < SilentAfter {
		return 0
	}
	return now - c.HeadSince
}

// SilentDeleter returns the channel to an unresponsive broker that should be deleting one of the topic's
// replicas, or nil if there is none. The controller waits for that broker as long as it is up.
//
// Deprecated: Attention.Deletions has all that blocks a deletion.
func (f *Frame) SilentDeleter(topic string) *Channel {
	t := f.View.Topic(topic)
	if t == nil || t.ReplicaCounts[ReplicaDeletionStarted] == 0 {
		return nil
	}
	for i := range f.Channels {
		c := &f.Channels[i]
		if c.Silent(f.Now) == 0 {
			continue
		}
		for _, p := range t.Partitions() {
			if p.replicaState(c.Broker) == ReplicaDeletionStarted {
				return c
			}
		}
	}
	return nil
}

// A BrokerState is a broker's liveness as far as kstate knows. BrokerKilled, BrokerDown and
// BrokerRunning occur only in the lab, where kstate can see the broker processes.
type BrokerState string

const (
	BrokerLive         BrokerState = "live"
	BrokerShuttingDown BrokerState = "shutting-down"
	BrokerDead         BrokerState = "dead"    // has replicas or leads partitions, but isn't registered
	BrokerUnknown      BrokerState = "unknown" // not registered but possibly up, as under a KRaft controller
	BrokerKilled       BrokerState = "killed"  // the process has died but is still registered
	BrokerDown         BrokerState = "down"    // the process isn't running
	BrokerRunning      BrokerState = "running" // the process is running, but the controller doesn't consider it live
)

// Text returns the state in everyday terms, such as "up" for BrokerLive and "down" for BrokerDead.
func (s BrokerState) Text() string {
	switch s {
	case BrokerLive:
		return "up"
	case BrokerDead:
		return "down"
	case BrokerShuttingDown:
		return "shutting down"
	case BrokerRunning:
		return "not registered"
	}
	return string(s)
}

// A BrokerStatus describes a broker's state and load for display.
type BrokerStatus struct {
	ID        int32
	Epoch     int64 // 0 if not registered
	State     BrokerState
	Endpoints []string
	Leads     int // number of partitions led
	Replicas  int // number of replicas assigned
	// Behavior describes how a lab broker is misbehaving, such as "silent". It is empty for a
	// healthy broker.
	Behavior string
	BrokenBy []Command // commands that reproduce this broker's failures in another lab
	// Lost lists a lab broker's replicas that are in failed log directories, whether or not the
	// controller knows about the failure.
	Lost []TopicPartition
}

// BrokerStatus returns the status of the broker with the given ID. An unregistered broker has state
// BrokerDead, or BrokerUnknown if it may still be up (see ShowsWhoIsDown).
func (v *View) BrokerStatus(id int32) BrokerStatus {
	s := BrokerStatus{ID: id, State: BrokerDead, Leads: v.Leads(id), Replicas: v.Hosts(id)}
	if !v.ShowsWhoIsDown() {
		s.State = BrokerUnknown
	}
	if b := v.Broker(id); b != nil {
		s.State, s.Epoch = BrokerLive, b.Epoch
		if !v.IsLive(id) {
			s.State = BrokerShuttingDown
		}
		for _, e := range b.Endpoints {
			s.Endpoints = append(s.Endpoints, e.String())
		}
	}
	return s
}

// ShowsWhoIsDown reports whether the brokers missing from v can be assumed to be down. If they
// can't, their state is unknown.
func (v *View) ShowsWhoIsDown() bool { return !v.KRaft && !v.Unlisted }

// BrokerStatuses returns the status of each broker that is registered or has replicas assigned, sorted by ID.
func (v *View) BrokerStatuses() (out []BrokerStatus) {
	ids := append(v.LiveOrShuttingDown(), v.Assigned()...)
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		out = append(out, v.BrokerStatus(id))
	}
	return out
}

// A LogDir describes the on-disk contents of one of a broker's log directories.
type LogDir struct {
	Path     string
	Failed   bool
	Logs     []TopicPartition // the partitions stored in the directory, sorted
	Deleting []string         // logs renamed to topic-partition.<id>-delete but not yet deleted
}

// A Znode is the result of reading one znode.
type Znode struct {
	Path    string
	Data    []byte // nil if the znode's data is null
	Stat    Stat
	Missing bool
	Err     string // why the znode couldn't be read
}

// An Inspection is the result of an Inspect command.
type Inspection struct {
	Subject Subject
	Znodes  []Znode  // the subject's znodes
	Dirs    []LogDir // log directories, if the subject is a lab broker
	At      int64

	// The other fields are set only for Inspect.Tree. They name a row of the inspector's tree by its path.

	// The Now field is the inspected state, which may be slightly older than the frame. The Before
	// field is the state before the last step, or nil if unknown. Both have their secrets masked.
	Now, Before *Moment
	Record      int    // number of the first history record after the inspected state
	Since       int64  // time of the state in the Before field, in Unix milliseconds
	NoZnodes    string // why the inspected state has no znodes
	// Changed maps the path of each row in the inspector's tree to the children that the last step
	// changed. A child also counts as changed if any of its descendants changed.
	Changed map[string][]string
	Find    string   // the search text from Inspect.Find
	Found   []string // the first rows that match the search text
	Matches int      // total number of matching rows
	// Index holds the inspector's rows grouped by state, along with change counts. Like
	// Moment.Checkpoint, it is opaque outside kstate.
	Index any
}

// A Term holds the parts of a controller's state that aren't in its View.
type Term struct {
	Settings []string // configs that affect the controller's behaviour, as key=value
	Watches  []WatchGroup
	// UncleanElections counts unclean elections since the process started.
	// Kafka: UncleanLeaderElectionsPerSec.
	UncleanElections int
}

// A WatchGroup summarizes the controller's ZooKeeper watches on one path or path pattern. Its
// Events field names the events that these watches can trigger.
type WatchGroup struct {
	Path   string // a path, or a pattern such as /brokers/topics/<topic>
	Child  bool   // the watches are on the znode's children, not on the znode itself
	Events string
	Count  int
}

// StepZnodes lists the znodes that a step changes, with their contents before and after.
type StepZnodes struct {
	Position uint64
	Changes  []ZnodeChange
}

// A ZnodeChange is one write to a znode, along with the znode's previous contents.
type ZnodeChange struct {
	Op     Op
	Before Znode
}

// A SubjectKind is the kind of entity that a Subject refers to.
type SubjectKind uint8

const (
	NoSubject SubjectKind = iota
	TopicSubject
	PartitionSubject
	ReplicaSubject
	BrokerSubject
	LeadershipSubject // the distribution of leaders across brokers
	ControllerSubject
)

// A Subject identifies something that can be inspected or explained: a topic, partition, replica or
// broker, the controller, or the leader distribution.
type Subject struct {
	Kind      SubjectKind
	Topic     string
	Partition int32
	Broker    int32
}

// A Notice is a message for the operator, such as a command's result, an error or a warning. Seq
// increases by one with each notice.
type Notice struct {
	Seq   uint64
	At    int64
	Level Level
	Text  string
}

// Notices holds the most recent notices, oldest first. Several frames may share the same slice.
type Notices []Notice

const noticesKept = 8

// Seq returns the sequence number of the newest notice, or 0 if l is empty.
func (l Notices) Seq() uint64 {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].Seq
}

// Add appends a notice with the given time in Unix milliseconds. If the list is full, it drops the
// oldest notice.
func (l *Notices) Add(at int64, level Level, text string) {
	*l = append(slices.Clip((*l)[max(0, len(*l)+1-noticesKept):]), Notice{l.Seq() + 1, at, level, text})
}

// Take appends any new notices from another list. A notice is new if its Seq is greater than *seen.
// Take then sets *seen to the Seq of the last notice appended.
func (l *Notices) Take(other []Notice, seen *uint64) {
	for _, n := range other {
		if n.Seq > *seen {
			*seen = n.Seq
			l.Add(n.At, n.Level, n.Text)
		}
	}
}

// A JournalStatus describes problems with writing the journal, the file that records the session.
type JournalStatus struct {
	Lost    uint64 // number of records missing from the journal
	Failing string // why writes are currently failing; empty if they aren't
}

// Following describes how well kstate is tracking a controller in another process, whose in-memory
// state it has to infer.
type Following struct {
	On       bool
	Why      string // why kstate isn't tracking the controller, if the On field is false
	Diverged int    // number of partitions and znodes that the controller recently changed in unexpected ways
	// Deletions holds the progress of each topic deletion. It includes replica states only while
	// kstate is tracking the controller (the On field is true).
	Deletions map[string]DeletionProgress
}

// DeletionProgress describes the progress of a topic deletion in an observed controller.
type DeletionProgress struct {
	State    string // e.g. "queued", "running", "waiting" or "retrying"
	Why      string
	Replicas *[8]int // inferred replica counts, indexed by ReplicaState; nil if unknown
}

// A Frame holds everything that the dashboard needs to draw one screen. It is immutable once sent,
// and each new frame replaces the previous one.
type Frame struct {
	Mode        Mode
	ReadOnly    bool
	Source      string      // the cluster's name: a ZooKeeper address with its chroot, a file name, or the name of a copy
	Context     string      // the name under which the operator saved this cluster, if any
	ForkOf      *ForkOrigin // the cluster that this lab was copied from; nil if it isn't a copy
	Address     string      // ZooKeeper address to use in commands; empty if the same as Source
	Now         int64       // the time that the frame shows, in Unix milliseconds
	Run         RunState
	StopReason  string  // why the controller is paused
	Origin      *Origin // Kafka's call stack for the next step; nil if unknown
	Pace        Pace
	Breakpoints []Breakpoint
	Methods     []string // the methods that can appear in an Origin; nil if the source has no call stacks
	Past        *Past    // the point in history being shown; nil for the present
	// ContinuesAt is the time, in Unix milliseconds, when the paused controller will resume
	// automatically unless a command arrives. It is 0 if the pause won't time out.
	ContinuesAt int64
	// PauseLimit is how long the controller may stay paused and idle while handling one of the
	// operator's own requests. It is in milliseconds, and 0 means no limit.
	PauseLimit int64
	// ContinuedAt is the time, in Unix milliseconds, when the controller last resumed
	// automatically. It is 0 if the operator has since paused or resumed the controller.
	ContinuedAt int64
	// ContinuedBecause is the reason why the controller last resumed automatically, such as "broker
	// 2 died". It is empty if the pause simply timed out.
	ContinuedBecause string
	// Urgent describes a problem that is affecting clients and can't be handled while the
	// controller is paused, such as "broker 2 is down". It is empty if there is none.
	Urgent string
	// ClientWaits reports whether the pause will time out early because a client is waiting. In
	// that case, the operator can postpone the timeout only by stepping.
	ClientWaits bool
	// ClientRequest describes what the waiting client wants, such as "to delete orders".
	ClientRequest string
	// DropsStep reports whether the controller will discard the pending step if the pause times out
	// (see ContinuesAt). Otherwise it will execute the step.
	DropsStep bool
	// Stepped describes the topic deletions that the operator is stepping through in control mode,
	// or is nil if there are none. The topics' logs are deleted only when the operator presses a
	// key. Any DropStep command cancels these deletions. The Request field points to the same
	// value, unless the controller is paused while handling a different request.
	Stepped *HeldRequest
	// Erases reports whether the next step belongs to a phase that deletes offsets or logs on real brokers.
	Erases     bool
	ErasesLogs bool // the next step belongs to a phase that deletes logs on real brokers
	// Registered maps the ID of each broker now registered in ZooKeeper to its broker epoch. It is
	// set only if a broker has started or stopped and the paused controller has yet to handle that.
	Registered map[int32]int64
	Gone       []int32      // brokers that a DropStep would remove from the ISRs; see Withdrawal
	Outdated   *Outdated    // why the pending step has become harmful; nil if it hasn't
	Request    *HeldRequest // the request that the paused controller is working on, or nil
	Dropped    *Notice      // notice about the last step that was discarded (see DropStep), or nil
	Position   uint64       // position of the next step, which a StepBy command must match
	Connection Connection
	Controller ControllerStatus
	Progress   *Progress // nil if nothing is being loaded
	// Alert describes a current problem, such as an unresponsive controller. It is empty if there is none.
	Alert string
	// Following describes how well kstate is tracking an observed controller. It is nil for
	// kstate's own controller.
	Following *Following
	Migration *Migration     // the observed KRaft migration, used to build Attention; nil if there is none
	Journal   *JournalStatus // nil if no journal is being recorded

	// View is the controller's in-memory state. In observe mode, it is built from the znodes and
	// includes the inferred state of topic deletions.
	View    *View
	Brokers []BrokerStatus
	// Attention summarizes the cluster's problems. It is computed in the background, so it may lag
	// slightly behind the frame and is nil at first.
	Attention *Attention
	Asking    *Asking // status of broker polling; nil if brokers can't be queried, as in a replay or a past frame

	Event    *QueuedEvent  // the event being processed
	Queue    []QueuedEvent // the first few queued events; QueueLen counts them all
	QueueLen int
	At       Step // the next step; nil if there is none
	Edges    Edges
	History  HistoryView
	Resets   int // number of times the history has been reset
	Doubts   int // number of damaged or missing sections in a replayed recording
	// Summary is the analysis of replayed Kafka logs, and is the same in every frame. It is nil for
	// other sources.
	Summary  []SummaryEntry
	Open     *OpenRequests
	Channels []Channel
	// ReachedBy lists the brokers that have sent a request to kstate's listener in control mode.
	ReachedBy []int32

	Inspection  *Inspection
	Explanation *Explanation // result of the Explain command; nil until ready
	StepZnodes  *StepZnodes  // unused; see Forecast for the next step's writes
	Forecast    *Forecast    // predicted effects of the pending step; nil until ready
	Preview     *ElectionPreview
	// Drop is the result of a PreviewDrop command, or nil until that is ready. In control mode, it
	// is also computed automatically for an Outdated step.
	Drop    *DropPlan
	Plan    *Plan         // the most recent plan, or nil
	Planned Command       // the command that produced the most recent plan; may be nil
	Outcome *PlanProgress // progress of the most recent plan; nil until the operator confirms it
	Notices Notices

	LeaderPreview *LeaderPlan    // result of the PreviewLeaders command; nil until ready
	Batches       *BatchProgress // progress of the most recent leadership change, or nil
	SavedOrder    *SavedOrder    // replica order saved by the last balance or drain in this dashboard, or nil

	Settings  []SettingValue // controller configs that the operator can change
	Faults    []ArmedFault   // injected faults, oldest first
	NoFaults  string         // why fault injection is unavailable; empty if it is available
	Held      []HeldAnswer   // responses withheld by faults, sorted by broker
	Scenario  *Scenario      // the lab's current scenario, or nil
	Scenarios []Scenario     // scenarios that ResetLab can start, with only Name and Title set
	Original  *Frame         // latest frame of the original cluster, if this lab is a copy made by Rehearse
	// Copying describes the progress of copying the cluster into the lab, while a Rehearse command
	// is running. To cancel the copy, send Rehearse{On: false}.
	Copying    string
	ForkedAt   int    // number of the first record in the original cluster's history after the copy was made
	ForkedView *View  // the original cluster's View at the time of the copy
	Znodes     Znodes // the znodes that correspond to View; nil in a past frame or if unknown
	// Term holds the controller state that isn't in View. It is nil unless the controller is kstate's own.
	Term *Term
}

// A SettingValue holds the name and value of a config that applies to the controller and its
// brokers. AtStart is set if brokers read the config only at startup.
type SettingValue struct {
	Name, Value string
	AtStart     bool
}

// A Scenario describes a lab exercise and the operator's progress in it.
type Scenario struct {
	Name, Title string
	Goal        string // the goal in one sentence
	Teaches     []string
	Hints       []string
	Solution    []string // the lines of the scenario's solution
	Goals       []GoalCheck
	Ready       bool   // setup has finished, so the goal can count as reached
	Reached     bool   // every condition in Goals has been met at the same time
	Failed      string // the setup line that failed, if any
	Doing       string // the scenario line being executed; empty while waiting for the operator
}

// A GoalCheck is the status of one condition in a scenario's goal.
type GoalCheck struct {
	Text  string
	Holds bool
	Found string // what the check actually found; empty for a yes-or-no condition
}
