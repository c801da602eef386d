package rules

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file finds the blockers of a topic deletion, which are the things that it is waiting for, in a
// controller's in-memory state. That state is always called m here, whereas c.view has the cluster that is
// being checked, normally as the znodes show it. The two can differ.
//
// Most blockers come from a replica that can't be deleted, or from a reassignment. If there are none and
// yet the controller is idle, the deletion has stalled. The kinds of blockers are listed in known_blockers.go.

// blockersInMemory returns the sorted blockers of a topic's deletion. It mirrors the conditions under which
// the controller completes or retries a deletion.
// Kafka: TopicDeletionManager.resumeDeletions.
func (c *knownCluster) blockersInMemory(m *deletionMemory, topic string) []blocker {
	t := m.Topic(topic)

	found := map[blocker]bool{} // a set, because a broker's replicas often have the same blocker
	for n, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			r, _ := p.Replica(id)
			for _, b := range c.blockersOfReplica(m, model.TP(topic, n), r) {
				found[b] = true
			}
		}
	}

	if m.isBlockedAsIneligible(topic) && m.IneligibleReason(topic) == model.ReassignmentInProgress {
		for n, p := range t.Partitions() {
			// Check c.view too, because Kafka's flag may be left over from an earlier topic of this name.
			tp := model.TP(topic, n)
			if p.Reassigning && c.view.IsBeingReassigned(tp) {
				found[blocker{kind: movingPartition, partition: tp}] = true
			}
		}
	}

	if len(found) == 0 {
		return c.blockersOfStalledDeletion(m, topic)
	}
	return slices.SortedFunc(maps.Keys(found), blocker.compare)
}

// blockersOfReplica returns the blockers that keep the controller from deleting one replica of tp.
func (c *knownCluster) blockersOfReplica(m *deletionMemory, tp model.TopicPartition, r model.ReplicaStatus) []blocker {
	id := r.Broker
	awaitsResponse := r.State == model.ReplicaDeletionStarted
	isConfirmed := awaitsResponse && m.confirmed[model.Replica{TopicPartition: tp, Broker: id}]
	if r.State == model.ReplicaDeletionSuccessful || isConfirmed {
		return nil
	}

	// An error in an earlier response is reported in addition to any one of the blockers below.
	var list []blocker
	if r.DeletionError != model.ErrNone {
		list = append(list, blocker{kind: failedReplica, broker: id, partition: tp, onlyInMemory: true})
	}

	// The replica is offline, or its broker is about to stop.
	switch {
	case !c.view.IsLiveOrShuttingDown(id) && c.view.ShowsWhoIsDown():
		return append(list, blocker{kind: downHost, broker: id})
	case c.view.OnOfflineDir(id, tp):
		return append(list, blocker{kind: failedHostDir, broker: id})
	case r.OfflineDir:
		return append(list, blocker{kind: failedHostDir, broker: id, onlyInMemory: true})
	case !awaitsResponse && slices.Contains(m.ShuttingDown(), id):
		return append(list, blocker{kind: stoppingHost, broker: id, onlyInMemory: true})
	}

	// The broker hasn't responded to StopReplica in time, or its response has left out the replica.
	if awaitsResponse {
		channel := m.channelTo(id)
		if channel.Silent(m.now) > 0 {
			return append(list, blocker{kind: silentHost, broker: id, onlyInMemory: true})
		}
		nothingInFlight := m.isIdle && m.isQuiet && channel.Connected && channel.Depth == 0
		if nothingInFlight {
			return append(list, blocker{kind: unconfirmedReplica, broker: id, partition: tp, onlyInMemory: true})
		}
	}

	// The controller must take the replica offline first, which it can't do without a state znode.
	failedToGoOffline := r.State == model.OnlineReplica && m.isIdle && m.TopicsWithDeletionStarted.Has(tp.Topic)
	if failedToGoOffline && c.isKnownToBeAbsent(znode.TopicPartitionStatePath(tp)) {
		return append(list, blocker{kind: missingState, partition: tp, onlyInMemory: true})
	}
	return list
}

// blockersOfStalledDeletion returns the reason why the controller isn't working on a deletion that no replica
// or reassignment blocks. It returns nil if the deletion may still be making progress.
func (c *knownCluster) blockersOfStalledDeletion(m *deletionMemory, topic string) []blocker {
	t := m.Topic(topic)
	if !m.isIdle || t == nil || c.hasUnnoticedHost(m, t) {
		return nil
	}

	if m.isBlockedAsIneligible(topic) {
		return []blocker{{kind: leftoverMark, reason: m.IneligibleReason(topic), onlyInMemory: true}}
	}
	awaitsResponses := t.ReplicaCounts[model.ReplicaDeletionStarted] != 0
	if m.TopicsWithDeletionStarted.Has(topic) && !awaitsResponses {
		// An error has ended the event that was deleting the topic, and Kafka schedules no retry.
		return []blocker{{kind: failedEvent, onlyInMemory: true}}
	}
	return nil
}

// isBlockedAsIneligible reports whether the topic's deletion is queued, but can't complete for as long as
// the controller has the topic marked as ineligible for deletion.
func (m *deletionMemory) isBlockedAsIneligible(topic string) bool {
	return m.IsQueued(topic) && m.TopicsIneligibleForDeletion.Has(topic) && needsDeletionRetry(m.Topic(topic))
}

// needsDeletionRetry reports whether some replica of t is neither deleted nor being deleted. If there is
// none, the pending responses complete the deletion even if the topic is ineligible.
func needsDeletionRetry(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			r, _ := p.Replica(id)
			if r.State != model.ReplicaDeletionStarted && r.State != model.ReplicaDeletionSuccessful {
				return true
			}
		}
	}
	return false
}

// hasUnnoticedHost reports whether a broker with a replica of t has registered, and the controller has
// yet to notice.
func (c *knownCluster) hasUnnoticedHost(m *deletionMemory, t *model.Topic) bool {
	for _, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			if c.view.IsLive(id) && !m.IsLiveOrShuttingDown(id) {
				return true
			}
		}
	}
	return false
}

// deletionsConfirmedInQueue returns the replicas whose brokers have responded to a deletion, in responses that the
// controller hasn't processed yet. A replica maps to true if the response confirms that it was deleted.
func deletionsConfirmedInQueue(current *frame.Frame) map[model.Replica]bool {
	events := current.Queue
	if running := current.Event; running != nil {
		events = append([]model.QueuedEvent{*running}, events...)
	}

	confirmed := map[model.Replica]bool{}
	for _, queued := range events {
		switch event := queued.Event.(type) {
		case *model.BrokerChange:
			// This event fails the deletion on dead brokers, so their later responses won't count.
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
