package ui

import (
	"kstate/model"
)

// This oracle of TestAllViewsAgreeOnDeletion checks the replica states that an observer infers from ZooKeeper
// against those on the lab's dashboard, which belongs to the controller. An observer can't see that a broker
// has not responded to StopReplica, so c.unseen records which replicas that has left unanswered.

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
