package shadow

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// The engine (the tracker's copy of the controller) behaves like Kafka 3.9, so it proposes some
// writes that older controllers never make. The znodes show only a range of possible releases. Such
// a write is therefore awaited like any other, but it is optional: if it does not come, it is
// skipped and the event continues. docs/dev/fidelity.md lists these writes.

// optionalWriteGraceMillis is how long an optional write is still awaited after the controller has
// made later ones.
const optionalWriteGraceMillis = 1_000

// isOptional reports whether the real controller might skip the writes in call because it runs an
// older Kafka release.
func (tr *tracker) isOptional(call *model.Call) bool {
	releases := tr.run.releases
	switch call.Purpose {
	case "write_feature", "set_topic_ids":
		// These exist since 2.7 and 2.8, but they also depend on the inter-broker protocol, which
		// kstate can only guess.
		return true
	case "delete_notifications":
		return tr.run.event.takeover && !releases.Has(model.IBP_1_1_IV0)
	case "set_topic_assignment", "set_reassign_partitions":
		return !releases.Has(model.IBP_2_4_IV0)
	}

	// Older releases ignore a reassignment to the same replicas, which only raises the leader epoch.
	if call.Intent != nil && call.Intent.RaisesEpoch {
		return !releases.Has(model.IBP_2_4_IV0)
	}
	return tr.removesDeadReplicas(call) && !releases.Has(model.IBP_2_3_IV0)
}

// removesDeadReplicas reports whether call is the write in which a new controller removes dead
// brokers from ISRs. This is the only write to a state znode that happens before the partition
// states are initialized. Kafka: ReplicaStateMachine.startup.
func (tr *tracker) removesDeadReplicas(call *model.Call) bool {
	if !tr.run.event.takeover || call.Purpose != "update_state" {
		return false
	}
	tp := znode.ParsePath(call.Ops[0].Path).TopicPartition()
	return tr.run.engine.View().PartitionState(tp) == model.NoPartitionState
}

// electionIsNext reports whether the next queued change to the state znode at path elects a
// leader. Before Kafka 2.4, a dead broker stays the leader of a partition without other replicas, so its
// return elects the same one.
func (tr *tracker) electionIsNext(path string) bool {
	p := tr.changes.oldestOf(path)
	if p == nil {
		return false
	}
	change, ok := tr.stateChangeOf(p)
	if !ok || change.leaderEpochs() != 1 {
		return false
	}
	return change.electsNewLeader() || change.reelectsLeader()
}

// laterWrite returns the real controller's newest queued write to a partition state or the
// reassignment request, or nil if there is none. Such a write shows that the controller has moved
// past any optional write that the engine is waiting for.
func (tr *tracker) laterWrite() *pendingChange {
	for _, p := range slices.Backward(tr.changes.list) {
		path := p.Znode.Path
		relevant := p.ref.Kind == znode.PartitionStateKind || path == znode.ReassignPartitionsPath
		if p.removed || !relevant {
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
	// No step depends on the feature znode, so there is no need to wait for it.
	if w.call.Ops[0].Path == znode.FeaturePath {
		return true
	}

	if later := tr.laterWrite(); later != nil {
		return tr.clock.reached(min(later.seenAt+optionalWriteGraceMillis, tr.deadline(w)))
	}

	// A controller that is taking over may have nothing more to write. In any other event, silence
	// means that the controller hangs.
	return tr.run.event.takeover && tr.clock.reached(tr.deadline(w))
}

// skipOptionalWrites supplies results for w's unmatched optional writes and removes the call from
// the records to be reported.
func (tr *tracker) skipOptionalWrites(w *awaitedCall) {
	event := &tr.run.event

	for i := range w.call.Ops {
		if !w.isUnmatched(i) {
			continue
		}
		op := &w.call.Ops[i]
		if w.removesDeadReplicas {
			// Fail the write so that the replica keeps its state, as it does in the real controller.
			w.results[i] = model.OpResult{Code: codeNotWritten}
			event.skipped[op.Path] = true
		} else {
			w.results[i] = tr.simulateWrite(op)
		}
	}
	clear(w.unmatched)

	event.records = slices.DeleteFunc(event.records, func(r history.Record) bool { return r.Step == w.call })

	// Another release may also differ in steps that leave no trace in ZooKeeper.
	event.assumed = true
}
