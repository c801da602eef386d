package ui

import (
	"cmp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// These oracles of TestAllViewsAgreeOnDeletion check that an observer, which sees only ZooKeeper, shows the
// same about a deletion as the lab's dashboard, which belongs to the controller.
//
// An observer can't see that a write was rejected, or that a broker has not responded to StopReplica.
// c.unseen records whether either has happened. If so, the observer is allowed to
//
//   - show the states of all partitions and replicas as unknown,
//   - show only the number of deleted replicas as unknown, which is called doubting the progress,
//   - name fewer blockers than the lab, or mark them as a guess, and
//   - be wrong about a replica in the ways that isExcusableReplicaState lists.

// compareDashboards checks that the observer's views of a topic differ from the lab's only as allowed.
func (c *deletionChecker) compareDashboards(inLab, observed deletionViews) {
	topic := inLab.topic
	missedSomething := !c.unseen.isEmpty()

	// Even without the states, the observer must know the queue, unless the request is gone from ZooKeeper.
	if missedSomething && !observed.knowsStates() {
		if observed.isQueued != inLab.isQueued && c.isMarkedForDeletion(topic) {
			c.reportDifference(topic, "is queued", observed.isQueued, inLab.isQueued)
		}
		return
	}

	c.compareProgress(inLab, observed)
	if !inLab.isQueued || !observed.knowsStates() {
		return
	}
	c.compareBlockers(topic, inLab.queue.BlockedBy, observed.queue.BlockedBy)
	if !c.rightlyDoubtsProgress(observed) {
		c.compareReplicas(topic)
	}
}

func (v deletionViews) knowsStates() bool { return v.queue.Census.Known }

func (v deletionViews) doubtsProgress() bool {
	return v.graphs.Known && !v.graphs.Knows(graph.OfReplicas(model.ReplicaDeletionSuccessful))
}

func (c *deletionChecker) rightlyDoubtsProgress(observed deletionViews) bool {
	return observed.doubtsProgress() && !c.unseen.isEmpty()
}

func (c *deletionChecker) reportDifference(topic, what string, observed, want any) {
	c.violationf("the lab and the observer differ on %s: %s: got %v, want %v", topic, what, observed, want)
}

// compareProgress compares the two deletion queues, and the partitions' states.
func (c *deletionChecker) compareProgress(inLab, observed deletionViews) {
	check := func(what string, got, want any) {
		if got != want {
			c.reportDifference(inLab.topic, what, got, want)
		}
	}

	check("is queued", observed.isQueued, inLab.isQueued)
	check("is started", observed.isStarted(), inLab.isStarted())
	check("knows the states", observed.knowsStates(), inLab.knowsStates())
	for _, state := range model.PartitionStates {
		box := graph.OfPartitions(state)
		check(state.String(), observed.countOnGraph(box), inLab.countOnGraph(box))
	}
	if !c.rightlyDoubtsProgress(observed) {
		check("doubts the progress", observed.doubtsProgress(), inLab.doubtsProgress())
	}

	switch {
	case c.hasUnansweredReplica(inLab.topic):
		// The observer may assume a retry that is in fact waiting for the response, so either is fine.
	case c.rightlyDoubtsProgress(observed):
		// To the observer, the deletion seems to wait for a response, which doesn't make it ineligible.
		check("is ineligible", observed.isIneligible(), false)
	default:
		check("is ineligible", observed.isIneligible(), inLab.isIneligible())
	}
}

// compareBlockers checks that the observer names what the deletion is waiting for. Nil stands for nothing.
func (c *deletionChecker) compareBlockers(topic string, inLab, observed *model.Blockers) {
	inLab = cmp.Or(inLab, &model.Blockers{})
	observed = cmp.Or(observed, &model.Blockers{})

	areEqual := slices.Equal(observed.Brokers, inLab.Brokers) && observed.Other == inLab.Other
	c.scoreBlockers(areEqual) // the test also limits how often they may differ

	isCautious := blockersAreSubset(observed, inLab) || blockersAreGuessed(observed)
	isExcused := isCautious && !c.unseen.isEmpty()
	if !areEqual && !isExcused {
		c.violationf("%s is waiting for %+v, but the observer names %+v", topic, *inLab, *observed)
	}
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
		if observed != actual && !c.isExcusableReplicaState(replica, actual, observed) {
			c.violationf("%v is %v, but the observer shows %v", replica, actual, observed)
		}
	}
}

// isExcusableReplicaState reports whether an observer can't tell a replica's actual state from the observed one.
func (c *deletionChecker) isExcusableReplicaState(replica model.Replica, actual, observed model.ReplicaState) bool {
	looksDeleted := observed == model.ReplicaDeletionSuccessful
	isBrokerDown := !c.lab.frame.View.IsLive(replica.Broker)

	switch {
	case c.unseen.unanswered[replica] && looksDeleted:
		// The replica's broker is silent, but the observer assumes that it has responded.
		return true
	case c.unseen.missingResponse && awaitsDeletionRetry(actual) && awaitsDeletionRetry(observed):
		// That response would have caused a retry, which moves replicas between these two states.
		return true
	case c.hasUnansweredReplica(replica.Topic) && actual == model.OnlineReplica && looksDeleted:
		// The retry would also have deleted the replica of a broker that has come back.
		return true
	case isBrokerDown && (actual == model.NewReplica || actual == model.OnlineReplica):
		// The replica was assigned to a broker that was down already, so the controller never took it
		// offline. In ZooKeeper, it looks like any other replica of a dead broker.
		return true
	}
	return false
}

func awaitsDeletionRetry(state model.ReplicaState) bool {
	return state == model.OfflineReplica || state == model.ReplicaDeletionIneligible
}
