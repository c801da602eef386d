package admin

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// The operator can pause kstate's own controller and "drop" its next step: the controller then starts a new
// epoch without taking that step (see PlanDrop). The new epoch resumes any topic deletions. Its simulation
// starts from the znodes, so this file adds what only the paused controller's in-memory state shows about
// those deletions. The simulation consults it for every plan, but only a drop has a paused controller.

// knowsLogsAreIntact reports whether p drops a step, and the paused controller hasn't told any broker to
// delete the topic's logs.
func (p *Plan) knowsLogsAreIntact(topic string) bool {
	if p.failover.kind != droppedStep {
		return false
	}
	canStillWithdraw := slices.Contains(p.failover.withdrawal.Deletions, topic)
	return canStillWithdraw || !hasTakenUpDeletion(p.failover.pausedFrame, topic)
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

// hasTakenUpDeletion reports whether the controller in frame f has the topic among those to be deleted.
func hasTakenUpDeletion(f *frame.Frame, topic string) bool { return f.View.IsQueued(topic) }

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

// deletesBeforeReassigning reports whether the controller's current and waiting events will start the
// topic's deletion before any reassignment that could block it.
func deletesBeforeReassigning(f *frame.Frame, topic string) bool {
	if current := f.Event; current != nil {
		if mayReassignTopic(current.Event, topic) {
			return false
		}
		// This event may have listed /admin/delete_topics too early, so it counts only if it has found the topic.
		if isTopicDeletionEvent(current.Event) && hasTakenUpDeletion(f, topic) {
			return true
		}
	}

	for _, waiting := range f.Queue {
		if mayReassignTopic(waiting.Event, topic) {
			return false
		}
		if isTopicDeletionEvent(waiting.Event) {
			return true // it will find the topic in /admin/delete_topics
		}
	}
	return false
}

func isTopicDeletionEvent(event model.Event) bool {
	_, ok := event.(*model.TopicDeletion)
	return ok
}

// mayReassignTopic reports whether the event may start a reassignment of one of the topic's partitions.
func mayReassignTopic(event model.Event, topic string) bool {
	switch event := event.(type) {
	case *model.ZkPartitionReassignment:
		return true // the event does not show which topics it reassigns
	case *model.ApiPartitionReassignment:
		isOfTopic := func(t model.ReassignmentTarget) bool { return t.Topic == topic }
		return slices.ContainsFunc(event.Request.Partitions, isOfTopic)
	}
	return false
}
