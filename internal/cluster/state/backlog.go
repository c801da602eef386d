package state

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// A controller can stop working while it still holds /controller, and ZooKeeper doesn't record that.
// kstate detects it from the work that is left waiting, such as a deletion request or a dead leader.
// Cluster.listBacklog finds those tasks in the znodes. Backlog.withStatuses then gives each one a status,
// based on how long it has waited and whether the controller has done anything else meanwhile.

// A TaskKind is a type of work that the controller has to do.
type TaskKind uint8

// The kinds of tasks.
const (
	DeleteTopic      TaskKind = iota + 1 // delete a topic that is marked for deletion
	CreateTopic                          // create the state znodes of a topic's new partitions
	FinishMove                           // finish a topic's reassignments whose new replicas are in sync
	ElectLeader                          // elect a live in-sync replica for a topic's leaderless partitions
	ReplaceBroker                        // move leadership off a broker that is down
	HandleReturn                         // move leadership off a broker that has reregistered
	HandleMoves                          // start the reassignments in /admin/reassign_partitions
	DropMoves                            // remove a topic's entries there that name partitions that are gone
	HandleElection                       // run the election in /admin/preferred_replica_election
	ReadISRChanges                       // process the ISR change notifications
	ReadLogDirEvents                     // process the log directory failure notifications
)

// A TaskID identifies a task by its kind and, for some kinds, a topic or a broker.
type TaskID struct {
	Kind   TaskKind
	Topic  string
	Broker int32
}

// String describes the task as a phrase that can follow "the controller has not".
func (id TaskID) String() string {
	topic := model.Printable(id.Topic)
	switch id.Kind {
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

const (
	// NotPending means that the next step is not the controller's. Either there is no such work, or
	// it is blocked, whatever its age, by a problem that a diagnostic rule reports.
	NotPending TaskStatus = iota
	// AgeUnknown means that kstate lacks the timestamps, or hasn't watched long enough, to judge.
	AgeUnknown
	// InProgress means that the task is recent, or is waiting its turn while other work advances.
	InProgress
	// Neglected means that a broker has died or returned, and the controller has done nothing for
	// longer than it needs to react.
	Neglected
	// Blocked means that a deletion has stalled, and the responses show which brokers it waits for.
	Blocked
	// LeftOver means that an old request concerns something that is gone. Kafka will not act on it.
	LeftOver
	// Overdue means that the task has waited too long, but the evidence fits more than one cause.
	Overdue
	// Stuck means that the next step is certainly the controller's, and the controller has stopped.
	Stuck
)

// A Task is a piece of the controller's pending work. Either the controller has yet to do it, or
// the controller is waiting for brokers to respond.
type Task struct {
	TaskID
	Status TaskStatus

	// Waited is how long this task has made no progress. Idle is how long it has waited while the
	// controller made no progress on anything. Both are 0 if unknown.
	Waited time.Duration
	Idle   time.Duration

	// AwaitsBrokers is set if the controller has begun the task and may be waiting for responses.
	AwaitsBrokers bool
	// Undeleted lists the brokers that still report logs of a topic whose deletion has begun.
	Undeleted []int32

	// These times are Unix milliseconds by ZooKeeper's clock, or 0 if unknown.
	readyAt    int64 // when the task became possible
	advancedAt int64 // when the controller last wrote a znode for it

	// These fields apply to deletions.
	znodesLeft    int  // partition znodes yet to be removed; removals leave no timestamp to measure progress by
	partlyDeleted bool // a broker has reported that it no longer has any log of the topic
	stranded      bool // see Cluster.IsStranded

	// obsolete is set if the topic or partition that the request names is gone.
	obsolete bool
	// momentary is set if the znodes are normal only for a moment. If they stay as they are, they
	// show damage that is not the controller's fault.
	momentary bool
	// inherited is set if the task's partitions are older than the current controller's election.
	inherited bool
	// mayBeRecreated is set if the controller may be ignoring a new topic for good, because it still
	// remembers an earlier topic with the same name.
	mayBeRecreated bool
}

// A Backlog is an immutable list of the controller's pending tasks. All decisions about a task's
// status are made by this type.
type Backlog struct {
	tasks []Task
	index map[TaskID]int // positions in tasks; see wasListed

	// These times are Unix milliseconds by ZooKeeper's clock.
	lastWriteAt   int64 // the controller's last write
	electedAt     int64 // the controller's election
	roleWrittenAt int64 // the last write to /controller

	// Other evidence that listBacklog found in the znodes.
	takeoverAllowance time.Duration // extra time that a new controller gets because of the cluster's size
	lacksController   bool          // brokers are up, but there is no controller
	piledUp           bool          // more work is waiting than a working controller would leave
	deadFollower      bool          // a dead broker is still in the ISR of a partition that has a leader
	live              []int32       // the live brokers
	suspectedEdit     RoleEdit      // the result of Cluster.detectRoleEdit

	// The conclusions that withStatuses draws.
	confirmedEdit RoleEdit // see ControllerEdited
	patience      Patience // see Patience
	stopped       bool     // see ControllerStopped
	doubtfulTask  TaskID   // see ControllerInDoubt
}

// wasListed reports whether listBacklog looked for tasks at all. It doesn't when no controller can
// be expected to work on them.
func (b *Backlog) wasListed() bool { return b.index != nil }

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
func (b *Backlog) ControllerInDoubt() (id TaskID, found bool) {
	return b.doubtfulTask, b.doubtfulTask.Kind != 0
}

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
	return slices.EqualFunc(b.tasks, other.tasks, func(x, y Task) bool {
		return x.TaskID == y.TaskID && x.Status == y.Status
	})
}

// NeedsRecheck reports whether rereading the znodes after a few seconds would help to distinguish
// work in progress from a real problem.
func (b *Backlog) NeedsRecheck() bool {
	if b.lacksController || b.suspectedEdit != RoleUnedited || b.HasNewSuspicion() {
		return true
	}
	return slices.ContainsFunc(b.tasks, func(t Task) bool {
		return t.Status == AgeUnknown || (t.Status == InProgress && t.momentary)
	})
}

// HasNewSuspicion reports whether a suspicious event is still too recent to judge. The event is either a
// broker restart that the controller may have missed or a possible manual edit of /controller.
func (b *Backlog) HasNewSuspicion() bool {
	hasRecentEdit := b.suspectedEdit != b.confirmedEdit
	return hasRecentEdit || b.hasTask(HandleReturn, InProgress)
}

// Undone describes the tasks that the controller has not done, as a phrase beginning with "has not".
func Undone(tasks []Task) string {
	const maxShown = 2
	return "has not " + model.FirstOf(tasks, maxShown, " or ")
}
