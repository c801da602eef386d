package shadow

import (
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// This file decides which steps of the engine (the tracker's copy of the controller) are reported
// as the real controller's, and which of those are marked as inferred.
//
// A step is inferred if it rests on an assumption. For example, the loss of a broker shows in
// ZooKeeper, so the transitions that follow from it are not inferred. A controlled shutdown is a
// request to the controller, which does not show. The tracker assumes it, and its transitions are
// inferred, except for the partitions whose state the real controller has written exactly as the
// engine proposed.

// recordStep adds a step to the current event's records if it is worth reporting.
func (tr *tracker) recordStep(step model.Step) {
	// An engine that is catching up only repeats what the real controller did long ago.
	if tr.run.catchingUp {
		return
	}

	event := &tr.run.event
	if event.repeatsElection {
		// The engine treats this event as an operator's command. No operator was involved, so
		// neither the event nor its reason may be shown.
		if isEventBoundary(step) {
			return
		}
		step = withoutOperatorReason(step)
	}
	if !tr.isWorthReporting(step) {
		return
	}

	event.records = append(event.records, history.Record{
		At:        tr.clock.now,
		EventSeq:  tr.run.engine.EventSeq(),
		Step:      step,
		CallStack: tr.run.engine.CallStack(0),
		Inferred:  tr.isInferredStep(step),
	})
	if !isEventBoundary(step) {
		event.noteworthy = true
	}
}

func isEventBoundary(step model.Step) bool {
	switch step.(type) {
	case *model.Begin, *model.End:
		return true
	}
	return false
}

// withoutOperatorReason returns a partition transition with a reason that doesn't mention an
// operator. It returns other steps unchanged.
func withoutOperatorReason(step model.Step) model.Step {
	original, ok := step.(*model.MovePartition)
	if !ok {
		return step
	}

	move := *original
	move.Reason = "kstate has not seen the cause"
	if move.From == model.NewPartition {
		move.Reason = "the partition is new"
	}
	return &move
}

// isWorthReporting reports whether step belongs in the history.
func (tr *tracker) isWorthReporting(step model.Step) bool {
	switch s := step.(type) {
	case *model.Begin, *model.End, *model.Link, *model.Elect, *model.Mark,
		*model.MovePartition, *model.MoveReplica, *model.RefusePartition:
		return true
	case *model.RefuseReplica:
		// If the transition failed on a skipped write, the real controller never attempted it.
		return !tr.run.event.skipped[znode.TopicPartitionStatePath(s.TopicPartition)]
	case *model.Call:
		return s.Writes()
	case *model.Send:
		return s.Request.Kind() == model.StopReplicaKind // other requests would flood the history
	}
	return false
}

// isInferredStep reports whether a step of the current event rests on an assumption.
func (tr *tracker) isInferredStep(step model.Step) bool {
	switch s := step.(type) {
	case *model.MovePartition:
		return tr.isInferredTransition(s.TopicPartition) || tr.isBeingDeleted(s.Topic)

	case *model.MoveReplica:
		// In a deletion, only the move to OfflineReplica leaves a trace: the replica leaves the ISR.
		if tr.isBeingDeleted(s.Topic) {
			return s.To != model.OfflineReplica || !tr.isConfirmed(s.TopicPartition)
		}
		return tr.isInferredTransition(s.TopicPartition) || removesReplica(s.To)

	case *model.Mark:
		// A topic enters or leaves one of the controller's sets of topics under deletion. ZooKeeper
		// shows only one of these sets, as the children of /admin/delete_topics.
		shownInZooKeeper := s.Set == model.ToBeDeleted
		requestAssumed := s.On && tr.assumptions.deletionBeganEarly(s.Topic)
		return !shownInZooKeeper || requestAssumed

	case *model.Call:
		return false // a write is reported only if the real controller has made it

	case *model.Send:
		return true // requests to brokers don't show in ZooKeeper
	}
	return tr.run.event.assumed
}

// isInferredTransition reports whether a transition of tp, or of one of its replicas, in the
// current event depends on an assumption.
func (tr *tracker) isInferredTransition(tp model.TopicPartition) bool {
	if tr.isConfirmed(tp) {
		return false
	}
	return tr.run.event.assumed || tr.assumptions.deletionBeganEarly(tp.Topic) || tr.out.hasDiverged(tp)
}

// isConfirmed reports whether the real controller has written tp's state as the engine proposed in
// the current event.
func (tr *tracker) isConfirmed(tp model.TopicPartition) bool {
	return tr.run.event.confirmed[znode.TopicPartitionStatePath(tp)]
}

// removesReplica reports whether a replica passes through state when its log is deleted, whether by
// a topic deletion or a reassignment. These states are not visible in ZooKeeper.
func removesReplica(state model.ReplicaState) bool {
	switch state {
	case model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful,
		model.ReplicaDeletionIneligible, model.NonExistentReplica:
		return true
	}
	return false
}

// isBeingDeleted reports whether topic has a deletion request in the tree or is still queued for
// deletion in the controller's in-memory state.
func (tr *tracker) isBeingDeleted(topic string) bool {
	if tr.tree.Find(znode.DeleteTopicPath(topic)) != nil {
		return true
	}
	d := tr.deletions.topics[topic]
	return d != nil && d.queued && !d.isGone(&tr.tree, topic)
}
