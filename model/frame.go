package model

import (
	"cmp"
	"slices"
)

// Mode says who answers the controller.
type Mode string

const (
	LabMode     Mode = "lab"
	ObserveMode Mode = "observe"
	AdminMode   Mode = "admin"
	ControlMode Mode = "control"
	ReplayMode  Mode = "replay" // of the journal of kstate's own controller
	TraceMode   Mode = "trace"  // a replay of what another controller has left behind
)

// Beside tells that the controller is the cluster's own, and kstate only watches it.
func (m Mode) Beside() bool { return m == ObserveMode || m == AdminMode || m == TraceMode }

// Replays tells that there is no present, only a past.
func (m Mode) Replays() bool { return m == ReplayMode || m == TraceMode }

// RunState is what the debugger's loop is doing.
type RunState uint8

const (
	Running RunState = iota + 1
	Paused           // before the step Frame.At, or between events
	Waiting          // for the result of a step
)

var runStateNames = [...]string{"", "running", "paused", "waiting"}

// String is the word on the status line.
func (r RunState) String() string { return runStateNames[r] }

// RoleState is what /controller says.
type RoleState string

const (
	ControllerActive        RoleState = "active"         // ephemeral, names a registered broker
	ControllerAbsent        RoleState = "absent"         // no /controller
	ControllerNotRegistered RoleState = "not-registered" // ephemeral, the broker is not registered
	ControllerPersistent    RoleState = "persistent"     // not ephemeral and not KRaft's: there is no controller
	ControllerKRaft         RoleState = "kraft"          // a KRaft controller owns the cluster
	ControllerUnparsable    RoleState = "unparsable"     // not a JSON object with brokerid
	ControllerUnstable      RoleState = "unstable"       // elected many times a second, because none can start
	ControllerUnknown       RoleState = "unknown"        // the source does not show it
)

// ControllerStatus says who the controller is.
type ControllerStatus struct {
	Status RoleState
	ID     int32 // -1 if not known
	Epoch  int32 // from /controller_epoch, -1 if missing
	Self   bool  // this engine is the active controller
}

// Connection is the state of the connection to ZooKeeper, since a time in ms since 1970.
// Heard is when the server last answered, so that the screen was right then; 0 if that is
// not measured.
type Connection struct {
	Session   int64 // its id
	Connected bool
	Since     int64
	Heard     int64
	Text      string
	Ensemble  *Ensemble // nil if the servers were not asked
}

// Progress of loading a tree. Total is 0 if not known.
type Progress struct {
	Done, Total int
	What        string
}

// PartitionEdge is a partition transition with its subject.
type PartitionEdge struct {
	Edge[PartitionState]
	Subject  TopicPartition
	Refused  bool
	Inferred bool // not certain
}

// ReplicaEdge is a replica transition with its subject.
type ReplicaEdge struct {
	Edge[ReplicaState]
	Subject  Replica
	Refused  bool
	Inferred bool
}

// Edges are the transitions that the graphs highlight; nil if there is none.
type Edges struct {
	LastPartition, ProposedPartition *PartitionEdge
	LastReplica, ProposedReplica     *ReplicaEdge
}

// Take notes a step, if it is a transition.
func (e *Edges) Take(r *Record) {
	e.LastPartition, e.LastReplica = cmp.Or(partitionEdge(r), e.LastPartition), cmp.Or(replicaEdge(r), e.LastReplica)
}

// Before adds the next step.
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

// OpenRequests are the requests in the open batch.
type OpenRequests struct {
	Machine Machine
	Entries []BatchEntry // by broker, kind and partition; not more than are shown, see Total
	Total   int
}

// BatchEntry is one partition of one request of the open batch. For metadata Broker is
// -1, because all receivers get the same.
type BatchEntry struct {
	Broker int32
	Kind   RequestKind
	Text   string
}

// Channel is the queue of requests to one broker.
type Channel struct {
	Broker    int32
	Connected bool
	Depth     int    // unanswered requests, with the one in flight
	Head      string // the request in flight or next
	HeadSince int64  // when it became the first, ms since 1970
	Waited    int64  // how long it had waited behind others until then, ms
	Sent      uint64 // requests queued since the channel was opened
}

// SilentAfter is after how many ms without an answer a broker counts as silent. A request
// about thousands of partitions needs less. Kafka's controller.socket.timeout.ms (30 s)
// is longer.
const SilentAfter = 10_000

