package state

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// A TaskKind is a type of work that the controller has to do.
type TaskKind uint8

// The kinds of tasks.
const (
	DeleteTopic    TaskKind = iota + 1
	CreateTopic             // give the new partitions of a topic their states
	FinishMove              // of a topic's partitions whose new replicas are in sync
	ElectLeader             // of a topic's partitions that have no leader, but a live in-sync replica
	ReplaceBroker           // that is down, as a leader
	HandleReturn            // of a broker that has registered again, and still leads
	HandleMoves             // the request in /admin
	DropMoves               // of a topic, from that request, because they name partitions that are gone
	HandleElection          // the same
	ReadISRChanges
	ReadLogDirEvents
)

// A TaskID identifies a task by its kind and, for some kinds, a topic or a broker.
type TaskID struct {
	Kind   TaskKind
	Topic  string
	Broker int32
}

// String describes the task as a phrase that can follow "the controller has not".
func (id TaskID) String() string {
	switch topic := model.Printable(id.Topic); id.Kind {
	case DeleteTopic:
		return "deleted " + topic
	case CreateTopic:
		return "brought all partitions of " + topic + " online"
	case FinishMove:
		return "finished a reassignment of " + topic
	case ElectLeader:
		return "elected leaders for " + topic
	case ReplaceBroker:
		return fmt.Sprintf("moved leadership off dead broker %d", id.Broker)
	case HandleReturn:
		return fmt.Sprintf("handled the return of broker %d", id.Broker)
	case HandleMoves:
		return "handled the reassignment request"
	case DropMoves:
		return "removed the obsolete request to reassign " + topic
	case HandleElection:
		return "run the requested preferred election"
	}
	return "read " + id.Path()
}

// Path returns the path of the znode that the task concerns.
func (id TaskID) Path() string {
	switch id.Kind {
	case DeleteTopic:
		return model.DeleteTopicPath(id.Topic)
	case ReplaceBroker, HandleReturn:
		return model.BrokerIDPath(id.Broker)
	case HandleMoves, DropMoves:
		return model.ReassignPartitionsPath
	case HandleElection:
		return model.PreferredReplicaElectionPath
	case ReadISRChanges:
		return model.IsrChangeNotificationPath
	case ReadLogDirEvents:
		return model.LogDirEventNotificationPath
	}
	return model.TopicPath(id.Topic)
}

// A TaskStatus classifies a task, for example as in progress, blocked or stuck.
type TaskStatus uint8

// The judgements.
const (
	// NotPending is work whose next step is not the controller's: there is none, or something that the rules name
	// blocks it at any age.
	NotPending TaskStatus = iota
	AgeUnknown
	InProgress // it is young, its queue advances, or it waits its turn behind other work
	Neglected  // a broker has died or returned, and the controller has done nothing for longer than it needs to react
	Blocked    // a deletion has stood still, and the brokers have shown for which of them it waits
	LeftOver   // an old request for something that is gone; Kafka will not act on it
	Overdue    // it has waited too long, and the evidence fits more than one cause
	Stuck      // its next step is certainly the controller's, which has stopped
)

// A Task is a piece of the controller's pending work. Either the controller has yet to do it, or
// the controller is waiting for brokers to respond.
type Task struct {
	TaskID
	Status TaskStatus
	Waited time.Duration // for which the task itself has stood still; 0 if not known
	Idle   time.Duration // for which it has waited while the controller advanced nothing; 0 if not known
	// AwaitsBrokers tells that the controller has begun, and may be waiting for their answers.
	AwaitsBrokers bool
	// Undeleted are the brokers that have said that they still have logs of a topic whose deletion has begun.
	Undeleted []int32

	// Times by ZooKeeper's clock; 0 if not known.
	ready    int64 // since when it can be done
	advanced int64 // the controller's last write for it

	znodesLeft     int  // that a deletion has yet to remove; a znode that goes leaves no time
	partlyDeleted  bool // a broker has said that it has no log of the topic any more
	obsolete       bool // what it asks for is gone
	stranded       bool // see Cluster.IsStranded
	momentary      bool // the same znodes are damage, and not the controller's fault, if they last
	inherited      bool // its partitions are older than the controller's term
	mayBeRecreated bool // the controller may ignore it for good, as a topic that it still remembers
}

