package ui

import (
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/ui/internal/story"
)

// For TestAllViewsAgreeOnDeletion, this file replaces the controller of a deletionChecker. It also checks
// the deletion queue on the controller's own dashboard, c.lab, while the new controller resumes the deletions.

// An observer gives up on a controller that stands still, so the steps of a failover must follow each other quickly.
const failoverStepInterval = 40 * time.Millisecond

// failOver replaces the controller, in one transaction with ops. Half of the time it does so step by step.
func (c *deletionChecker) failOver(ops ...server.Op) {
	if onceIn(c.random, 2) {
		c.stepThroughFailover(ops)
	} else {
		c.deleteControllerZnode(ops)
	}
}

// stepThroughFailover checks the deletion queue at each step of a failover.
func (c *deletionChecker) stepThroughFailover(ops []server.Op) {
	oldEpoch := c.lab.frame.Controller.Epoch
	c.session.Submit(command.WithoutReply(command.Pause{}))
	c.advance(time.Second)
	c.deleteControllerZnode(ops)

	for c.lab.frame.PendingStep != nil { // until the controller is idle
		for topic := range rigTopics {
			c.checkQueueDuringFailover(topic, oldEpoch)
		}
		c.session.Submit(command.WithoutReply(command.StepBy{Grain: phaseStepSize, Position: c.lab.frame.Position}))
		c.advance(failoverStepInterval)
	}
	c.session.Submit(command.WithoutReply(command.Continue{}))
}

// deleteControllerZnode starts a failover, by deleting /controller in one transaction with ops.
func (c *deletionChecker) deleteControllerZnode(ops []server.Op) {
	c.withLock(func() {
		// The new controller starts from what is in ZooKeeper, so the observer has no more excuses to differ.
		c.unseen.forget()

		ops = append(ops, server.Delete(znode.ControllerPath, server.AnyVersion))
		c.cluster.Store.Multi(c.cluster.brokerSession, ops) // the ZooKeeper session of the simulated brokers
	})
	c.advance(failoverStepInterval)
}

// checkQueueDuringFailover checks, while a new controller is paused, that the lab's deletion queue
// shows no stage as done too early, and no count that the controller can't know.
func (c *deletionChecker) checkQueueDuringFailover(topic string, oldEpoch int32) {
	f := c.lab.frame
	deletion, found := c.lab.index.Deletion(f, topic)
	if !found || !f.View.IsQueued(topic) {
		return
	}
	actual := f.View.Topic(topic)

	partitionsShownDone := deletion.Stage == story.DeletesReplicas || deletion.Stage == story.RemovesZnodes
	if partitionsShownDone && actual.PartitionCounts[model.NonExistentPartition] != actual.PartitionCount() {
		c.violationf("before %v, the partitions of %s are shown as done, but some still exist", f.PendingStep, topic)
	}

	replicasShownDone := deletion.Stage == story.RemovesZnodes
	if replicasShownDone && hasUndeletedReplicas(actual.ReplicaCounts[:]) {
		c.violationf("before %v, the replicas of %s are shown as done, but some remain", f.PendingStep, topic)
	}

	// The new controller can't know how many replicas the old one has deleted.
	isNewController := f.Controller.Epoch > oldEpoch
	if isNewController && claimsNoReplicaDeleted(&deletion) {
		c.violationf("before %v, the queue claims that no replica of %s is deleted", f.PendingStep, topic)
	}
}

// hasUndeletedReplicas reports whether any replica is in a state other than ReplicaDeletionSuccessful.
func hasUndeletedReplicas(countsByState []int) bool {
	for state, count := range countsByState {
		if count > 0 && model.ReplicaState(state) != model.ReplicaDeletionSuccessful {
			return true
		}
	}
	return false
}

// claimsNoReplicaDeleted reports whether a row of the queue gives the number of deleted replicas as zero.
func claimsNoReplicaDeleted(deletion *story.Deletion) bool {
	if deletion.Uncounted {
		return false // it gives no number
	}
	deleted, _ := deletion.Progress()
	return deleted == 0
}