// Silent is for how many ms the first request has not been answered; 0 if that is less than
// SilentAfter.
func (c *Channel) Silent(now int64) int64 {
	if c.Depth == 0 || c.HeadSince <= 0 || now-c.HeadSince < SilentAfter {
		return 0
	}
	return now - c.HeadSince
}

// SilentDeleter is the connection to a broker that should delete a replica of the topic and
// does not answer; nil if there is none. The controller waits for it as long as it is up.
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

// BrokerState is what is known of a broker. The last three exist only in a lab, which
// knows its processes.
type BrokerState string

const (
	BrokerLive         BrokerState = "live"
	BrokerShuttingDown BrokerState = "shutting-down"
	BrokerDead         BrokerState = "dead"    // has replicas or leads, but is not registered
	BrokerUnknown      BrokerState = "unknown" // the same under a KRaft controller: it may be up
	BrokerKilled       BrokerState = "killed"  // still registered
	BrokerDown         BrokerState = "down"    // its process does not run
	BrokerRunning      BrokerState = "running" // its process runs, but the controller does not count it live
)

// Text is the state for people, who say up and down.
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

// BrokerStatus is a broker as the lab or the tree knows it.
type BrokerStatus struct {
	ID        int32
	Epoch     int64 // 0 if not registered
	State     BrokerState
	Endpoints []string
	Leads     int // partitions led
	Replicas  int // replicas assigned
	// Behavior of a lab's broker in words: silent, cut off from zookeeper, ...; empty if it
	// behaves as it should.
	Behavior string
	BrokenBy []Command        // give another lab's broker that behavior
	Lost     []TopicPartition // what a lab's broker has in failed log directories, even if the controller does not know
}

// BrokerStatus is a broker as the controller remembers it: live, shutting-down or dead. In a
// view of a tree, it can also be unknown.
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

// ShowsWhoIsDown tells that a broker which is not live here is down. Otherwise nothing is known of it.
func (v *View) ShowsWhoIsDown() bool { return !v.KRaft && !v.Unlisted }

// BrokerStatuses lists the brokers that are registered or have replicas, by id.
func (v *View) BrokerStatuses() (out []BrokerStatus) {
	ids := append(v.LiveOrShuttingDown(), v.Assigned()...)
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		out = append(out, v.BrokerStatus(id))
	}
	return out
}

// LogDir is a log directory of a broker, as its disk has it.
type LogDir struct {
	Path     string
	Failed   bool
	Logs     []TopicPartition // sorted
	Deleting []string         // renamed to topic-partition.<id>-delete, but not deleted yet
}

// Znode is a znode as read for the inspector.
type Znode struct {
	Path    string
	Data    []byte // nil for null data
	Stat    Stat
	Missing bool
	Err     string // why it could not be read
}

// Inspection is the answer to the command Inspect.
type Inspection struct {
	Subject Subject
	Znodes  []Znode  // of the subject
	Dirs    []LogDir // of a lab's broker
	At      int64

	// The other fields are set only for Inspect.Tree. They name a row of the inspector's tree by its path.

	// Now is the moment that was inspected, which may be a little older than the frame. Before is the one before the
	// last step, or nil if that is not known. Their znodes have no secrets.
	Now, Before *Moment
	Record      int    // the one that follows Now
	Since       int64  // the time of Before, in ms since 1970
	NoZnodes    string // why Now has none
	// Changed lists the children in or below which the two moments differ.
	Changed map[string][]string
	Find    string   // as in the command
	Found   []string // the first rows that match it
	Matches int      // how many there are in all
	// Index has the rows by state, and the counts of the changes. Like Moment.Checkpoint, it is opaque outside kstate.
	Index any
}

// Term is what a controller knows besides the cluster.
type Term struct {
	Settings []string // key=value, those that influence what it does
	Watches  []WatchGroup
	// UncleanElections counts them since the process started. Kafka: UncleanLeaderElectionsPerSec.
	UncleanElections int
}

// WatchGroup are the controller's watches on one path, or on one kind of path. When they
// fire, there is one of these events.
type WatchGroup struct {
	Path   string // or a pattern: /brokers/topics/<topic>
	Child  bool   // for the children of the path, not for the znode itself
	Events string
	Count  int
}

// StepZnodes are the znodes that the next Call writes, before and after.
type StepZnodes struct {
	Position uint64
	Changes  []ZnodeChange
}

