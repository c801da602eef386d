package command

import (
	"math"

	"kstate/model"
)

// A Command is an instruction from the operator to kstate. It travels in a Submission, whose
// reply says whether it was accepted. Its effects appear in subsequent frames.
//
// Some commands work only in the lab, which is kstate's simulated cluster.
type Command interface{ command() }

// Commands that pause, step and resume the controller, or move through its history.
type (
	// Pause pauses the controller before its next step.
	Pause struct {
		Why          string `json:",omitempty"` // the reason for pausing; empty if the operator requested it
		AtBreakpoint bool   `json:"-"`          // the pause was triggered by a breakpoint on a finding

		// ForPlan is set if a Consent follows, and the operator pauses only to step through that
		// plan. In control mode, such a pause ends by itself when the plan has been carried out.
		ForPlan bool `json:"-"`
	}

	// Continue resumes the controller, which runs until it is paused again.
	Continue struct {
		// Seen is what the operator was looking at, or nil. If it is set, the command deletes no more
		// topics than the screen showed. If that was the past, it only plays back the history.
		Seen *Screen `json:"-"`
	}

	// StepBy executes the pending step and pauses again at the next boundary of the given Grain
	// (see history.StopsAt). Position identifies the step that the operator saw. The command is
	// rejected if the engine has already moved past that step.
	StepBy struct {
		Grain    model.Grain
		Position uint64

		// Confirms is set if the operator has agreed to the erasure in frame.Pause.Unconfirmed. Without it,
		// such a step is rejected.
		Confirms bool `json:"-"`
	}

	// RunUntil runs the controller until it reaches a step whose text contains the pattern. The
	// step at which the controller is already paused doesn't count.
	RunUntil struct{ Step Pattern }

	// ChangePace switches to the next slower or faster Pace.
	ChangePace struct{ Slower bool }

	// SetPace sets the controller's Pace.
	SetPace struct{ Pace Pace }

	// Travel moves the dashboard backward or forward through the history. The Grain field sets the
	// step size. Travel doesn't pause the controller.
	Travel struct {
		Grain model.Grain
		Back  bool
		Topic string // if set, skip the phases and transitions of other topics

		// Earliest is the earliest record that Travel may move to, normally the start of Topic's
		// deletion. Records are numbered from the first one ever added.
		Earliest int
	}

	// LookAt shows the state just before the given history record. Records are numbered as in
	// history.View.Record. To return to the present, set the Record field to the constant Now.
	LookAt struct {
		Record int
		Time   int64 // optional time between Record and the previous record, in Unix milliseconds
	}

	// SetBreakpoint adds a breakpoint. If ID is set, it replaces or removes the existing breakpoint
	// with that ID.
	SetBreakpoint struct {
		Breakpoint
		Remove bool
	}
)

// A Screen is what the operator knew about the controller when sending a Continue command.
type Screen struct {
	Past     bool   // it showed an earlier moment
	Position uint64 // of the pending step

	HasStepped    bool     // it showed deletions that the operator is stepping through
	SteppedTopics []string // their topics, sorted
	StopsToErase  bool     // it promised a pause before each destructive phase of those deletions
}

// RequestEnded is the value of frame.Pause.ContinuedBecause when a pause has ended because its plan was
// carried out (see Pause.ForPlan).
const RequestEnded = "your request has ended"

// Now is the LookAt.Record value that selects the present.
const Now = math.MaxInt

// Commands that stop and start the lab's brokers.
type (
	// KillBroker kills a lab broker, like kill -9.
	KillBroker struct{ Broker int32 }

	// StartBroker starts a stopped lab broker, or a new broker if Broker is -1.
	StartBroker struct{ Broker int32 }

	// ShutDownBroker stops a lab broker with a controlled shutdown.
	ShutDownBroker struct{ Broker int32 }

	// RestartBroker shuts down a lab broker if it is running, and then starts it again.
	RestartBroker struct{ Broker int32 }
)

