package model

import "math"

// Command is what an operator wants kstate to do. The result is in the next frame; a
// refusal is a Notice.
type Command interface{ command() }

type (
	// Pause pauses before the next step.
	Pause struct {
		Why          string `json:",omitempty"` // empty if the operator asks for it
		AtBreakpoint bool   `json:"-"`          // a breakpoint on a finding asks for it
	}
	// Continue runs until something pauses it.
	Continue struct {
		// Seen is the frame that the operator saw, or nil. If it is set, the command erases no more of the stepped
		// deletions than that frame has shown. If that is a frame of the past, the command only plays.
		Seen *Frame `json:"-"`
	}
	// StepBy takes the next step, and pauses before the following one of that grain (see
	// Grain.StopsAt). Position is the step that the operator saw: the command is refused if the
	// engine has moved on.
	StepBy struct {
		Grain    Grain
		Position uint64
	}
	// ChangePace chooses the next slower or faster Pace.
	ChangePace struct{ Slower bool }
	// SetPace chooses the Pace of the controller.
	SetPace struct{ Pace Pace }
	// Travel moves the screen through the past by a grain. The controller goes on.
	Travel struct {
		Grain Grain
		Back  bool
		Topic string // if set, phases and transitions of other topics are passed over
		// Earliest is the record before which it does not go, counted from the first one ever: where the deletion
		// of Topic begins.
		Earliest int
	}
	// LookAt shows the moment before a record, counted from the first one ever; or Now.
	LookAt struct {
		Record int
		Time   int64 // ms since 1970, if a time between that record and the one before is meant
	}
	// SetBreakpoint adds a breakpoint, or with an ID replaces or removes one.
	SetBreakpoint struct {
		Breakpoint
		Remove bool
	}
	// KillBroker kills a lab broker, like kill -9.
	KillBroker struct{ Broker int32 }
	// StartBroker starts a lab broker that is down, or with -1 a new one.
	StartBroker struct{ Broker int32 }
	// ShutDownBroker stops a lab broker by controlled shutdown.
	ShutDownBroker struct{ Broker int32 }
	// RestartBroker shuts a lab broker down if it is up, and starts it again.
	RestartBroker struct{ Broker int32 }
	// CreateTopic creates a topic. Without an Assignment the replicas are spread over the
	// live brokers.
	CreateTopic struct {
		Topic             string
		Partitions        int
		ReplicationFactor int
		Assignment        [][]int32
		Config            map[string]string
	}
	// AddPartitions gives a topic Total partitions. Without an Assignment the new
	// replicas are spread over the live brokers.
	AddPartitions struct {
		Topic      string
		Total      int
		Assignment [][]int32 // of the new partitions, in order
	}
	// DeleteTopic requests the deletion of a topic.
	DeleteTopic struct{ Topic string }
	// CancelDeletion keeps a topic that is to be deleted, as far as it is still there.
	CancelDeletion struct{ Topic string }
	// Reassign moves a partition to other brokers, or with Cancel cancels the running move.
	Reassign struct {
		TopicPartition
		Target []int32
		Cancel bool
	}
	// ForceMove makes the lab's controller refuse an illegal transition. Legal ones are not
	// tried.
	ForceMove struct{ Transition }
	// RunElection runs an election for the partitions of a scope.
	RunElection struct {
		Strategy Strategy
		Scope    Scope
	}
	// PreviewElection computes the result of an election without running it. Without a Strategy it takes
	// the one that helps, and if that is only needed outside the Scope, all partitions.
	PreviewElection struct {
		Strategy Strategy
		Scope    Scope
		// Stops previews all elections that follow if the Scope's broker fails, or with ControlledShutdownStrategy
		// shuts down.
		Stops bool
		// Move previews the election that ends this reassignment, which must not change afterwards. The result has only
		// a MoveOutcome.
		Move *Reassign `json:"-"`
	}
	// Inspect chooses what the inspector shows.
	Inspect struct {
		Subject Subject
		Tree    bool   // also asks for all of the controller's memory and all znodes, and for what the last step has changed
		Grain   Grain  // the size of that step; 0 for EffectGrain
		Find    string // a text to search the tree for
	}
	// Explain chooses what Frame.Explanation explains; NoSubject ends it.
	Explain struct{ Subject Subject }
	// AskBrokers starts or stops asking the brokers; see Frame.Asking.
	AskBrokers struct{ On bool }
	// ResetLab starts the lab again from the beginning, or with one of Frame.Scenarios.
	ResetLab struct {
		Scenario string
		Plain    bool `json:",omitempty"` // leave the present scenario, for the lab without one
	}
	// Rehearse copies the moment on the screen into a lab, and shows that. Without On it throws the
	// copy away, and shows the cluster again.
	Rehearse struct{ On bool }
	// Sequence gives commands to a lab, each when the one before is done. A refusal ends it.
	Sequence struct{ Commands []Command }

	// RunUntil runs until a step whose line contains the pattern. The step before which the
	// controller is paused already does not count.
	RunUntil struct{ Step Pattern }
	// InjectFault arms a fault. If it has a Position, it is for the step that the
	// operator saw, and refused if the engine has moved on.
	InjectFault struct {
		Fault    Fault
		Position uint64
	}
	// ClearFault removes a fault, or with 0 all of them.
	ClearFault struct{ ID uint64 }
	// ReleaseAnswers releases the answers of a broker, or with AnyBroker of all, that
	// faults hold.
	ReleaseAnswers struct{ Broker int32 }
)

