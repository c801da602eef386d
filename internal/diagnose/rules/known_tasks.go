package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file answers questions about tasks. A task is a piece of work that the znodes show to be pending for
// the controller, such as a topic deletion. Together, the tasks form the controller's backlog.

// taskOf returns the task that would resolve f, and the text to show instead of f's while that task is
// in progress. It returns zero values if f's rule has no PendingTask.
func (c *knownCluster) taskOf(f *finding.Finding) (id state.TaskID, inProgressText string) {
	rule := Of(f)
	if rule.PendingTask == nil {
		return state.TaskID{}, ""
	}
	return rule.PendingTask(c, f)
}

// topicTask returns the ID of the task of the given kind for f's topic.
func topicTask(kind state.TaskKind, f *finding.Finding) state.TaskID {
	return state.TaskID{Kind: kind, Topic: f.About().Topic}
}

// taskStatus returns the status of a task in the backlog.
func (c *knownCluster) taskStatus(id state.TaskID) state.TaskStatus {
	return c.znodes.Backlog().Status(id)
}

// tasksWithStatus returns the tasks in the backlog that have one of the given statuses.
func (c *knownCluster) tasksWithStatus(statuses ...state.TaskStatus) []state.Task {
	return c.znodes.Backlog().Tasks(statuses...)
}

// StuckControllerSample returns a topic that a simulation needs to reproduce a stuck controller, or nil if it
// needs none.
func (c *knownCluster) StuckControllerSample() []string {
	for _, task := range c.tasksWithStatus(state.Stuck, state.Neglected) {
		// A missed broker restart has no topic of its own, but shows in any that the broker leads.
		if task.Kind == state.HandleReturn {
			if led := c.znodes.LedBy(task.Broker); led != nil {
				return []string{led[0].Topic}
			}
		}
		if task.Topic != "" && !task.AwaitsBrokers {
			return []string{task.Topic}
		}
	}
	return nil
}

// whyOverdue describes the possible reasons that a task is overdue.
func (c *knownCluster) whyOverdue(task state.Task) string {
	if !task.AwaitsBrokers {
		return "the controller is doing other work, so it is either far behind or has missed this"
	}

	// Only a topic deletion waits for brokers. One that is cut off from the others may be holding it up.
	suspects := c.hostsInSyncWithNobody(task.Topic)
	if len(suspects) == 0 {
		return "it has started and is waiting either for a broker to delete its replicas or for the controller"
	}
	return text.Pluralf(len(suspects),
		"it has started and is waiting either for a broker to delete its replicas (%s is not in sync with any other broker) or for the controller",
		"it has started and is waiting either for a broker to delete its replicas (%s are not in sync with any other broker) or for the controller",
		model.NameBrokers(suspects))
}

// hostsInSyncWithNobody returns the brokers with a replica of the topic that share no ISR with another
// broker, and that lag on some partition for no known reason.
func (c *knownCluster) hostsInSyncWithNobody(topic string) (ids []int32) {
	replication := c.replication()
	for _, id := range c.topicHosts(topic) {
		if !replication.sharesISR[id] && replication.unexplainedLags[id] > 0 {
			ids = append(ids, id)
		}
	}
	return ids
}