// Commands that act on topics and partitions.
type (
	// CreateTopic creates a topic. If Assignment is nil, the replicas are spread across the live brokers.
	CreateTopic struct {
		Topic             string
		Partitions        int
		ReplicationFactor int
		Assignment        [][]int32
		Config            map[string]string
	}

	// AddPartitions increases a topic's partition count to Total. If Assignment is nil, the new
	// replicas are spread across the live brokers.
	AddPartitions struct {
		Topic      string
		Total      int
		Assignment [][]int32 // replicas of the new partitions, in order
	}

	// DeleteTopic requests the deletion of a topic.
	DeleteTopic struct{ Topic string }

	// CancelDeletion cancels a topic's pending deletion, keeping whatever hasn't been deleted yet.
	CancelDeletion struct{ Topic string }

	// Reassign reassigns a partition to the brokers in Target. If Cancel is set, it cancels the
	// ongoing reassignment instead.
	Reassign struct {
		model.TopicPartition
		Target []int32
		Cancel bool
	}

	// CancelReassignments cancels the running reassignments of a topic, or of all topics if Topic is empty.
	CancelReassignments struct{ Topic string }

	// SetThrottle sets the rate of all running reassignments.
	SetThrottle struct{ BytesPerSecond int64 }

	// RemoveThrottle removes a topic's throttle, except from the partitions that are being reassigned.
	RemoveThrottle struct{ Topic string }

	// ForceMove makes the lab's controller attempt an illegal transition so that the operator can
	// watch it being rejected. Legal transitions can't be forced.
	ForceMove struct{ model.Transition }

	// RunElection runs a leader election for the partitions in Scope.
	RunElection struct {
		Strategy model.Strategy
		Scope    model.Scope

		// KafkasChoice keeps the plan of an unclean election from preferring a replica with more records.
		// The lab makes no such plan, so there it is always Kafka's choice (see LongestLogs).
		KafkasChoice bool `json:",omitempty"`
	}
)

// Commands that request information and change nothing in the cluster.
type (
	// PreviewElection computes the result of an election without running it. If Strategy is zero,
	// kstate picks a strategy that would change some leaders. It may then also widen the scope to
	// all partitions, if the only ones that need an election are outside Scope.
	PreviewElection struct {
		Strategy model.Strategy
		Scope    model.Scope

		// Stops requests a preview of all the elections that would follow if the broker in Scope
		// stopped. The broker shuts down cleanly if Strategy is model.ControlledShutdownStrategy, and
		// crashes otherwise.
		Stops bool

		// Move previews the election that would complete this reassignment. The caller must not
		// modify it afterwards. See model.ElectionPreview.Move.
		Move *model.ReassignmentTarget `json:"-"`
	}

	// Inspect selects what the dashboard's inspector shows. The result appears in frame.Frame.Inspection.
	Inspect struct {
		Subject model.Subject
		Tree    bool        // also load the controller's whole in-memory state, all znodes and the last step's changes
		Grain   model.Grain // the step size used to find those changes; 0 for model.PhaseGrain
		Find    string      // text to search for in the tree
	}

	// Explain selects the subject of frame.Frame.Explanation. A Subject of kind model.NoSubject clears it.
	Explain struct{ Subject model.Subject }

	// AskBrokers turns broker polling on or off. See frame.Frame.Asking.
	AskBrokers struct{ On bool }
)

// Commands that set up a lab.
type (
	// ResetLab restarts the lab from scratch, optionally with one of frame.Frame.Scenarios.
	ResetLab struct {
		Scenario string
		Plain    bool `json:",omitempty"` // leave the current scenario and start a lab without one
	}

	// Rehearse copies the displayed cluster state into a lab and switches the dashboard to the copy.
	// If the On field is false, it discards the copy and switches back to the original.
	Rehearse struct{ On bool }

	// Sequence runs commands in the lab one after another, stopping at the first one that is rejected.
	Sequence struct{ Commands []Command }
)

// Commands that manage injected faults (see Fault).
type (
	// InjectFault arms a fault. If Position is set, the fault targets the step that the operator
	// saw, and the command is rejected if the engine has moved past that step.
	InjectFault struct {
		Fault    Fault
		Position uint64
	}

	// ClearFault removes the fault with the given ID, or all faults if ID is 0.
	ClearFault struct{ ID uint64 }

	// ReleaseAnswers delivers a broker's responses that an injected fault has been withholding. If
	// Broker is AnyBroker, it delivers the withheld responses from all brokers.
	ReleaseAnswers struct{ Broker int32 }
)

