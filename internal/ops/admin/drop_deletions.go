package admin

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// Dropping the pending step of kstate's own controller starts a new epoch, which resumes any topic
// deletions (see PlanDrop). The simulation of that epoch starts from the znodes. This file adds what only
// the paused controller's in-memory state shows about those deletions.

// knowsLogsAreIntact reports whether p drops a step, and the paused controller hasn't told any broker to
// delete the topic's logs.
func (p *Plan) knowsLogsAreIntact(topic string) bool {
	if slices.Contains(p.failover.withdrawal.Deletions, topic) {
		return true // the drop withdraws the deletion
	}
	if p.failover.kind != droppedStep {
		return false
	}
	isQueuedForDeletion := p.failover.pausedFrame.View.IsQueued(topic)
	return !isQueuedForDeletion
}

// wouldDeleteWithoutDrop reports whether p drops a step, and the paused controller would delete the topic
// even if it simply continued. The topic must be marked for deletion. If in doubt, it reports false.
// Kafka: KafkaController.processTopicDeletion, TopicDeletionManager.onPartitionDeletion.
func (p *Plan) wouldDeleteWithoutDrop(topic string) bool {
	if p.failover.kind != droppedStep {
		return false
	}
	f := p.failover.pausedFrame
	return isDeletable(f.View, topic) && deletesBeforeReassigning(f, topic)
}

// isDeletable reports whether the controller knows a topic and nothing is blocking its deletion now.
func isDeletable(v *model.View, topic string) bool {
	if !v.KnowsTopic(topic) || v.TopicsIneligibleForDeletion.Has(topic) {
		return false
	}
	for n, partition := range v.Topic(topic).Partitions() {
		if partition.Reassigning || !allOnline(v, model.TP(topic, n), partition.Assignment.Replicas) {
			return false
		}
	}
	return true
}

// deletesBeforeReassigning reports whether the controller's current and queued events will start the
// topic's deletion before any reassignment that could block it.
func deletesBeforeReassigning(f *frame.Frame, topic string) bool {
	events := f.Queue
	if f.Event != nil {
		events = append([]model.QueuedEvent{*f.Event}, f.Queue...)
	}

	for _, queued := range events {
		switch event := queued.Event.(type) {
		case *model.ZkPartitionReassignment:
			return false // the frame does not show which topics it reassigns
		case *model.ApiPartitionReassignment:
			isOfTopic := func(t model.ReassignmentTarget) bool { return t.Topic == topic }
			if slices.ContainsFunc(event.Request.Partitions, isOfTopic) {
				return false
			}
		case *model.TopicDeletion:
			// A waiting event will find the topic in /admin/delete_topics. The current one may have
			// listed that znode too early, so it counts only if it has queued the topic for deletion.
			isCurrent := f.Event != nil && queued.Seq == f.Event.Seq
			if !isCurrent || f.View.IsQueued(topic) {
				return true
			}
		}
	}
	return false
}
