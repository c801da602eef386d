package frame

import (
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/history"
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

// Observes reports whether kstate only observes the cluster's controller in mode m, instead of
// running its own.
func (m Mode) Observes() bool { return m == ObserveMode || m == AdminMode || m == TraceMode }

// NeedsConfirmation reports whether changes in mode m affect a real cluster and so require a plan and the
// operator's confirmation.
func (m Mode) NeedsConfirmation() bool { return m == AdminMode || m == ControlMode }

// Replays reports whether mode m shows recorded history instead of a running cluster.
func (m Mode) Replays() bool { return m == ReplayMode || m == TraceMode }

// A RunState says whether the debugger is running, paused or waiting.
type RunState uint8

const (
	Running RunState = iota + 1
	Paused           // paused before the step in Frame.PendingStep, or between events
	Waiting          // waiting for a step's result
)

var runStateNames = [...]string{Running: "running", Paused: "paused", Waiting: "waiting"}

// String returns the state's name as shown on the status line.
func (r RunState) String() string { return runStateNames[r] }

// A Frame holds everything that the dashboard needs to draw one screen. It is immutable once sent,
// and each new frame replaces the previous one.
//
// kstate's own controller works in steps, such as one ZooKeeper call or one state transition, and
// the operator can pause it before any of them. The step that it will run next is the pending step.
type Frame struct {
	// The source of the data.

	Mode     Mode
	ReadOnly bool
	Source   string      // the cluster's name: a ZooKeeper address and chroot, a file name or a copy's name
	Context  string      // the name under which the operator saved this cluster, if any
	ForkOf   *ForkOrigin // the cluster that this lab was copied from; nil if it isn't a copy
	Address  string      // ZooKeeper address to use in commands; empty if the same as Source
	Now      int64       // the time that the frame shows, in Unix milliseconds

	// The state of the debugger.

	Run         RunState
	Pause       Pause            // why the controller is paused, and what depends on how that ends
	Position    uint64           // position of the next step, which a StepBy command must match
	CallStack   *model.CallStack // Kafka's call stack for the next step; nil if unknown
	Pace        command.Pace     // the controller's speed limit
	Breakpoints []command.Breakpoint
	Methods     []string // the methods that can appear in a CallStack; nil if the source has no call stacks
	Past        *Past    // the point in history being shown; nil for the present

	// The status of ZooKeeper, the controller and kstate itself.

	Connection Connection
	Controller model.ControllerStatus
	Progress   *Progress          // nil if nothing is being loaded
	Alert      string             // a current problem, such as an unresponsive controller; empty if there is none
	Inference  *InferenceStatus   // how well kstate is tracking an observed controller; nil for its own
	Migration  *finding.Migration // the observed KRaft migration, used to build Attention; nil if there is none
	Journal    *JournalStatus     // nil if no journal is being recorded

	// The state of the cluster.

	// View is the controller's in-memory state. In observe mode, it is built from the znodes and
	// includes the inferred state of topic deletions.
	View *model.View

	Brokers []history.BrokerStatus

	// Attention summarizes the cluster's problems. It is computed in the background, so it may lag
	// slightly behind the frame and is nil at first.
	Attention *finding.Attention

	// Asking is the status of broker polling. It is nil if brokers can't be queried, as in a replay
	// or a past frame.
	Asking *Asking

	// The controller's current and past work.

	Event       *model.QueuedEvent  // the event being processed
	Queue       []model.QueuedEvent // the first few queued events; QueueLen counts them all
	QueueLen    int
	PendingStep model.Step // the next step; nil if there is none

	LastReplicaEdge *history.ReplicaEdge // nil if no replica has changed state

	History history.View
	Resets  int // number of times the history has been reset
	Doubts  int // number of damaged or missing sections in a replayed recording

	// Summary is the analysis of replayed Kafka logs, and is the same in every frame. It is nil for
	// other sources.
	Summary []SummaryEntry

	Open      *model.OpenRequests // the requests to brokers that are batched but not yet sent
	Channels  []model.Channel     // the request queue for each broker
	ReachedBy []int32             // the brokers that have sent a request to kstate's listener in control mode

	// The results of the operator's commands (see package command).

	Inspection  *Inspection            // result of the Inspect command
	Explanation *finding.Explanation   // result of the Explain command; nil until ready
	Forecast    *Forecast              // predicted effects of the pending step; nil until ready
	Preview     *model.ElectionPreview // result of the PreviewElection command

	// Drop is the result of a PreviewDrop command, or nil until that is ready. In control mode, it
	// is also computed automatically for an Outdated step.
	Drop *DropPlan

	Plan    *command.Plan         // the most recent plan, or nil
	Planned command.Command       // the command that produced the most recent plan; may be nil
	Outcome *command.PlanProgress // progress of the most recent plan; nil until the operator confirms it
	Notices Notices

	LeaderPreview *command.LeaderPlan    // result of the PreviewLeaders command; nil until ready
	Batches       *command.BatchProgress // progress of the most recent leadership change, or nil
	SavedOrder    *command.SavedOrder    // replica order saved by the last balance or drain in this dashboard, or nil

	// The submissions that Plan, Preview and LeaderPreview answer. A frame holds only the latest of each,
	// so whoever waits for one must check that it is theirs.
	PlanRequest, PreviewRequest, LeaderPreviewRequest command.RequestID

	// The means of experimenting: settings, injected faults, lab scenarios and copies of a cluster.

	Settings  []model.SettingValue // controller configs that the operator can change
	Faults    []command.ArmedFault // injected faults, oldest first
	NoFaults  string               // why fault injection is unavailable; empty if it is available
	Held      []command.HeldAnswer // responses withheld by faults, sorted by broker
	Scenario  *Scenario            // the lab's current scenario, or nil
	Scenarios []Scenario           // scenarios that ResetLab can start, with only Name and Title set
	Original  *Frame               // latest frame of the original cluster, if this lab is a copy made by Rehearse

	// Copying describes the progress of copying the cluster into the lab, while a Rehearse command
	// is running. To cancel the copy, send command.Rehearse{On: false}.
	Copying string

	ForkedAt   int         // number of the first record in the original cluster's history after the copy was made
	ForkedView *model.View // the original cluster's View at the time of the copy

	// Further state that the inspector can show.

	Znodes history.Znodes // the znodes that correspond to View; nil in a past frame or if unknown

	// ControllerDetails holds the controller's state that isn't in View. It is nil unless the
	// controller is kstate's own.
	ControllerDetails *model.ControllerDetails
}

// Past describes which earlier moment in the history a Frame shows.
type Past struct {
	Record  int    // the frame shows the moment just before this record; see history.View.Record
	Present *Frame // the frame for the present

	Differs  string // how the frame differs from the actual state at the time; empty if it is exact
	NoZnodes bool   // the znodes at that moment are unknown
}

// A ForkOrigin records which cluster a lab (a simulated cluster) was copied from, and when.
type ForkOrigin struct {
	Source string // the original cluster's name, even for a copy of a copy
	At     int64  // the time of the copied state, in Unix milliseconds
}

// Time returns o.At formatted in UTC for display.
func (o *ForkOrigin) Time() string {
	return time.UnixMilli(o.At).UTC().Format("2006-01-02 15:04:05Z")
}

// String returns the copy's display name, which includes its source and time.
func (o *ForkOrigin) String() string { return "COPY of " + o.Source + " at " + o.Time() }

// A SummaryEntry is one item in the analysis of Kafka's logs. It describes a problem, explains how
// a log ends, or gives an overview of all the logs.
type SummaryEntry struct {
	Severity finding.Severity // empty for the overall verdict, a heading or a count
	Text     string
	Details  []string // labelled sentences, such as "Cause: ..." and "Next: ..."
}

// A Scenario describes a lab exercise and the operator's progress in it.
type Scenario struct {
	Name, Title string
	Goal        string   // the goal in one sentence
	Teaches     []string // what the operator can learn from the exercise
	Hints       []string
	Solution    []string // the lines of the scenario's solution

	Goals   []GoalCheck // the conditions that make up the goal
	Ready   bool        // setup has finished, so the goal can count as reached
	Reached bool        // every condition in Goals has been met at the same time
	Failed  string      // the setup line that failed, if any
	Doing   string      // the scenario line being executed; empty while waiting for the operator
}

// A GoalCheck is the status of one condition in a scenario's goal.
type GoalCheck struct {
	Text  string // the condition in words
	Holds bool   // the condition is met
	Found string // what the check actually found; empty for a yes-or-no condition
}
