package shadow

import (
	"encoding/binary"

	"kstate/model"
)

// kstate cannot see inside Kafka's controller. So a tracker runs a controller of its own, the engine, on a copy of
// the same znodes, and compares the engine's writes with the real ones.
//
// The engine does nothing by itself. It proposes one step at a time, such as a call to ZooKeeper, a request to a
// broker or a state transition, and waits for the result. This file gives it those results, and decides which steps
// are reported as the real controller's.
//
// A reported step is marked as inferred if it rests on an assumption. For example, the loss of a broker shows in
// ZooKeeper, so the transitions that follow from it are not inferred. A controlled shutdown is a request to the
// controller, which does not show. The tracker assumes it, and its transitions are inferred, except for the
// partitions whose state the real controller has written exactly as the engine proposed.

// currentEvent holds the state of the event that the engine is handling. The event's steps are buffered until
// a write by the real controller confirms them, or until the event ends without a mismatch.
type currentEvent struct {
	assumed         bool            // its cause was assumed, not seen in ZooKeeper
	takeover        bool            // the engine becomes the controller in it
	repeatsElection bool            // the tracker made it up, to repeat an election whose cause it has missed
	abandoned       bool            // the real controller did not make one of its writes, so nothing more of it is reported
	noteworthy      bool            // it has a step to report besides its beginning and end
	confirmed       map[string]bool // paths that the real controller wrote as the engine proposed
	skipped         map[string]bool // paths whose optional writes were answered with codeNotWritten
	records         []model.Record  // steps that are not reported yet
}

// perform executes the step that the engine has proposed.
func (tr *tracker) perform(at model.Step) {
	switch s := at.(type) {
	case *model.Begin:
		tr.run.event = currentEvent{assumed: hasUnseenInput(s.Event.Event), takeover: tr.run.electing,
			confirmed: map[string]bool{}, skipped: map[string]bool{}}
		_, tr.run.event.repeatsElection = s.Event.Event.(*model.OperatorElection)
	case *model.Call:
		tr.performCall(s)
		return
	case *model.Send:
		tr.run.stopReplicas.add(s, tr.clock.now)
	case *model.Link:
		if !s.Up {
			tr.run.stopReplicas.dropBroker(s.Broker.ID)
		}
	}
	tr.recordStep(at)
	r := model.Result{}
	if _, ok := at.(*model.Draw); ok { // the engine asks for a random topic id
		tr.lastTopicID++
		binary.BigEndian.PutUint64(r.ID[8:], tr.lastTopicID) // topics without an id must get different ones
	}
	tr.settle(r)
	if _, ok := at.(*model.End); ok {
		tr.endEvent()
	}
}

// settle passes the result of the pending step to the engine so that it can continue.
func (tr *tracker) settle(r model.Result) {
	r.At = tr.clock.now
	tr.run.engine.Settle(r)
}

// hasUnseenInput reports whether e is triggered by a request or response, neither of which is
// visible in ZooKeeper.
func hasUnseenInput(e model.Event) bool {
	switch e := e.(type) {
	case *model.AlterPartitionReceived, *model.ControlledShutdownEvent, *model.ApiPartitionReassignment, *model.OperatorElection, *model.OperatorTransition,
		*model.TopicDeletionStopReplicaResponseReceived, *model.LeaderAndIsrResponseReceived:
		return true
	case *model.ReplicaLeaderElection:
		return e.Request != nil
	}
	return false
}

