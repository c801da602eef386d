package shadow

import (
	"slices"

	"kstate/model"
)

// The engine (the tracker's copy of the controller) behaves as Kafka 3.9, so it proposes some writes that older
// controllers never make. The znodes show only a range of releases. Such a write is therefore awaited like any other,
// but it is optional: if it does not come, it is skipped, and the event goes on. docs/dev/fidelity.md lists these writes.

// optionalWriteGraceMillis is how long an optional write is still awaited after the controller has made later ones.
const optionalWriteGraceMillis = 1_000

// isOptional reports whether the real controller might skip the writes in c because it runs an
// older Kafka release.
func (tr *tracker) isOptional(c *model.Call) bool {
	release := tr.run.release
	switch c.Purpose {
	case "write_feature", "set_topic_ids": // since 2.7 and 2.8, but they also depend on the protocol, which is a guess
		return true
	case "delete_notifications":
		return tr.run.event.takeover && !release.Has(model.IBP_1_1_IV0)
	case "set_topic_assignment", "set_reassign_partitions":
		return !release.Has(model.IBP_2_4_IV0)
	}
	if c.Intent != nil && c.Intent.RaisesEpoch { // older releases ignore a move to the same replicas
		return !release.Has(model.IBP_2_4_IV0)
	}
	return tr.removesDeadReplicas(c) && !release.Has(model.IBP_2_3_IV0)
}

// removesDeadReplicas reports whether c is the write in which a new controller removes dead brokers
// from ISRs. This is the only write to a state znode that happens before the partition states are
// initialized. Kafka: ReplicaStateMachine.startup.
func (tr *tracker) removesDeadReplicas(c *model.Call) bool {
	if !tr.run.event.takeover || c.Purpose != "update_state" {
		return false
	}
	tp := model.ParsePath(c.Ops[0].Path).TopicPartition()
	return tr.run.engine.View().PartitionState(tp) == model.NoPartitionState
}

// electionIsNext reports whether the next queued change to the state znode at path elects a
// different leader.
func (tr *tracker) electionIsNext(path string) bool {
	p := tr.changes.oldestOf(path)
	if p == nil {
		return false
	}
	change, ok := tr.stateChangeOf(p)
	return ok && change.leaderEpochs() == 1 && change.electsNewLeader()
}

// laterWrite returns the real controller's newest queued write to a partition state or the
// reassignment request, or nil if there is none. Such a write shows that the controller has moved
// past any optional write that the engine is waiting for.
func (tr *tracker) laterWrite() *pendingChange {
	for _, p := range slices.Backward(tr.changes.list) {
		path := p.Znode.Path
		if p.removed || (p.ref.Kind != model.PartitionStateZnode && path != model.ReassignPartitionsPath) {
			continue
		}
		if isControllerWrite(p, tr.tree.Find(path)) && !isISRUpdate(path, tr.znodeData(path), p.Znode.Data) {
			return p
		}
	}
	return nil
}

// maySkip reports whether the tracker has waited long enough to skip w's unmatched optional writes.
func (tr *tracker) maySkip(w *awaitedCall) bool {
	if w.call.Ops[0].Path == model.FeaturePath { // no step depends on it, so it may as well come later
		return true
	}
	if p := tr.laterWrite(); p != nil {
		return tr.clock.reached(min(p.seenAt+optionalWriteGraceMillis, tr.deadline(w)))
	}
	// A takeover may have nothing more to write. In any other event, silence means that the controller hangs.
	return tr.run.event.takeover && tr.clock.reached(tr.deadline(w))
}

// skipOptionalWrites supplies results for w's unmatched optional writes and removes the call from the records to
// be reported.
func (tr *tracker) skipOptionalWrites(w *awaitedCall) {
	event := &tr.run.event
	for i := range w.call.Ops {
		op := &w.call.Ops[i]
		switch {
		case !slices.Contains(w.unmatched[op.Path], i):
		case w.removesDeadReplicas: // the replica keeps its state, as it does in the real controller
			w.results[i] = model.OpResult{Code: codeNotWritten}
			event.skipped[op.Path] = true
		default:
			w.results[i] = tr.simulateWrite(op)
		}
	}
	clear(w.unmatched)
	event.records = slices.DeleteFunc(event.records, func(r model.Record) bool { return r.Step == w.call })
	event.assumed = true // another release may also differ in the steps that leave no trace
}
