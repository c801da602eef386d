package history

import "kstate/model"

// A runningPhase is the phase that is under way. A phase is the group of effects (see
// Record.IsEffect) that the debugger runs for one keypress.
//
// A phase does one kind of work, and then sends the requests that tell the brokers about it:
//
//	kind                first effect          may continue with
//	electionPhase       any, after an Elect   partitions that go online or find no leader
//	newPartitionsPhase  create state znodes   more such writes, then partitions that go online
//	stateWritePhase     set state znodes      replicas that go offline
//	transitionPhase     a transition          more transitions to the same state
//	rejectionPhase      a rejection           more rejections like it, but no requests
//	topicRemovalPhase   delete topic znodes   more deletions for the same topic
//	reorderPhase        reorder replicas      see acceptsWhileReordering
//	otherPhase          anything else         only requests
//
// A phase that has just taken a replica offline may also continue by setting state znodes.
//
// The debugger must be able to describe a whole phase before it starts. A new decision, a retry or
// an unexpected rejection therefore begins a new phase. Where possible, the rules rely on the
// effects alone, because an observed controller's history has no OpenBatch or CloseBatch steps.
type runningPhase struct {
	kind phaseKind

	first, last model.Step // the first and the latest effect
	effectCount int

	batchClosed bool                 // only requests may follow, except in a reorderPhase
	reordered   model.TopicPartition // in a reorderPhase, the partition being reordered
}

// add makes an effect a part of the phase.
func (p *runningPhase) add(effect model.Step) {
	p.last = effect
	p.effectCount++

	switch s := effect.(type) {
	case *model.Send:
		p.batchClosed = true
	case *model.Call:
		if reordersReplicas(s) {
			p.reordered = s.Intent.First
		}
	}
}

// accepts reports whether the next effect belongs to the phase.
func (p *runningPhase) accepts(next model.Step) bool {
	_, isRequest := next.(*model.Send)
	switch {
	case p.kind == noPhase:
		return false
	case isRequest:
		return p.kind != rejectionPhase
	case p.kind == reorderPhase:
		return p.acceptsWhileReordering(next)
	case p.batchClosed:
		return false
	}
	return p.acceptsWork(next)
}

// acceptsWork reports whether the next effect continues the phase's work, as in the table above.
func (p *runningPhase) acceptsWork(next model.Step) bool {
	// Replicas go offline one broker at a time, so state writes alternate with their transitions.
	// Any other state write is a retry or new work.
	if phaseKindOf(next) == stateWritePhase {
		return movesReplicaTo(p.last, model.OfflineReplica)
	}

	switch p.kind {
	case electionPhase:
		_, foundNoLeader := next.(*model.RefusePartition)
		return foundNoLeader || movesPartitionTo(next, model.OnlinePartition)
	case newPartitionsPhase:
		stillCreating := phaseKindOf(next) == newPartitionsPhase && phaseKindOf(p.last) == newPartitionsPhase
		return stillCreating || movesPartitionTo(next, model.OnlinePartition)
	case stateWritePhase:
		return movesReplicaTo(next, model.OfflineReplica)
	case transitionPhase, rejectionPhase:
		return transitionOf(next) == transitionOf(p.first)
	case topicRemovalPhase:
		return topicDeletedBy(next) == topicDeletedBy(p.first)
	}
	return false
}

// acceptsWhileReordering reports whether the next effect belongs to a reorderPhase. Kafka sends
// requests for each partition that it reorders, so this kind of phase spans many batches.
func (p *runningPhase) acceptsWhileReordering(next model.Step) bool {
	switch s := next.(type) {
	case *model.Call:
		// After it reorders a partition's replicas, Kafka also increments the leader epoch and
		// writes the assignment once more.
		samePartition := s.Intent != nil && s.Intent.First == p.reordered
		return samePartition || reordersReplicas(s)
	case *model.RefusePartition:
		// Kafka has looked for a leader for a reordered offline partition, and has found none.
		return true
	}
	return false
}

// isEndedBy reports whether a step that is not an effect shows that the phase is over.
func (p *runningPhase) isEndedBy(step model.Step) bool {
	switch s := step.(type) {
	case *model.Begin, *model.End:
		return true
	case *model.Mark:
		return s.Set == model.ToBeDeleted
	case *model.Elect:
		// A reordering continues if it finds no leader for an offline partition.
		return p.kind != reorderPhase || s.Verdict.Leader != model.NoLeader
	case *model.OpenBatch:
		announcesPhase := s.Machine == model.ControllerItself && p.awaitsControllerBatch()
		return p.kind != reorderPhase && !announcesPhase
	}
	return false
}

// awaitsControllerBatch reports whether the brokers have yet to learn of the phase through a batch
// that the controller itself opens, instead of one of its state machines. This is how they learn of
// removed partitions, and of state znodes that are written without any transition.
func (p *runningPhase) awaitsControllerBatch() bool {
	onlyWroteStates := p.kind == stateWritePhase && p.effectCount == 1
	return onlyWroteStates || movesPartitionTo(p.last, model.NonExistentPartition)
}
