package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
)

// These oracles of TestAllViewsAgreeOnDeletion check that an observer, which sees only ZooKeeper, shows the
// same about a deletion as the lab's dashboard, which belongs to the controller. An observer can't see
// that a write was rejected or that a broker has not responded, so it is allowed more after either.

func (c *deletionChecker) observerMissedSomething() bool { return !c.unseen.isEmpty() }

// compareDashboards checks that the observer shows the same as the lab, except where it has missed something.
func (c *deletionChecker) compareDashboards(topic string, inLab, observed shownDeletion) {
	if c.observerAdmitsIgnorance(topic, inLab, observed) {
		return
	}

	// To an observer, a last write that fails looks like a missing response.
	hasReasonToDoubt := c.observerMissedSomething() && observed.isDoubted

	if inLab.isQueued && observed.isKnown { // otherwise the observer has only the znodes to go by
		c.compareBlockers(topic, inLab.blockers, observed.blockers)
		if !hasReasonToDoubt {
			c.compareReplicas(topic)
		}
	}

	want := inLab
	want.blockers = observed.blockers // compared above
	if hasReasonToDoubt {
		want.isDoubted = true
		want.isIneligible = false
	}
	if c.hasUnansweredReplica(topic) {
		// An observer can't name the silent broker, and assumes a retry that waits for its response.
		want.isIneligible = observed.isIneligible
	}
	if observed != want {
		c.violationf("the lab and the observer differ on %s:\n  got  %+v\n  want %+v", topic, observed, want)
	}
}

// observerAdmitsIgnorance reports whether the observer has missed something, and shows the states as
// unknown. While the topic is marked for deletion, it must still be right about the queue.
func (c *deletionChecker) observerAdmitsIgnorance(topic string, inLab, observed shownDeletion) bool {
	if !c.observerMissedSomething() || observed.isKnown {
		return false
	}
	return observed.isQueued == inLab.isQueued || !c.isMarkedForDeletion(topic)
}

// compareBlockers checks that the observer names the controller's blockers. If it has missed something,
// it may name fewer, or mark others as a guess.
func (c *deletionChecker) compareBlockers(topic string, inLab, observed *model.Blockers) {
	inLab = cmp.Or(inLab, &model.Blockers{})
	observed = cmp.Or(observed, &model.Blockers{})

	c.blockersCompared++
	if slices.Equal(observed.Brokers, inLab.Brokers) && observed.Other == inLab.Other {
		c.blockersEqual++
		return
	}

	isCautious := blockersAreSubset(observed, inLab) || blockersAreGuessed(observed)
	if c.observerMissedSomething() && isCautious {
		return
	}
	c.violationf("%s is waiting for %+v, but the observer names %+v", topic, *inLab, *observed)
}

func blockersAreSubset(some, all *model.Blockers) bool {
	if extra := model.Without(some.Brokers, all.Brokers); len(extra) > 0 {
		return false
	}
	return some.Other == "" || some.Other == all.Other
}

func blockersAreGuessed(blockers *model.Blockers) bool {
	return blockers.Doubted || strings.Contains(blockers.Other, "probably")
}

// compareReplicas checks the state that the observer has inferred for each replica of topic.
func (c *deletionChecker) compareReplicas(topic string) {
	for _, replica := range assignedReplicas(c.lab.frame.View, topic) {
		actual := c.lab.frame.View.ReplicaState(replica)
		observed := c.observer.frame.View.ReplicaState(replica)
		if observed != actual && !c.observerMayMistake(replica, actual, observed) {
			c.violationf("%v is %v, but the observer shows %v", replica, actual, observed)
		}
	}
}

// observerMayMistake reports whether an observer can't tell a replica's actual state from the observed one.
func (c *deletionChecker) observerMayMistake(replica model.Replica, actual, observed model.ReplicaState) bool {
	looksDeleted := observed == model.ReplicaDeletionSuccessful
	isOnline := actual == model.OnlineReplica

	// The observer assumes that a silent broker has responded, that this has caused a retry, and that the
	// retry has deleted the replica of a broker that has come back.
	assumesResponse := c.unseen.unanswered[replica] && looksDeleted
	assumesRetry := c.unseen.missingResponse && awaitsDeletionRetry(actual) && awaitsDeletionRetry(observed)
	assumesRetrySucceeded := c.hasUnansweredReplica(replica.Topic) && isOnline && looksDeleted

	isBrokerDown := !c.lab.frame.View.IsLive(replica.Broker)
	wasAssignedToDeadBroker := isBrokerDown && (isOnline || actual == model.NewReplica)

	return assumesResponse || assumesRetry || assumesRetrySucceeded || wasAssignedToDeadBroker
}

func awaitsDeletionRetry(state model.ReplicaState) bool {
	return state == model.OfflineReplica || state == model.ReplicaDeletionIneligible
}