// Commands that simulate failures and client activity. Most of them work only in the lab.
type (
	// WriteZnode writes a znode as any ZooKeeper client could. If the znode exists, it is
	// overwritten regardless of its version. Otherwise it is created, along with any missing parents.
	// If the Delete field is set, the znode is deleted instead, provided that it has no children.
	WriteZnode struct {
		Path   string
		Data   []byte
		Delete bool
	}

	// FailLogDir makes one of a broker's log directories fail. If Dir is empty, it picks the first
	// healthy one.
	FailLogDir struct {
		Broker int32
		Dir    string
	}

	// RepairLogDirs repairs a broker's failed log directories. The broker must be restarted before
	// it uses them again.
	RepairLogDirs struct{ Broker int32 }

	// CutBroker cuts a broker's network connection to ZooKeeper or to the controller.
	CutBroker struct {
		Broker int32
		From   Side
	}

	// HealBroker restores a broker's connectivity and normal behaviour.
	HealBroker struct{ Broker int32 }

	// SetBehavior changes how a lab broker behaves.
	SetBehavior struct {
		Broker   int32
		Behavior Behavior
	}

	// FillDisk fills the given percentage of each of a broker's disks with unrelated files.
	FillDisk struct {
		Broker  int32
		Percent int
	}

	// Produce writes records of Size bytes each to a partition, like a producer with acks=1.
	Produce struct {
		model.TopicPartition
		Records, Size int
	}

	// ExpireSession expires a broker's ZooKeeper session, or the controller's if Broker is -1.
	ExpireSession struct{ Broker int32 }

	// MoveController deletes the /controller znode to force a new controller election.
	MoveController struct{}

	// RestartController stops the controller abruptly and starts it again.
	RestartController struct{}

	// RivalTakesOver simulates another process taking over as controller. kstate's controller
	// doesn't notice the takeover, and the rival does no work.
	RivalTakesOver struct{}

	// RivalLeaves stops the rival controller started by RivalTakesOver.
	RivalLeaves struct{}

	// ChangeSetting changes a topic's config. If Topic is empty, it changes the config on all brokers
	// and the controller instead. If the Unset field is true, it restores the default value.
	ChangeSetting struct {
		Topic, Name, Value string
		Unset              bool
	}
)

// DefaultRecordSize is the value of Produce.Size when a scenario doesn't specify one.
const DefaultRecordSize = 100

// A Side is the peer that CutBroker disconnects a broker from.
type Side string

const (
	ZooKeeperSide  Side = "zookeeper"
	ControllerSide Side = "controller"
)

// A Behavior is a way in which a lab broker works or misbehaves.
type Behavior string

const (
	Well          Behavior = "well"          // works normally
	Silent        Behavior = "silent"        // executes the controller's requests but never responds
	Refusing      Behavior = "refusing"      // refuses connections
	Lagging       Behavior = "lagging"       // doesn't replicate
	Frozen        Behavior = "frozen"        // accepts connections and stays registered, but does nothing else
	Misadvertised Behavior = "misadvertised" // advertises a client address on which nothing is listening
	Denying       Behavior = "denying"       // rejects client requests as if no ACL allowed them
)

// Behaviors lists every Behavior.
var Behaviors = []Behavior{Well, Silent, Refusing, Lagging, Frozen, Misadvertised, Denying}

// These marker methods make the types above implement Command.

func (Pause) command()         {}
func (Continue) command()      {}
func (StepBy) command()        {}
func (RunUntil) command()      {}
func (ChangePace) command()    {}
func (SetPace) command()       {}
func (Travel) command()        {}
func (LookAt) command()        {}
func (SetBreakpoint) command() {}

func (KillBroker) command()     {}
func (StartBroker) command()    {}
func (ShutDownBroker) command() {}
func (RestartBroker) command()  {}

func (CreateTopic) command()         {}
func (AddPartitions) command()       {}
func (DeleteTopic) command()         {}
func (CancelDeletion) command()      {}
func (Reassign) command()            {}
func (CancelReassignments) command() {}
func (SetThrottle) command()         {}
func (RemoveThrottle) command()      {}
func (ForceMove) command()           {}
func (RunElection) command()         {}

func (PreviewElection) command() {}
func (Inspect) command()         {}
func (Explain) command()         {}
func (AskBrokers) command()      {}

func (ResetLab) command() {}
func (Rehearse) command() {}
func (Sequence) command() {}

func (InjectFault) command()    {}
func (ClearFault) command()     {}
func (ReleaseAnswers) command() {}

func (WriteZnode) command()        {}
func (FailLogDir) command()        {}
func (RepairLogDirs) command()     {}
func (CutBroker) command()         {}
func (HealBroker) command()        {}
func (SetBehavior) command()       {}
func (FillDisk) command()          {}
func (Produce) command()           {}
func (ExpireSession) command()     {}
func (MoveController) command()    {}
func (RestartController) command() {}
func (RivalTakesOver) command()    {}
func (RivalLeaves) command()       {}
func (ChangeSetting) command()     {}