// ZnodeChange is one write of the next step.
type ZnodeChange struct {
	Op     Op
	Before Znode
}

// SubjectKind is what a Subject names.
type SubjectKind uint8

const (
	NoSubject SubjectKind = iota
	TopicSubject
	PartitionSubject
	ReplicaSubject
	BrokerSubject
	LeadershipSubject // how leaders are spread over the brokers
	ControllerSubject
)

// Subject is what can be inspected or explained: a topic, partition, replica or broker,
// the controller, or the leadership.
type Subject struct {
	Kind      SubjectKind
	Topic     string
	Partition int32
	Broker    int32
}

// Notice is a message for the operator: the result of a command, a refusal, a warning.
// Seq is one more for each.
type Notice struct {
	Seq   uint64
	At    int64
	Level Level
	Text  string
}

// Notices are the last few, oldest first. Frames may share them.
type Notices []Notice

const noticesKept = 8

// Seq is that of the newest one, or 0.
func (l Notices) Seq() uint64 {
	if len(l) == 0 {
		return 0
	}
	return l[len(l)-1].Seq
}

// Add adds one, at a time in ms since 1970.
func (l *Notices) Add(at int64, level Level, text string) {
	*l = append(slices.Clip((*l)[max(0, len(*l)+1-noticesKept):]), Notice{l.Seq() + 1, at, level, text})
}

// Take adds those of another list that are newer than seen, and moves seen on.
func (l *Notices) Take(other []Notice, seen *uint64) {
	for _, n := range other {
		if n.Seq > *seen {
			*seen = n.Seq
			l.Add(n.At, n.Level, n.Text)
		}
	}
}

// JournalStatus is the state of the recording.
type JournalStatus struct {
	Lost    uint64 // records that are missing
	Failing string // why it cannot be written now; empty if it can
}

// Following tells how well kstate can follow another process's controller, whose memory
// it has to infer.
type Following struct {
	On       bool
	Why      string // why not
	Diverged int    // partitions and znodes with which it has just done something unexpected
	// Deletions is the progress of each topic that is being deleted. The states of its
	// replicas are only there if On.
	Deletions map[string]DeletionProgress
}

// DeletionProgress is how far the deletion of a topic is, seen from outside.
type DeletionProgress struct {
	State    string // queued, running, waiting, retrying
	Why      string
	Replicas *[8]int // by ReplicaState, inferred; nil if not known
}

