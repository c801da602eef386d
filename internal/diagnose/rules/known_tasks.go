package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file answers questions about tasks. A task is a piece of work that the znodes show to be pending for
// the controller, such as a topic deletion.

// taskOf returns the pending controller task that f is about, as given by Rule.PendingTask. It returns zero
// values if f's rule has no Task.
func (c *knownCluster) taskOf(f *finding.Finding) (id state.TaskID, inProgress string) {
	if task := Of(f).PendingTask; task != nil {
		return task(c, f)
	}
	return state.TaskID{}, ""
}

// statusOf returns the status of a task in the backlog, which is the controller's pending work
// according to ZooKeeper.
func (c *knownCluster) statusOf(id state.TaskID) state.TaskStatus {
	return c.znodes.Backlog().Status(id)
}

// tasks returns the tasks in the backlog that have one of the given statuses.
func (c *knownCluster) tasks(status ...state.TaskStatus) []state.Task {
	return c.znodes.Backlog().Tasks(status...)
}

// whyOverdue describes the possible reasons that a task is overdue.
func (c *knownCluster) whyOverdue(task state.Task) string {
	if !task.AwaitsBrokers {
		return "the controller is doing other work, so it is either far behind or has missed this"
	}

	// The task is a deletion. A host that is in sync with no other broker may be the one it waits for.
	replication := c.replication()
	suspects := slices.DeleteFunc(c.topicHosts(task.Topic), func(id int32) bool {
		return replication.synced[id] || replication.behind[id] == 0
	})
	remark := ""
	if len(suspects) > 0 {
		remark = fmt.Sprintf(" (%s %s not in sync with any other broker)", model.NameBrokers(suspects), isOrAre(len(suspects)))
	}
	return "it has started and is waiting either for a broker to delete its replicas" + remark +
		" or for the controller"
}
