package ui

import (
	"slices"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/ui/internal/story"
)

// For TestAllViewsAgreeOnDeletion, this file replaces the controller of a deletionRig. It also checks the
// deletion queue on the controller's own dashboard, c.lab, while the new controller resumes the deletions.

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
	c.session.Do(model.Pause{})
	c.advance(time.Second)
	c.deleteControllerZnode(ops)

	for c.lab.frame.At != nil { // until the controller is idle
		for topic := range rigTopics {
			c.checkQueueDuringFailover(topic, oldEpoch)
		}
		c.session.Do(model.StepBy{Grain: phaseStepSize, Position: c.lab.frame.Position})
		c.advance(failoverStepInterval)
	}
	c.session.Do(model.Continue{})
}

// deleteControllerZnode starts a failover, after which it no longer matters what the observer has missed.
func (c *deletionChecker) deleteControllerZnode(ops []server.Op) {
	c.withLock(func() {
		c.unseen.forget()
		ops = append(ops, server.Delete(model.ControllerPath, server.AnyVersion))
		c.cluster.Store.Multi(c.cluster.brokerSession, ops)
	})
	c.advance(failoverStepInterval)
}

// checkQueueDuringFailover checks, while a new controller is paused, that the lab's deletion queue
// claims no more progress than this controller has made.
func (c *deletionChecker) checkQueueDuringFailover(topic string, oldEpoch int32) {
	f := c.lab.frame
	deletion, found := c.lab.following.Deletion(f, topic)
	if !found || !f.View.IsQueued(topic) {
		return
	}
	actual := f.View.Topic(topic)

	partitionsShownDone := deletion.Stage == story.DeletesReplicas || deletion.Stage == story.RemovesZnodes
	if partitionsShownDone && actual.PartitionCounts[model.NonExistentPartition] != actual.PartitionCount() {
		c.violationf("before %v, the partitions of %s are shown as done, but some still exist", f.At, topic)
	}

	// The new controller can't know how many replicas the old one has deleted.
	deleted, _ := deletion.Progress()
	claimsNoneDeleted := deleted == 0 && !deletion.Uncounted
	if claimsNoneDeleted && f.Controller.Epoch > oldEpoch {
		c.violationf("before %v, the queue claims that no replica of %s is deleted", f.At, topic)
	}

	remaining := actual.ReplicaCounts // an array, by state
	remaining[model.ReplicaDeletionSuccessful] = 0
	if deletion.Stage == story.RemovesZnodes && slices.Max(remaining[:]) > 0 {
		c.violationf("before %v, the replicas of %s are shown as done, but some remain", f.At, topic)
	}
}