// Now is the present, for LookAt.
const Now = math.MaxInt

// Commands that only a lab can carry out.
type (
	// WriteZnode writes a znode as any client could. It is created with its parents, or set
	// whatever its version. Delete deletes it, unless it has children.
	WriteZnode struct {
		Path   string
		Data   []byte
		Delete bool
	}
	// FailLogDir makes a log directory of a broker fail, by default the first good one.
	FailLogDir struct {
		Broker int32
		Dir    string
	}
	// RepairLogDirs repairs the log directories of a broker, which needs a restart to use
	// them.
	RepairLogDirs struct{ Broker int32 }
	// CutBroker cuts a broker off from another side.
	CutBroker struct {
		Broker int32
		From   Side
	}
	// HealBroker makes a broker reachable again, and behave as it should.
	HealBroker struct{ Broker int32 }
	// SetBehavior makes a broker behave in this way.
	SetBehavior struct {
		Broker   int32
		Behavior Behavior
	}
	// FillDisk puts other files on the disks of a broker, which take this share of each.
	FillDisk struct {
		Broker  int32
		Percent int
	}
	// Produce writes records to a partition, as a producer with acks=1 does. Each has Size bytes.
	Produce struct {
		TopicPartition
		Records, Size int
	}
	// ExpireSession ends the ZooKeeper session of a broker, or with -1 of the controller.
	ExpireSession struct{ Broker int32 }
	// MoveController deletes /controller, so that another one is elected.
	MoveController struct{}
	// RestartController ends the controller's process at once and starts it again.
	RestartController struct{}
	// RivalTakesOver: another process becomes the controller, which this one has not
	// noticed. The other does nothing.
	RivalTakesOver struct{}
	// RivalLeaves: that process ends.
	RivalLeaves struct{}
	// ChangeSetting changes a setting of a topic, or without Topic of all brokers and the
	// controller. Unset restores the default.
	ChangeSetting struct {
		Topic, Name, Value string
		Unset              bool
	}
)

// DefaultRecordSize is the Size of Produce if a scenario names none.
const DefaultRecordSize = 100

// Side is from whom a broker is cut off.
type Side string

const (
	ZooKeeperSide  Side = "zookeeper"
	ControllerSide Side = "controller"
)

// Behavior is how a broker of the lab behaves.
type Behavior string

const (
	Well     Behavior = "well"     // as it should
	Silent   Behavior = "silent"   // carries out the controller's requests, but never answers
	Refusing Behavior = "refusing" // accepts no connections
	Lagging  Behavior = "lagging"  // does not replicate
	// Frozen accepts connections, and does nothing else. It stays registered.
	Frozen Behavior = "frozen"
	// Misadvertised registers an address for clients at which nobody listens.
	Misadvertised Behavior = "misadvertised"
	// Denying answers clients as if they had no ACLs.
	Denying Behavior = "denying"
)

// Behaviors lists them.
var Behaviors = []Behavior{Well, Silent, Refusing, Lagging, Frozen, Misadvertised, Denying}

// Scope says for which partitions an election is: one, those of a topic, those with a
// replica on a broker, or all.
type Scope struct {
	Subject Subject // NoSubject: all partitions
	// OnlyOffline narrows an election by OfflineStrategy down to the partitions for which Kafka would use it.
	OnlyOffline bool `json:"-"`
}

func (Pause) command()             {}
func (Continue) command()          {}
func (ChangePace) command()        {}
func (SetPace) command()           {}
func (Travel) command()            {}
func (LookAt) command()            {}
func (SetBreakpoint) command()     {}
func (StepBy) command()            {}
func (KillBroker) command()        {}
func (StartBroker) command()       {}
func (ShutDownBroker) command()    {}
func (CreateTopic) command()       {}
func (AddPartitions) command()     {}
func (DeleteTopic) command()       {}
func (CancelDeletion) command()    {}
func (Reassign) command()          {}
func (ForceMove) command()         {}
func (RunElection) command()       {}
func (PreviewElection) command()   {}
func (Inspect) command()           {}
func (Explain) command()           {}
func (AskBrokers) command()        {}
func (RestartBroker) command()     {}
func (Rehearse) command()          {}
func (Sequence) command()          {}
func (ResetLab) command()          {}
func (RunUntil) command()          {}
func (InjectFault) command()       {}
func (ClearFault) command()        {}
func (ReleaseAnswers) command()    {}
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