// Frame is all that a screen needs for one picture. It never changes after it was sent,
// and a newer one replaces it.
type Frame struct {
	Mode        Mode
	ReadOnly    bool
	Source      string      // the cluster's name: ZooKeeper's address with the chroot, a file, or that of a copy
	Context     string      // the name under which the operator has saved this cluster; may be empty
	ForkOf      *ForkOrigin // nil unless this lab is a copy
	Address     string      // of ZooKeeper, for commands; empty if that is Source
	Now         int64       // ms since 1970
	Run         RunState
	StopReason  string  // why it is paused
	Origin      *Origin // of At; nil if not known
	Pace        Pace
	Breakpoints []Breakpoint
	Methods     []string // the calls that an Origin can have; nil if the source has no call stacks
	Past        *Past    // nil if this is the present
	// ContinuesAt is when a paused controller continues by itself if no command comes, in
	// ms since 1970; 0 if it does not.
	ContinuesAt int64
	// PauseLimit is how long a pause for the operator's own request may last without a command, in ms; 0 if there is no limit.
	PauseLimit int64
	// ContinuedAt is when the last pause ended by itself; 0 if the operator has paused or continued since.
	ContinuedAt int64
	// ContinuedBecause is what ended that pause, such as "broker 2 died"; empty if it timed out.
	ContinuedBecause string
	// Urgent is what waits behind a pause while clients suffer, such as "broker 2 is down"; empty if nothing does.
	Urgent string
	// ClientWaits reports that another client's request cuts a pause short, so that only a step extends it.
	ClientWaits bool
	// ClientRequest says what that client waits for, such as "to delete orders".
	ClientRequest string
	// DropsStep tells that at ContinuesAt the held step is dropped, not taken.
	DropsStep bool
	// Stepped are the deletions that the operator steps in control mode, or nil. Only a key deletes their logs, and any
	// drop abandons them. Request is the same pointer unless the controller holds another request.
	Stepped *HeldRequest
	// Erases reports whether the next step belongs to a phase that erases offsets or logs on real brokers.
	Erases     bool
	ErasesLogs bool // that phase deletes the logs
	// Registered has the broker epochs in ZooKeeper while brokers have come or gone and a held controller has not
	// handled that; otherwise it is nil.
	Registered map[int32]int64
	Gone       []int32      // the brokers that a drop would take out of the ISRs; see Withdrawal
	Outdated   *Outdated    // nil unless the paused step is
	Request    *HeldRequest // nil unless the paused controller is working on one
	Dropped    *Notice      // about the last step that was dropped; nil before the first
	Position   uint64       // of the next step; a StepBy has to name it
	Connection Connection
	Controller ControllerStatus
	Progress   *Progress // nil if nothing is being loaded
	// Alert is something that is wrong now, such as a controller that does not answer;
	// empty if nothing is.
	Alert string
	// Following is nil if the controller is kstate's own.
	Following *Following
	Migration *Migration     // as an observer has seen it, for Attention; nil if there is none
	Journal   *JournalStatus // nil if nothing is recorded

	View    *View // the controller's memory; in observe mode what the znodes show, with the inferred deletions
	Brokers []BrokerStatus
	// Attention is made beside the frames, and may be a moment older; nil until it is ready.
	Attention *Attention
	Asking    *Asking // nil if the brokers can't be asked, as in a replay or the past

	Event    *QueuedEvent  // the running one
	Queue    []QueuedEvent // the first ones
	QueueLen int
	At       Step // the next step; nil if there is none
	Edges    Edges
	History  HistoryView
	Resets   int // how often the history has begun anew
	Doubts   int // how many parts of a replayed past are damaged or missing
	// Summary is the conclusion of Kafka's logs, the same at each of their moments; nil for any other source.
	Summary  []SummaryEntry
	Open     *OpenRequests
	Channels []Channel
	// ReachedBy are the brokers that have sent a request to kstate's listener, in control mode.
	ReachedBy []int32

	Inspection  *Inspection
	Explanation *Explanation // see the command Explain; nil until it is ready
	StepZnodes  *StepZnodes  // is not used: Forecast has the writes of the next step
	Forecast    *Forecast    // of the paused step; nil until it is ready
	Preview     *ElectionPreview
	Drop        *DropPlan     // for PreviewDrop, or else for an outdated step in control mode; nil until it is ready
	Plan        *Plan         // the last one; nil before the first
	Planned     Command       // that the plan is for; may be nil
	Outcome     *PlanProgress // of that plan; nil before the operator has agreed
	Notices     Notices

	LeaderPreview *LeaderPlan    // see the command PreviewLeaders; nil until it is ready
	Batches       *BatchProgress // of the last change of leaders; nil before the first
	SavedOrder    *SavedOrder    // by the last balance or drain from this screen; nil if there was none

	Settings   []SettingValue // of the controller, for the operator to change
	Faults     []ArmedFault   // in the order in which they were armed
	NoFaults   string         // why no faults may be injected; empty if they may
	Held       []HeldAnswer   // by broker
	Scenario   *Scenario      // of the lab; nil if there is none
	Scenarios  []Scenario     // those that ResetLab can start, with name and title
	Original   *Frame         // if this lab is a copy that Rehearse has made: the newest frame of what was copied
	Copying    string         // how far such a copy is, while it is being made; Rehearse without On cancels it
	ForkedAt   int            // the record of the Original before which the copy was made
	ForkedView *View          // the View of the Original then
	Znodes     Znodes         // at the time of View; nil in the past, or if they are not known
	// Term is nil if the controller is not kstate's own.
	Term *Term
}

// SettingValue is a setting of the controller and its brokers. AtStart: brokers read it
// only when they start.
type SettingValue struct {
	Name, Value string
	AtStart     bool
}

// Scenario is a lab's exercise, and how far it is.
type Scenario struct {
	Name, Title string
	Goal        string // a sentence
	Teaches     []string
	Hints       []string
	Solution    []string // its lines
	Goals       []GoalCheck
	Ready       bool   // the situation is set up, so the goal may count as reached
	Reached     bool   // all goals were true at the same time
	Failed      string // the line of the setup that failed
	Doing       string // the line that is being carried out; empty if it is the operator's turn
}

// GoalCheck is one condition of a scenario's goal.
type GoalCheck struct {
	Text  string
	Holds bool
	Found string // what was there
}
