package rules

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file finds the blockers of a topic deletion, which are the things that it is waiting for. It compares
// two views that can differ: memory.view is the controller's in-memory state, whereas c.view is the cluster
// that is being checked, normally as the znodes show it.
//
// Most blockers come from a replica that can't be deleted, or from a reassignment. If there are none and
// yet the controller is idle, the deletion has stalled. The kinds of blockers are listed in known_blockers.go.

// blockersInMemory returns the sorted blockers of a topic's deletion. It mirrors the conditions under which
// the controller completes or retries a deletion.
// Kafka: TopicDeletionManager.resumeDeletions.
func (c *knownCluster) blockersInMemory(memory *deletionMemory, topic string) []blocker {
	t := memory.view.Topic(topic)

	found := map[blocker]bool{} // a set, because a broker's replicas often have the same blocker
	for tp, r := range assignedReplicaStatuses(t) {
		if memory.isDeleted(tp, r) {
			continue
		}
		if r.DeletionError != model.ErrNone { // in an earlier response
			found[blocker{kind: blockedByReplicaError, broker: r.Broker, partition: tp, onlyInMemory: true}] = true
		}
		if b, ok := c.mainBlockerOfReplica(memory, tp, r); ok {
			found[b] = true
		}
	}

	if memory.isBlockedAsIneligible(topic) && memory.view.IneligibleReason(topic) == model.ReassignmentInProgress {
		for n, p := range t.Partitions() {
			// Check c.view too, because Kafka's flag may be left over from an earlier topic of this name.
			tp := model.TP(topic, n)
			if p.Reassigning && c.view.IsBeingReassigned(tp) {
				found[blocker{kind: blockedByReassignment, partition: tp}] = true
			}
		}
	}

	if len(found) == 0 {
		return c.blockersOfStalledDeletion(memory, topic)
	}
	return slices.SortedFunc(maps.Keys(found), blocker.compare)
}

// mainBlockerOfReplica returns the most fundamental reason, if any, why the controller can't delete the replica
// r of tp. The cases are in order of precedence.
func (c *knownCluster) mainBlockerOfReplica(
	memory *deletionMemory, tp model.TopicPartition, r model.ReplicaStatus,
) (b blocker, ok bool) {
	id := r.Broker
	awaitsResponse := r.State == model.ReplicaDeletionStarted

	switch {
	case !c.view.IsLiveOrShuttingDown(id) && c.view.ShowsWhoIsDown():
		return blocker{kind: blockedByDownBroker, broker: id}, true
	case c.view.OnOfflineDir(id, tp):
		return blocker{kind: blockedByFailedDir, broker: id}, true
	}

	// Only the controller's in-memory state shows the other reasons.
	switch {
	case r.OfflineDir:
		b = blocker{kind: blockedByFailedDir, broker: id}
	case !awaitsResponse && slices.Contains(memory.view.ShuttingDown(), id):
		b = blocker{kind: blockedByShutdown, broker: id}
	case awaitsResponse && memory.isResponseOverdue(id):
		b = blocker{kind: blockedBySilentBroker, broker: id}
	case awaitsResponse && memory.hasAllResponsesFrom(id):
		b = blocker{kind: blockedByUnconfirmedReplica, broker: id, partition: tp}
	case memory.failedToTakeOffline(tp, r) && c.isKnownToBeAbsent(znode.TopicPartitionStatePath(tp)):
		b = blocker{kind: blockedByMissingState, partition: tp}
	default:
		return blocker{}, false
	}
	b.onlyInMemory = true
	return b, true
}

// isResponseOverdue reports whether a request to the broker has waited for model.SilentAfter or longer.
func (m *deletionMemory) isResponseOverdue(broker int32) bool {
	channel := m.channelTo(broker)
	silentMillis := channel.Silent(m.now)
	return silentMillis > 0
}

// hasAllResponsesFrom reports whether the controller has processed the responses to all its requests to the broker.
func (m *deletionMemory) hasAllResponsesFrom(broker int32) bool {
	channel := m.channelTo(broker)
	return m.activity == controllerLongIdle && channel.Connected && channel.Depth == 0
}

// failedToTakeOffline reports whether the controller has begun the deletion and gone idle, but left the replica
// r of tp online. It needs the partition's state znode to take a replica offline.
func (m *deletionMemory) failedToTakeOffline(tp model.TopicPartition, r model.ReplicaStatus) bool {
	return r.State == model.OnlineReplica && m.isIdle() && m.view.TopicsWithDeletionStarted.Has(tp.Topic)
}

// blockersOfStalledDeletion returns the reason why the controller isn't working on a deletion that no replica
// or reassignment blocks. It returns nil if the deletion may still be making progress.
func (c *knownCluster) blockersOfStalledDeletion(memory *deletionMemory, topic string) []blocker {
	t := memory.view.Topic(topic)
	if !memory.isIdle() || t == nil || c.hasUnnoticedBroker(memory, t) {
		return nil
	}

	if memory.isBlockedAsIneligible(topic) {
		reason := memory.view.IneligibleReason(topic)
		return []blocker{{kind: blockedByIneligibility, reason: reason, onlyInMemory: true}}
	}
	awaitsResponses := t.ReplicaCounts[model.ReplicaDeletionStarted] != 0
	if memory.view.TopicsWithDeletionStarted.Has(topic) && !awaitsResponses {
		// An error has ended the event that was deleting the topic, and Kafka schedules no retry.
		return []blocker{{kind: blockedByControllerError, onlyInMemory: true}}
	}
	return nil
}

// isBlockedAsIneligible reports whether the topic's deletion is queued, but can't complete for as long as
// the controller has the topic marked as ineligible for deletion.
func (m *deletionMemory) isBlockedAsIneligible(topic string) bool {
	isMarked := m.view.IsQueued(topic) && m.view.TopicsIneligibleForDeletion.Has(topic)
	return isMarked && needsDeletionRetry(m.view.Topic(topic))
}

// needsDeletionRetry reports whether some replica of t is neither deleted nor being deleted. If there is
// none, the pending responses complete the deletion even if the topic is ineligible.
func needsDeletionRetry(t *model.Topic) bool {
	for _, r := range assignedReplicaStatuses(t) {
		if r.State != model.ReplicaDeletionStarted && r.State != model.ReplicaDeletionSuccessful {
			return true
		}
	}
	return false
}

// hasUnnoticedBroker reports whether a broker with a replica of t has registered, and the controller has
// yet to notice.
func (c *knownCluster) hasUnnoticedBroker(memory *deletionMemory, t *model.Topic) bool {
	for _, r := range assignedReplicaStatuses(t) {
		if c.view.IsLive(r.Broker) && !memory.view.IsLiveOrShuttingDown(r.Broker) {
			return true
		}
	}
	return false
}
