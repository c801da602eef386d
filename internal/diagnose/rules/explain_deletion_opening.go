package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file writes the opening, or first sentence, of "kstate why topic" for a topic that is being deleted.
// An opening about a stuck deletion quotes the cause itself. Any other is followed by the first cause, if there
// is one, and joinedToCauseBy chooses the words between the two:
//
//	Deletion of orders is stuck: broker 2 is down and still hosts 3 replicas
//	Deletion of orders is in progress, and nothing in ZooKeeper is blocking it

// deletionOpening returns the opening for a topic that is being deleted. e.Causes and e.State must be set.
func (e *explanationBuilder) deletionOpening(name string) opening {
	if i := slices.IndexFunc(e.Causes, causeIsBlocking); i >= 0 {
		return e.blockedDeletionOpening(name, e.Causes[i].Text)
	}
	if slowBrokers := e.znodes.DeletionWaitsFor(name); len(slowBrokers) > 0 {
		return unhealthyOpening("Deletion of %s may be stuck: %s", name, e.slowBrokerCause(slowBrokers[0]).Text)
	}

	switch {
	case e.State == deletionRunning:
		return e.runningDeletionOpening(name).joinedToCauseBy(also)
	case e.view.TopicsWithDeletionStarted.Has(name):
		return healthyOpening("Deletion of %s has started", name).joinedToCauseBy(also)
	case e.knows(state.ControllerMemory):
		return healthyOpening("Deletion of %s is queued", name).joinedToCauseBy(also)
	}
	return e.deletionOpeningByAge(name)
}

// blockedDeletionOpening returns the opening for a deletion that is blocked for the given reason.
func (e *explanationBuilder) blockedDeletionOpening(name, reason string) opening {
	controllerHasEvents := e.queuedEvents > 0
	switch {
	case e.State == deletionRefused:
		return unhealthyOpening("%s will not be deleted: %s", name, reason)
	case controllerHasEvents:
		// The controller is still at work, perhaps one step at a time, so the deletion hasn't come to a halt.
		return unhealthyOpening("Deletion of %s can't finish yet: %s", name, reason)
	}
	return unhealthyOpening("Deletion of %s is stuck: %s", name, reason)
}

// runningDeletionOpening returns the opening for a deletion whose replicas are being deleted.
func (e *explanationBuilder) runningDeletionOpening(name string) opening {
	unanswered := e.facts.Blockers[name].yetToRespond
	if len(unanswered) == 0 {
		return healthyOpening("Deletion of %s is running: some brokers have not responded yet", name)
	}

	brokers := model.NameFirstBrokers(unanswered, maxItemsShown)
	return healthyOpening("Deletion of %s is running: the controller is waiting for %s to respond", name, brokers)
}

// deletionOpeningByAge returns the opening for a deletion that nothing in ZooKeeper is blocking. The only
// thing left to go by is how long the deletion has been waiting.
func (e *explanationBuilder) deletionOpeningByAge(name string) opening {
	task := e.deletionTask(name)
	switch task.Status {
	case state.Overdue:
		return unhealthyOpening("Deletion of %s is overdue: %s", name, e.whyOverdue(task))
	case state.InProgress:
		inProgress := healthyOpening("Deletion of %s is in progress", name)
		if e.deletionIsOnlyFinding() {
			return inProgress.joinedToCauseBy(and) // ", and nothing in ZooKeeper is blocking it"
		}
		return inProgress.joinedToCauseBy(also)
	case state.AgeUnknown:
		return healthyOpening("Deletion of %s has been requested, and nothing in ZooKeeper is blocking it", name).
			joinedToCauseBy(however)
	}
	return healthyOpening("Deletion of %s has been requested, and nothing in ZooKeeper is blocking it. "+
		"If it takes more than a few seconds, see kstate why controller", name).joinedToCauseBy(also)
}

// deletionIsOnlyFinding reports whether there is nothing to tell about a topic that is being deleted, except for
// the one finding that reports the deletion itself.
func (e *explanationBuilder) deletionIsOnlyFinding() bool {
	return len(e.Causes) == 0 && len(e.Problems) == 1
}
