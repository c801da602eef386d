package shadow

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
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

// withMissedSteps returns the engine's records, adjusted for reporting. It prepends any unreported
// deletion steps that must have come first, and removes steps that were already reported. The
// ledger counts the returned steps as reported.
func (l *deletionLedger) withMissedSteps(records []model.Record, now int64) []model.Record {
	adjusted := l.fillIn(l.startingStates(records), now)
	adjusted = slices.Grow(adjusted, len(records))

	for _, record := range records {
		if l.isRepeated(record.Step) {
			continue
		}
		l.recordReported(record.Step)
		adjusted = append(adjusted, record)
	}
	return adjusted
}

// startingStates returns the state from which records first move each replica of a topic whose
// deletion was requested. It leaves out replicas that are only being created.
func (l *deletionLedger) startingStates(records []model.Record) map[model.Replica]model.ReplicaState {
	states := map[model.Replica]model.ReplicaState{}

	// Go backward, so that a replica's first move overwrites its later ones.
	for _, record := range slices.Backward(records) {
		if move, ok := record.Step.(*model.MoveReplica); ok && l.topics[move.Topic] != nil {
			states[move.Replica] = move.From
		}
	}

	maps.DeleteFunc(states, func(replica model.Replica, from model.ReplicaState) bool {
		return from == model.NonExistentReplica || !l.topics[replica.Topic].requested
	})
	return states
}

// isRepeated reports whether step moves a replica whose deletion has already been reported as
// complete. A restarted engine repeats the end of a deletion.
func (l *deletionLedger) isRepeated(step model.Step) bool {
	move, ok := step.(*model.MoveReplica)
	if !ok {
		return false
	}
	d := l.topics[move.Topic]
	if d == nil || d.foundGone() {
		return false
	}
	return d.replicas[move.Replica] == model.NonExistentReplica && move.From != model.NonExistentReplica
}

// recordReported stores the state that step leads to, if its topic is being tracked.
func (l *deletionLedger) recordReported(step model.Step) {
	switch s := step.(type) {
	case *model.Mark:
		// The topic enters or leaves one of the controller's sets of topics under deletion. Any
		// such step implies that it is queued, except for leaving topicsToBeDeleted.
		if d := l.topics[s.Topic]; d != nil {
			d.queued = s.On || s.Set != model.ToBeDeleted
		}
	case *model.MovePartition:
		if d := l.topics[s.Topic]; d != nil && !d.foundGone() {
			d.partitions[s.TopicPartition] = s.To
		}
	case *model.MoveReplica:
		if d := l.topics[s.Topic]; d != nil && !d.foundGone() {
			d.replicas[s.Replica] = s.To
		}
	}
}

// fillIn returns inferred records for the deletion steps that were missed, and counts them as
// reported. The steps take each replica from its last reported state to its state in reached. They
// include the matching partition transitions.
// Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion, completeDeleteTopic.
func (l *deletionLedger) fillIn(reached map[model.Replica]model.ReplicaState, now int64) []model.Record {
	replicas := slices.SortedFunc(maps.Keys(reached), model.Replica.Compare)
	var missed []model.Record

	// The controller takes a partition through all its stages before it starts to delete replicas.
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

	// The replicas pass each stage together, as they do in the controller's batches.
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

// reportLostDeletions notes in the history that kstate has lost track of some topic deletions. It
// adds a record for each queued topic for which isAffected returns true. It is called when the real
// controller has taken steps that can't be reconstructed.
func (tr *tracker) reportLostDeletions(isAffected func(topic string) bool) {
	for _, topic := range slices.Sorted(maps.Keys(tr.deletions.topics)) {
		if !tr.deletions.topics[topic].queued || !isAffected(topic) {
			continue
		}
		// If the topic is about to disappear, the rest of its deletion can be filled in.
		if tr.changes.deletesTopic(topic) {
			continue
		}

		record := logRecord(tr.clock.now, model.Info, "kstate has lost track of the deletion of "+topic)
		record.Untraced = topic
		tr.out.addRecords(record)
	}
}

// allTopics is the argument of reportLostDeletions that selects every deletion.
func allTopics(string) bool { return true }