// A Backlog is an immutable list of the controller's pending tasks. All decisions about a task's
// status are made by this type.
type Backlog struct {
	tasks []Task
	index map[TaskID]int

	wrote         int64         // the controller's last write, by ZooKeeper's clock
	elected       int64         // the same for its election
	takeover      time.Duration // that a new controller gets in addition
	leaderless    bool          // brokers are up, and none is the controller
	piledUp       bool          // more waits than a working controller is ever caught with
	deadFollower  bool          // a dead broker is still in the ISR of a partition that has a leader
	live          []int32       // the registered brokers
	suspectedEdit RoleEdit      // see Cluster.detectRoleEdit
	roleWrittenAt int64         // the last write to /controller, by ZooKeeper's clock

	confirmedEdit RoleEdit // see ControllerEdited
	patience      Patience // see Patience
	stopped       bool     // see ControllerStopped
	doubt         TaskID   // see ControllerInDoubt
}

// Backlog returns the controller's pending work as of the snapshot or the last Tick.
func (s *Cluster) Backlog() *Backlog { return new(s.backlog) }

// Task returns the task with the given ID. If there is none, the result has the status NotPending.
func (b *Backlog) Task(id TaskID) Task {
	if i, found := b.index[id]; found {
		return b.tasks[i]
	}
	return Task{TaskID: id}
}

// Status returns the status of the task with the given ID.
func (b *Backlog) Status(id TaskID) TaskStatus { return b.Task(id).Status }

// Tasks returns the tasks that have any of the given statuses.
func (b *Backlog) Tasks(status ...TaskStatus) (list []Task) {
	for _, task := range b.tasks {
		if slices.Contains(status, task.Status) {
			list = append(list, task)
		}
	}
	return list
}

// ControllerStopped reports whether the controller has stopped working, which is the case if any
// task is Stuck. Without timestamps, a task's age is unknown. The controller then counts as stopped
// if an abnormal amount of work has piled up.
func (b *Backlog) ControllerStopped() bool { return b.stopped }

// ControllerEdited returns a verdict on whether someone other than the controller wrote
// /controller. It ignores a write that is less than Timeouts.RecheckAfter old.
func (b *Backlog) ControllerEdited() RoleEdit { return b.confirmedEdit }

// ControllerInDoubt returns a task that suggests, but doesn't prove, that the controller has
// stopped working. It returns false if the controller has shown signs of working or no timestamps
// are available.
func (b *Backlog) ControllerInDoubt() (id TaskID, found bool) { return b.doubt, b.doubt.Kind != 0 }

// Idle returns how long the controller has had pending work without making any progress. Tasks that
// are waiting for brokers don't count.
func (b *Backlog) Idle() (idle time.Duration) {
	for i := range b.tasks {
		if task := &b.tasks[i]; !task.AwaitsBrokers && !task.obsolete {
			idle = max(idle, task.Idle)
		}
	}
	return idle
}

// Agrees reports whether b and other have the same tasks and statuses and reach the same conclusions.
func (b *Backlog) Agrees(other *Backlog) bool {
	if b.confirmedEdit != other.confirmedEdit || b.patience != other.patience {
		return false
	}
	return slices.EqualFunc(b.tasks, other.tasks, func(x, y Task) bool { return x.TaskID == y.TaskID && x.Status == y.Status })
}

// NeedsRecheck reports whether rereading the znodes after a few seconds would help to distinguish
// work in progress from a real problem.
func (b *Backlog) NeedsRecheck() bool {
	if b.leaderless || b.suspectedEdit != RoleUnedited || b.HasNewSuspicion() {
		return true
	}
	return slices.ContainsFunc(b.tasks, func(t Task) bool {
		return t.Status == AgeUnknown || (t.Status == InProgress && t.momentary)
	})
}

// HasNewSuspicion reports whether a suspicious event is still too recent to judge. The event is either a
// broker restart that the controller may have missed or a possible manual edit of /controller.
func (b *Backlog) HasNewSuspicion() bool {
	isYoungReturn := func(t Task) bool { return t.Kind == HandleReturn && t.Status == InProgress }
	return b.suspectedEdit != b.confirmedEdit || slices.ContainsFunc(b.tasks, isYoungReturn)
}

// Undone describes the tasks that the controller has not done, as a phrase beginning with "has not".
func Undone(tasks []Task) string { return "has not " + model.FirstOf(tasks, 2, " or ") }
