package ui

import (
	"maps"
	"slices"

	"kstate/model"
)

// An observer infers what the controller does from the changes in ZooKeeper. It therefore can't see that
// a write was rejected, or that a broker has not responded (see docs/fidelity.md). TestAllViewsAgreeOnDeletion
// keeps track of both here, so that deletion_observer_test.go can allow for them.

// unseenByObserver is what has happened since the last failover without leaving a trace in ZooKeeper.
type unseenByObserver struct {
	rejectedWrite   bool                   // a write was rejected, so the controller gave up its event
	missingResponse bool                   // a broker has failed to respond to StopReplica, now or earlier
	unanswered      map[model.Replica]bool // the replicas that this has affected, in deletions that are still queued
}

func (u *unseenByObserver) isEmpty() bool { return !u.rejectedWrite && !u.missingResponse }

// forget is for a failover, after which the new controller starts again from what is in ZooKeeper.
func (u *unseenByObserver) forget() {
	u.rejectedWrite = false
	u.missingResponse = false
	clear(u.unanswered)
}

// noteMissingResponses updates u from the state of a controller that has settled. If a replica is still in
// ReplicaDeletionStarted by then, its broker is not responding.
func (u *unseenByObserver) noteMissingResponses(controller *model.View) {
	maps.DeleteFunc(u.unanswered, func(r model.Replica, _ bool) bool { return !controller.IsQueued(r.Topic) })

	for topic := range rigTopics {
		for _, replica := range assignedReplicas(controller, topic) {
			if controller.ReplicaState(replica) == model.ReplicaDeletionStarted {
				u.unanswered[replica] = true
				u.missingResponse = true
			}
		}
	}
}

// hasUnansweredReplica reports whether a broker has failed to respond during the deletion of topic.
func (c *deletionChecker) hasUnansweredReplica(topic string) bool {
	replicas := assignedReplicas(c.lab.frame.View, topic)
	return slices.ContainsFunc(replicas, func(r model.Replica) bool { return c.unseen.unanswered[r] })
}

func assignedReplicas(view *model.View, topic string) []model.Replica {
	var replicas []model.Replica
	for n, p := range view.Topic(topic).Partitions() {
		for _, broker := range p.Assignment.Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: model.TP(topic, n), Broker: broker})
		}
	}
	return replicas
}
