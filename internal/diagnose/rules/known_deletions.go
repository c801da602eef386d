package rules

import (
	"maps"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// UnblockedDeletions has the topics whose deletion only seems blocked in the znodes: each broker that is down has
// already told kstate's own controller that its replicas are deleted. If one has not, all of them count as
// blockers, because the remedies move the controller, and the next one waits for all.
func UnblockedDeletions(s *state.Cluster, f *model.Frame) map[string]bool {
	if !f.Controller.Self {
		return nil
	}
	unblocked := map[string]bool{}
	confirmed := sync.OnceValue(func() map[model.Replica]bool { return confirmedInQueue(f) })
	for name := range f.View.TopicsWithDeletionStarted.All() {
		holds := func(b state.Blocker) bool {
			return b.Kind != state.DownBroker || hasUndeletedReplica(f.View.Topic(name), b.Broker, confirmed())
		}
		if blockers := s.Blockers(name); len(blockers) > 0 && !slices.ContainsFunc(blockers, holds) {
			unblocked[name] = true
		}
	}
	return unblocked
}

func hasUndeletedReplica(t *model.Topic, broker int32, confirmed map[model.Replica]bool) bool {
	for n, p := range t.Partitions() {
		r, _ := p.Replica(broker)
		if !slices.Contains(p.Assignment.Replicas, broker) || r.State == model.ReplicaDeletionSuccessful {
			continue
		}
		replica := model.Replica{TopicPartition: model.TP(t.Name, n), Broker: broker}
		if r.State != model.ReplicaDeletionStarted || !confirmed[replica] {
			return true
		}
	}
	return false
}

// confirmedInQueue has the replicas that responses in the event queue report as deleted.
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

// deletionBlockers are those of the znodes, unless kstate's own controller knows better.
func (c *knownCluster) deletionBlockers(topic string) []state.Blocker {
	if c.facts.Unblocked[topic] {
		return nil
	}
	return c.znodes.Blockers(topic)
}

// awaitsOnlyResponses reports whether a deletion will finish although the death of a broker has made it ineligible.
// Kafka: TopicDeletionManager.resumeDeletions, which completes a deletion without looking at that mark.
func (c *knownCluster) awaitsOnlyResponses(memory *model.View, topic string) bool {
	t := memory.Topic(topic)
	if t == nil || !c.facts.Unblocked[topic] {
		return false
	}
	return t.ReplicaCounts[model.ReplicaDeletionIneligible] == 0 && t.ReplicaCounts[model.OfflineReplica] == 0
}

// findHalfDeleted is state.Cluster.HalfDeleted without the mere suspects for which a missing election has a known cause.
func (c *knownCluster) findHalfDeleted() map[string]state.Verdict {
	if c.pasted() || c.view.OfflinePartitionCount == 0 {
		return nil
	}
	found := c.znodes.HalfDeleted()
	maps.DeleteFunc(found, func(topic string, verdict state.Verdict) bool {
		return verdict != state.Yes && c.cannotElect(model.TP(topic, 0))
	})
	return found
}

func (c *knownCluster) cannotElect(tp model.TopicPartition) bool {
	_, failure := c.failing()
	p := c.view.Partition(tp)
	isDenied := c.znodes.Writers(model.TopicPartitionStatePath(tp)) != nil || c.doubtfulWriters(tp) != nil
	isWorking := c.status().Status == model.ControllerActive && !c.facts.Hold.Paused
	return failure != nil || isDenied || !isWorking || (p != nil && c.fromLaterEpoch(p))
}

// blameHalfDeletion corrects the cause of an offline partition if its topic is, or may be, half deleted.
func (c *knownCluster) blameHalfDeletion(x *model.Cause, tp model.TopicPartition) {
	switch verdict, listed := c.halfDeleted()[tp.Topic]; {
	case verdict == state.Yes:
		x.Subject = "the live brokers no longer have its records, probably because the topic was being deleted and the request was removed by hand"
	case listed:
		x.Subject += ". Its log may be gone, if the topic was being deleted and the request was removed by hand"
	}
}