// recordStep adds a step to the current event's records, skipping uninteresting steps such as reads.
func (tr *tracker) recordStep(at model.Step) {
	if tr.run.catchingUp { // the engine is catching up with what the real controller did long ago
		return
	}
	if tr.run.event.repeatsElection {
		at = withoutOperator(at)
	}
	r := model.Record{At: tr.clock.now, EventSeq: tr.run.engine.EventSeq(), Step: at, Origin: tr.run.engine.Origin(0), Inferred: tr.run.event.assumed}
	switch s := at.(type) {
	case *model.MovePartition:
		r.Inferred = tr.isInferred(s.TopicPartition) || tr.isBeingDeleted(s.Topic)
	case *model.MoveReplica:
		r.Inferred = tr.isInferred(s.TopicPartition) || removesReplica(s.To)
		if tr.isBeingDeleted(s.Topic) {
			// In a deletion, only the move to OfflineReplica leaves a trace: the replica is removed from the ISR.
			r.Inferred = s.To != model.OfflineReplica || !tr.run.event.confirmed[model.TopicPartitionStatePath(s.TopicPartition)]
		}
	case *model.Mark: // a topic enters or leaves one of the controller's sets of topics under deletion
		shownInZooKeeper := s.Set == model.ToBeDeleted // as the children of /admin/delete_topics
		requestAssumed := s.On && tr.assumptions.deletionBeganEarly(s.Topic)
		r.Inferred = !shownInZooKeeper || requestAssumed
	case *model.RefuseReplica:
		if tr.run.event.skipped[model.TopicPartitionStatePath(s.TopicPartition)] { // the real controller has not tried
			return
		}
	case *model.Begin, *model.End, *model.Elect, *model.RefusePartition, *model.Link:
	case *model.Call:
		if !s.Writes() {
			return
		}
		r.Inferred = false // it is reported only if the controller has made it
	case *model.Send:
		if s.Request.Kind() != model.StopReplicaKind { // other requests would flood the history
			return
		}
		r.Inferred = true
	default:
		return
	}
	tr.run.event.records = append(tr.run.event.records, r)
	switch at.(type) {
	case *model.Begin, *model.End:
	default:
		tr.run.event.noteworthy = true
	}
}

// withoutOperator removes any mention of an operator from a step. It returns nil if the step should
// be hidden entirely. The tracker uses the engine's OperatorElection event to reproduce an election
// whose cause it missed. No operator was involved, so the event and its reason must not be shown.
func withoutOperator(at model.Step) model.Step {
	switch s := at.(type) {
	case *model.Begin, *model.End:
		return nil
	case *model.MovePartition:
		move := *s
		move.Reason = "kstate has not seen the cause"
		if s.From == model.NewPartition {
			move.Reason = "the partition is new"
		}
		return &move
	}
	return at
}

// removesReplica reports whether s is one of the states that a replica passes through when its log is
// deleted, whether by a topic deletion or a reassignment. These states are not visible in ZooKeeper.
func removesReplica(s model.ReplicaState) bool {
	switch s {
	case model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.ReplicaDeletionIneligible, model.NonExistentReplica:
		return true
	}
	return false
}

// isBeingDeleted reports whether topic has a deletion request in the tree or is still queued for deletion
// in the controller's in-memory state.
func (tr *tracker) isBeingDeleted(topic string) bool {
	d := tr.deletions.topics[topic]
	return tr.tree.Find(model.DeleteTopicPath(topic)) != nil || (d != nil && d.queued && !d.isGone(&tr.tree, topic))
}

// isInferred reports whether a transition of tp in the current event depends on an assumption. It
// is always false if the real controller wrote the partition's state as the engine proposed.
func (tr *tracker) isInferred(tp model.TopicPartition) bool {
	if tr.run.event.confirmed[model.TopicPartitionStatePath(tp)] {
		return false
	}
	return tr.run.event.assumed || tr.assumptions.deletionBeganEarly(tp.Topic) || tr.out.hasDiverged(tp)
}

// reportEventSoFar reports the current event's buffered steps.
func (tr *tracker) reportEventSoFar() {
	for _, r := range tr.deletions.withMissedSteps(tr.run.event.records, tr.clock.now) {
		if move, ok := r.Step.(*model.MovePartition); ok {
			tr.reportDroppedBefore(move)
			if move.To == model.OnlinePartition {
				delete(tr.missed.proven, move.TopicPartition)
			}
		}
		tr.out.addRecords(r)
	}
	tr.run.event.records = nil
}

// endEvent reports the current event's remaining steps. If the real controller failed to make one of the
// event's writes, it discards the steps instead and schedules a restart of the engine from the znodes.
func (tr *tracker) endEvent() {
	if tr.run.event.abandoned {
		tr.dropEvent()
		tr.restarts.plan(tr.clock.now)
		return
	}
	if tr.run.event.noteworthy {
		tr.reportEventSoFar()
	}
	tr.run.event = currentEvent{}
}
