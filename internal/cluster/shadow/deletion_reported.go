package shadow

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// Before the steps of the engine (the tracker's copy of the controller) are reported, they pass
// through the deletionLedger, which remembers how far each topic deletion has been reported. So the
// history shows each step of a deletion once and in order, even if the engine restarts in the middle.

// withMissedSteps returns the engine's records, adjusted for reporting. It prepends any unreported
// deletion steps that must have come first, and removes steps that were already reported. The
// ledger counts the returned steps as reported.
func (l *deletionLedger) withMissedSteps(records []history.Record, now int64) []history.Record {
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
func (l *deletionLedger) startingStates(records []history.Record) map[model.Replica]model.ReplicaState {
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
