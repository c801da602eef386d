package state

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// TaskKind is a step that the controller has to take.
type TaskKind uint8

// The kinds of tasks.
const (
	DeleteTopic    TaskKind = iota + 1
	CreateTopic             // give the new partitions of a topic their states
	FinishMove              // of a topic's partitions whose new replicas are in sync
	ElectLeader             // of a topic's partitions whose in-sync replica has come back
	ReplaceBroker           // that is down, as a leader
	HandleMoves             // the request in /admin
	HandleElection          // the same
	ReadISRChanges
	ReadLogDirEvents
)

// TaskID names a task. It has a topic, a broker, or neither.
type TaskID struct {
	Kind   TaskKind
	Topic  string
	Broker int32
}

// String continues "the controller has not".
func (id TaskID) String() string {
	switch topic := model.Printable(id.Topic); id.Kind {
	case DeleteTopic:
		return "deleted " + topic
	case CreateTopic:
		return "brought all partitions of " + topic + " online"
	case FinishMove:
		return "finished a reassignment of " + topic
	case ElectLeader:
		return "elected the leaders of " + topic
	case ReplaceBroker:
		return fmt.Sprintf("replaced broker %d, which is down, as a leader", id.Broker)
	case HandleMoves:
		return "handled the request for a reassignment"
	case HandleElection:
		return "run the requested preferred election"
	}
	return "read " + id.Path()
}

// Path is the znode that shows the task.
func (id TaskID) Path() string {
	switch id.Kind {
	case DeleteTopic:
		return model.DeleteTopicPath(id.Topic)
	case ReplaceBroker:
		return model.BrokerIDPath(id.Broker)
	case HandleMoves:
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

// TaskStatus is the judgement of pending work.
type TaskStatus uint8

// The judgements.
const (
	// NotPending is work whose next step is not the controller's: there is none, or something blocks it. The rules
	// name what that is.
	NotPending TaskStatus = iota
	AgeUnknown
	InProgress // it is young, or the controller is busy
	Stuck
)

// Task is work whose next step is the controller's, and that nothing is known to block.
type Task struct {
	TaskID
	Status TaskStatus
	Idle   time.Duration // for which it has waited while the controller advanced nothing; 0 if not known
	// AwaitsBrokers tells that the controller has begun, and may be waiting for their answers.
	AwaitsBrokers bool

	ready int64 // since when it can be done, by ZooKeeper's clock; 0 if not known
	// momentary tells that the same znodes are damage, and not the controller's fault, if they last.
	momentary bool
}

// Backlog is the one judgement of pending work. It never changes.
type Backlog struct {
	tasks []Task
	index map[TaskID]int

	wrote      int64         // the controller's last write, by ZooKeeper's clock
	elected    int64         // the same for its election
	takeover   time.Duration // that a new controller gets in addition
	leaderless bool          // brokers are up, and none is the controller
}

// Backlog is that of the snapshot, or of the last Tick.
func (s *Cluster) Backlog() *Backlog { return new(s.backlog) }

// Status judges a task.
func (b *Backlog) Status(id TaskID) TaskStatus {
	if i, found := b.index[id]; found {
		return b.tasks[i].Status
	}
	return NotPending
}

// Tasks lists those with one of these judgements.
func (b *Backlog) Tasks(status ...TaskStatus) (list []Task) {
	for _, task := range b.tasks {
		if slices.Contains(status, task.Status) {
			list = append(list, task)
		}
	}
	return list
}

// Agrees tells whether another backlog has the same tasks and judgements.
func (b *Backlog) Agrees(other *Backlog) bool {
	return slices.EqualFunc(b.tasks, other.tasks, func(x, y Task) bool { return x.TaskID == y.TaskID && x.Status == y.Status })
}

// NeedsSecondLook tells whether a few seconds more would tell work from damage.
func (b *Backlog) NeedsSecondLook() bool {
	return b.leaderless || slices.ContainsFunc(b.tasks, func(t Task) bool {
		return t.Status == AgeUnknown || t.Status == InProgress && t.momentary
	})
}

func (b *Backlog) advancedSince(first *Backlog) bool {
	return b.wrote > first.wrote || slices.ContainsFunc(first.tasks, func(was Task) bool {
		i, still := b.index[was.TaskID]
		return !was.momentary && (!still || b.tasks[i].ready != was.ready)
	})
}

func (b Backlog) judged(t *Timing) Backlog {
	b.tasks = slices.Clone(b.tasks)
	for i := range b.tasks {
		task := &b.tasks[i]
		task.Status, task.Idle = b.judge(task, t)
	}
	return b
}

func (b *Backlog) judge(task *Task, t *Timing) (TaskStatus, time.Duration) {
	ready := t.local(task.ready)
	if task.Kind == ReplaceBroker { // a broker that goes leaves no time
		ready = t.Departed[task.Broker]
	}
	age, ageKnown := t.since(ready)
	idle, idleKnown := t.since(max(ready, t.local(b.wrote), t.Advanced))
	term, _ := t.since(t.local(b.elected))
	switch {
	case t.Supervised, task.momentary && (!ageKnown || age >= t.SecondLook):
		return NotPending, 0
	case task.momentary, t.Advanced != 0 && t.Advanced == t.Now:
		return InProgress, 0
	case !ageKnown || !idleKnown:
		return AgeUnknown, 0
	case idle < t.StuckAfter, term < t.StuckAfter+b.takeover:
		return InProgress, idle
	case !t.Watched:
		return AgeUnknown, idle
	}
	return Stuck, idle
}

// Undone says what the controller has not done, in words that can follow "it".
func Undone(tasks []Task) string { return "has not " + model.FirstOf(tasks, 2, " or ") }
