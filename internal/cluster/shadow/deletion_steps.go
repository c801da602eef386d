package shadow

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// The engine (the tracker's copy of the controller) can miss any part of a topic's deletion. But
// every deletion passes through the same states, so the steps that the engine has left out can be
// filled in.
//
// For example, a replica was last reported as OnlineReplica, and the engine now moves it on from
// ReplicaDeletionStarted. Then the moves to OfflineReplica and to ReplicaDeletionStarted were
// missed, and are reported first.

// The states through which a deletion takes every replica and every partition, in order. A stage is
// an index into one of these lists. A state that isn't listed, such as OnlineReplica, has the stage
// -1, and so comes before all of them.
var (
	replicaDeletionPath = []model.ReplicaState{
		model.OfflineReplica,
		model.ReplicaDeletionStarted,
		model.ReplicaDeletionSuccessful,
		model.NonExistentReplica,
	}
	partitionDeletionPath = []model.PartitionState{
		model.OfflinePartition,
		model.NonExistentPartition,
	}
)

func replicaStage(state model.ReplicaState) int { return slices.Index(replicaDeletionPath, state) }

func partitionStage(state model.PartitionState) int {
	return slices.Index(partitionDeletionPath, state)
}

// deletionHasStarted reports whether state is ReplicaDeletionStarted or a later state of a
// successful deletion.
func deletionHasStarted(state model.ReplicaState) bool {
	return replicaStage(state) >= replicaStage(model.ReplicaDeletionStarted)
}

// missedStepReason is the reason given for a transition that was filled in.
const missedStepReason = "kstate has seen only a later stage of the deletion"

// fillIn returns inferred records for the deletion steps that were missed, and counts them as
// reported. The steps take each replica from its last reported state to its state in reached. They
// include the matching partition transitions.
// Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion, completeDeleteTopic.
func (l *deletionLedger) fillIn(reached map[model.Replica]model.ReplicaState, now int64) []history.Record {
	replicas := slices.SortedFunc(maps.Keys(reached), model.Replica.Compare)

	// The controller takes a partition through all its stages before it starts to delete replicas.
	missed := l.fillInPartitions(replicas, reached, now)
	return append(missed, l.fillInReplicas(replicas, reached, now)...)
}

// fillInPartitions takes the partition of each replica whose deletion has started to the end of
// partitionDeletionPath.
func (l *deletionLedger) fillInPartitions(
	replicas []model.Replica, reached map[model.Replica]model.ReplicaState, now int64,
) []history.Record {
	var missed []history.Record
	for stage, to := range partitionDeletionPath {
		for _, replica := range replicas {
			tp := replica.TopicPartition
			reported := l.topics[tp.Topic].partitions
			from := cmp.Or(reported[tp], model.OnlinePartition)

			if deletionHasStarted(reached[replica]) && partitionStage(from) < stage {
				move := &model.MovePartition{TopicPartition: tp, From: from, To: to, Reason: missedStepReason}
				missed = append(missed, inferredRecord(now, move))
				reported[tp] = to
			}
		}
	}
	return missed
}

// fillInReplicas takes each replica along replicaDeletionPath, up to its state in reached. The
// replicas pass each stage together, as they do in the controller's batches.
func (l *deletionLedger) fillInReplicas(
	replicas []model.Replica, reached map[model.Replica]model.ReplicaState, now int64,
) []history.Record {
	var missed []history.Record
	for stage, to := range replicaDeletionPath {
		for _, replica := range replicas {
			reported := l.topics[replica.Topic].replicas
			from := cmp.Or(reported[replica], model.OnlineReplica)

			if replicaStage(from) < stage && stage <= replicaStage(reached[replica]) {
				move := &model.MoveReplica{Replica: replica, From: from, To: to, Reason: missedStepReason}
				missed = append(missed, inferredRecord(now, move))
				reported[replica] = to
			}
		}
	}
	return missed
}
