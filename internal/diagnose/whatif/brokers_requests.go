package whatif

import (
	"slices"

	"kstate/model"
)

// This file simulates how brokers handle the controller's LeaderAndIsr and StopReplica requests.
// Each handler takes a copy of one partition's replicas, updates it and stores it in b.changed.

// respond simulates a broker handling a controller request. It returns false if the broker doesn't
// respond. It is used as world.Options.Respond.
func (b *brokers) respond(broker int32, request model.ControlRequest) (model.ControlResponse, bool) {
	b.recordRiskyLeaders(broker, request)
	if b.unresponsive[broker] {
		b.recordQueuedDeletions(broker, request)
		return model.ControlResponse{}, false
	}

	results := make([]model.PartitionError, 0, request.Size())
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		for i := range request.Entries {
			entry := &request.Entries[i]
			code := b.handleLeaderAndIsr(broker, entry, request.ControllerEpoch)
			results = append(results, model.PartitionError{TopicPartition: entry.TopicPartition, Error: code})
		}
	case *model.StopReplicaRequest:
		for _, entry := range request.Entries {
			code := b.handleStopReplica(broker, entry)
			results = append(results, model.PartitionError{TopicPartition: entry.TopicPartition, Error: code})
		}
	}
	return model.ControlResponse{Partitions: results}, true
}

// handleLeaderAndIsr handles one entry of a LeaderAndIsr request, which makes the broker's replica
// a leader or a follower. It records a Loss if a new leader lacks records.
func (b *brokers) handleLeaderAndIsr(
	broker int32, entry *model.LeaderAndIsrEntry, controllerEpoch int32,
) model.KafkaError {
	tp := entry.TopicPartition
	if b.inFailedDir(broker, tp) {
		return model.ErrKafkaStorageError
	}

	set := b.replicasOf(tp)
	r := set.findOrAdd(broker)
	next := entry.Leadership
	if code := r.checkLeaderAndIsr(entry.TopicID, next.LeaderEpoch); code != model.ErrNone {
		return code
	}
	if r.leaderEpoch == next.LeaderEpoch && r.leader == next.Leader {
		return model.ErrNone // the broker already has this state
	}

	r.topicID = entry.TopicID
	r.leaderEpoch = next.LeaderEpoch
	r.leader = next.Leader

	switch {
	case next.Leader == broker:
		loss, lost := set.lossIfLedBy(r)
		if lost && !b.maySkipElection(tp, broker, controllerEpoch) {
			b.recordLoss(tp, loss)
		}
		set.setLeader(r, next.ISR)
	case entry.IsNew && slices.Contains(next.ISR, broker):
		// A new partition has nothing to replicate, so its followers start out complete.
		r.setRecords(allRecords)
	}

	b.changed[tp] = set
	return model.ErrNone
}

// handleStopReplica handles one entry of a StopReplica request. A topic deletion is never rejected
// for having a stale leader epoch. Kafka: ReplicaManager.stopReplicas.
func (b *brokers) handleStopReplica(broker int32, entry model.StopReplicaEntry) model.KafkaError {
	tp := entry.TopicPartition
	if b.inFailedDir(broker, tp) {
		return model.ErrKafkaStorageError
	}

	set := b.replicasOf(tp)
	r := set.findOrAdd(broker)

	// Negative epochs are markers, such as model.EpochDuringDelete, and bypass the check.
	if entry.LeaderEpoch >= 0 && entry.LeaderEpoch < r.leaderEpoch {
		return model.ErrFencedLeaderEpoch
	}

	r.leader = model.NoLeader
	if entry.Delete {
		b.recordErasedTopic(r, entry)
		*r = emptyReplica(broker)
	}

	// Once a topic deletion has emptied every replica, the partition has no records left to lose.
	if isTopicDeletion(entry) && set.allLogsEmpty() {
		set.hasRecords = false
	}

	b.changed[tp] = set
	return model.ErrNone
}

// isTopicDeletion reports whether entry deletes a replica because its whole topic is being deleted.
func isTopicDeletion(entry model.StopReplicaEntry) bool {
	return entry.Delete && entry.LeaderEpoch == model.EpochDuringDelete
}
