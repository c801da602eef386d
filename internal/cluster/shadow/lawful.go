package shadow

import (
	"slices"

	"kstate/model"
)

// The engine (the tracker's copy of the controller) lacks much that the real controller knows: requests, answers
// of brokers, settings, and the order of its event queue. So a write that the engine has not proposed usually means
// only that it has lost track. The write is reported as a divergence only if Kafka would never make it.

// stateChange decodes a partition's state before and after the pending change p. ok is false unless
// p updates an existing state znode and both versions are valid.
func (tr *tracker) stateChange(p *pendingChange) (was, now model.LeaderIsrAndControllerEpoch, ok bool) {
	z := tr.tree.Find(p.Znode.Path)
	if z == nil || p.Znode.Missing || p.ref.Kind != model.PartitionStateZnode {
		return was, now, false
	}
	was, hadState, errWas := model.DecodePartitionState(p.Znode.Path, z.Data)
	now, hasState, errNow := model.DecodePartitionState(p.Znode.Path, p.Znode.Data)
	was.PartitionEpoch, now.PartitionEpoch = z.Version, p.Znode.Stat.Version
	return was, now, hadState && hasState && errWas == nil && errNow == nil
}

// kafkaCouldWrite reports whether Kafka could have made the change p to a partition state znode.
// Kafka: LeaderAndIsr, Election.
func (tr *tracker) kafkaCouldWrite(p *pendingChange) bool {
	if _, present, err := model.DecodePartitionState(p.Znode.Path, p.Znode.Data); err != nil || !present {
		return false
	}
	was, now, ok := tr.stateChange(p)
	if !ok || tr.guessedPaths[p.Znode.Path] || tr.tree.Find(p.Znode.Path).Czxid != p.Znode.Stat.Czxid {
		return true // what it had before is not known
	}
	writes, epochs := now.PartitionEpoch-was.PartitionEpoch, now.LeaderEpoch-was.LeaderEpoch
	switch {
	case epochs < 0 || epochs > writes || now.Leader >= 0 && !slices.Contains(now.ISR, now.Leader):
		return false
	case epochs == 0:
		return now.Leader == was.Leader
	case writes > 1: // the states in between were not seen
		return true
	case len(model.Without(now.ISR, was.ISR)) > 0: // only an unclean election adds to the ISR
		return slices.Equal(now.ISR, []int32{now.Leader})
	}
	return now.Leader == was.Leader || now.Leader == model.NoLeader || tr.isFirstChoice(p.ref.TopicPartition(), &now)
}

// isFirstChoice reports whether the new leader is the first live, in-sync replica in tp's
// assignment. Kafka always picks that replica, except during a reassignment. It also returns true
// if the engine's assignment may be out of date.
func (tr *tracker) isFirstChoice(tp model.TopicPartition, now *model.LeaderIsrAndControllerEpoch) bool {
	path := model.TopicPath(tp.Topic)
	v := tr.run.engine.View()
	a := v.Assignment(tp)
	if a.IsBeingReassigned() || tr.changes.oldestOf(path) != nil || tr.restarts.planned() { // the engine's assignment may be outdated
		return true
	}
	for _, id := range a.Replicas {
		if id == now.Leader || slices.Contains(now.ISR, id) && v.IsReplicaOnline(id, tp, false) {
			return id == now.Leader
		}
	}
	return false
}

// reportUnexpectedState reports a partition state change that the engine did not propose. It must
// be called before the change is applied to the tree.
func (tr *tracker) reportUnexpectedState(p *pendingChange, text string) {
	tp := p.ref.TopicPartition()
	tr.run.rereader.markStale(tp)
	switch {
	case tr.assumptions.deletionBeganEarly(tp.Topic): // the engine does not know how far the deletion was when it started
	case tr.kafkaCouldWrite(p):
		tr.handleMisprediction(tp.String(), text)
	default:
		tr.out.addDivergence(tr.clock.now, tp, text)
	}
}

// handleMisprediction logs that the engine has mispredicted the real controller and schedules a restart of
// the engine from the znodes.
func (tr *tracker) handleMisprediction(subject, text string) {
	tr.run.event.assumed = true
	tr.out.log(tr.clock.now, model.Info, "kstate could not follow the controller, and catches up from the znodes: "+subject+": "+text)
	tr.restarts.plan(tr.clock.now)
}
