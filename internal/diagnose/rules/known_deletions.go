package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// confirmedInQueue returns the set of replicas that brokers have confirmed deleting, in responses
// that the controller hasn't processed yet.
func confirmedInQueue(f *model.Frame) map[model.Replica]bool {
	events := f.Queue
	if f.Event != nil {
		events = append([]model.QueuedEvent{*f.Event}, events...)
	}
	confirmed := map[model.Replica]bool{}
	for _, queued := range events {
		switch event := queued.Event.(type) {
		case *model.BrokerChange: // it fails the deletion on dead brokers, whose later responses do not count
			return confirmed
		case *model.TopicDeletionStopReplicaResponseReceived:
			for _, p := range event.Partitions {
				replica := model.Replica{TopicPartition: p.TopicPartition, Broker: event.Broker}
				confirmed[replica] = event.Error == model.ErrNone && p.Error == model.ErrNone
			}
		}
	}
	return confirmed
}

// findHalfDeleted returns the topics that are, or may be, partly deleted. It refines the result of
// state.Cluster.HalfDeleted in two ways. It removes uncertain cases if something else explains why the topic
// has no leaders. It also adds fully offline topics that the controller still has queued for deletion.
func (c *knownCluster) findHalfDeleted() map[string]state.Verdict {
	if c.pasted() || c.view.OfflinePartitionCount == 0 {
		return nil
	}
	found := c.znodes.HalfDeleted()
	maps.DeleteFunc(found, func(topic string, verdict state.Verdict) bool {
		return verdict != state.Yes && c.cannotElect(model.TP(topic, 0))
	})
	for _, topic := range c.queuedWithoutRequest() { // the brokers' answers may be missing, or older than the removal
		if t := c.view.Topic(topic); found[topic] != state.Yes && t.PartitionCounts[model.OfflinePartition] == t.PartitionCount() {
			found[topic] = state.Undecided
		}
	}
	return found
}

// suspectsDeletion returns the topic's entry in halfDeleted, for use in findings. It withholds the entry while the
// controller may still elect the topic's leaders, unless kstate has seen the deletion. Warnings on plans don't wait.
func (c *knownCluster) suspectsDeletion(topic string) (verdict state.Verdict, listed bool) {
	verdict, listed = c.halfDeleted()[topic]
	if listed && c.znodes.Backlog().AwaitsElection(topic) && !slices.Contains(c.queuedWithoutRequest(), topic) {
		return state.No, false
	}
	return verdict, listed
}

// queuedWithoutRequest returns the topics that the controller will delete even though their
// deletion requests have been removed.
func (c *knownCluster) queuedWithoutRequest() (topics []string) {
	for topic, x := range c.facts.Blockers {
		if x.isQueued && c.view.KnowsTopic(topic) && !c.view.IsQueued(topic) {
			topics = append(topics, topic)
		}
	}
	for _, l := range c.facts.Losses { // an observer may have lost track of the controller's steps
		if l.Deletion == state.StillQueued {
			topics = append(topics, l.Topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func (c *knownCluster) cannotElect(tp model.TopicPartition) bool {
	_, failure := c.failing()
	p := c.view.Partition(tp)
	isDenied := c.znodes.Writers(model.TopicPartitionStatePath(tp)) != nil || c.doubtfulWriters(tp) != nil
	isWorking := c.status().Status == model.ControllerActive && !c.facts.Hold.Paused
	return failure != nil || isDenied || !isWorking || (p != nil && c.fromLaterEpoch(p))
}

// blameHalfDeletion updates x, the cause for the offline partition tp, if the topic is or may be
// partly deleted.
func (c *knownCluster) blameHalfDeletion(x *model.Cause, tp model.TopicPartition) {
	switch verdict, listed := c.suspectsDeletion(tp.Topic); {
	case verdict == state.Yes:
		x.Subject = "the live brokers no longer have its records, probably because the topic was being deleted and the request was removed by hand"
	case listed:
		x.Subject += ". Its log may be gone if the topic was being deleted and the request was removed by hand"
	}
}

// awaitsOnlyFinishedHosts reports whether the deletion described by f is waiting only for dead
// brokers that had already deleted their replicas. It is meant for a simulated cluster in which the
// original blocking brokers have been restarted.
//
// A real controller wouldn't wait for the remaining dead brokers, because they responded before
// they died. The simulated controller does wait, because it never saw those responses.
func (c *knownCluster) awaitsOnlyFinishedHosts(f *model.Finding) bool {
	isCause := func(id int32) bool { return f.Because == because(id) }
	if f.Waits == nil || f.Waits.Other != "" || !slices.ContainsFunc(f.Waits.Brokers, isCause) || model.IsInternalTopic(f.Topic) {
		return false
	}
	left := c.blockersInZnodes(f.Topic)
	isDown := func(id int32) bool { return !c.view.IsLive(id) }
	return len(left) > 0 && left[0].kind == downHost && !slices.ContainsFunc(f.Waits.Brokers, isDown)
}
