package state

import (
	"fmt"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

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

	// ShrinkISRs removes dead followers from the ISRs. It is never listed as a Task, because old releases
	// leave that to the leaders.
	ShrinkISRs
)

// A TaskID identifies a task by its kind and, for some kinds, a topic or a broker.
type TaskID struct {
	Kind   TaskKind
	Topic  string
	Broker int32
}

// String describes the task as a phrase that can follow "the controller has not".
func (id TaskID) String() string {
	topic := text.Printable(id.Topic)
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
		return fmt.Sprintf("moved leadership off unregistered broker %d", id.Broker)
	case ShrinkISRs:
		return "removed an unregistered broker from the ISRs"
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
		return znode.DeleteTopicPath(id.Topic)
	case ReplaceBroker, HandleReturn:
		return znode.BrokerIDPath(id.Broker)
	case HandleMoves, DropMoves:
		return znode.ReassignPartitionsPath
	case HandleElection:
		return znode.PreferredReplicaElectionPath
	case ReadISRChanges:
		return znode.IsrChangeNotificationPath
	case ReadLogDirEvents:
		return znode.LogDirEventNotificationPath
	}
	return znode.TopicPath(id.Topic)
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
	// Unexplained means that partitions lack a leader although an in-sync replica is up, and the controller
	// is not being given time. It may have stopped, or the replica may have lost its log.
	Unexplained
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
	// Leaderless lists the partitions of an ElectLeader task.
	Leaderless []model.TopicPartition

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

// Undone describes the tasks that the controller has not done, as a phrase beginning with "has not".
func Undone(tasks []Task) string {
	const maxShown = 2
	return "has not " + text.FirstOf(tasks, maxShown, " or ")
}
