package shadow

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// The engine (the tracker's copy of the controller) lacks much that the real controller knows:
// requests, brokers' responses, settings and the order of its event queue. So a write that the
// engine has not proposed usually means only that the engine has lost track and must restart. The
// write is reported as a divergence only if Kafka would never make it.

// reportUnexpectedState reports a partition state change that the engine did not propose. It must
// be called before the change is applied to the tree.
func (tr *tracker) reportUnexpectedState(p *pendingChange, text string) {
	tp := p.ref.TopicPartition()
	tr.run.rereader.markStale(tp)

	switch {
	case tr.assumptions.deletionBeganEarly(tp.Topic):
		// A difference is to be expected: the engine doesn't know how far the deletion had come.
	case tr.kafkaCouldWrite(p):
		tr.handleMisprediction(tp.String(), text)
	default:
		tr.out.addDivergence(tr.clock.now, tp, text)
	}
}

// handleMisprediction logs that the engine has mispredicted the real controller and schedules a
// restart of the engine from the znodes.
func (tr *tracker) handleMisprediction(subject, text string) {
	const prefix = "kstate could not follow the controller, and catches up from the znodes: "

	tr.run.event.assumed = true
	tr.out.log(tr.clock.now, model.Info, prefix+subject+": "+text)
	tr.restarts.plan(tr.clock.now)
}

// kafkaCouldWrite reports whether Kafka could have made the change p to a partition state znode.
// Kafka: LeaderAndIsr, Election.
func (tr *tracker) kafkaCouldWrite(p *pendingChange) bool {
	path := p.Znode.Path
	if _, valid := decodeState(path, p.Znode.Data); !valid {
		return false
	}

	// Any valid state is accepted if the previous one is unknown: it is missing or invalid, kstate
	// never read it, or it belongs to a znode that has since been recreated.
	change, ok := tr.stateChangeOf(p)
	if !ok || tr.guessedPaths[path] || tr.tree.Find(path).Czxid != p.Znode.Stat.Czxid {
		return true
	}

	leader := change.after.Leader
	isr := change.after.ISR
	switch {
	case change.leaderEpochs() < 0 || change.leaderEpochs() > change.writes():
		// Each write keeps the leader epoch or raises it by one.
		return false
	case leader >= 0 && !slices.Contains(isr, leader):
		return false
	case change.leaderEpochs() == 0:
		return change.keepsLeader()
	case change.writes() > 1:
		// The states in between were not seen, so nothing more can be checked.
		return true
	case len(model.Without(isr, change.before.ISR)) > 0:
		// With a new leader epoch, only an unclean election adds to the ISR.
		return slices.Equal(isr, []int32{leader})
	case change.electsNewLeader():
		return tr.isFirstChoice(p.ref.TopicPartition(), leader, isr)
	}
	return true
}

// isFirstChoice reports whether leader is the first live replica in tp's assignment that is in isr.
// Kafka always picks that replica, except during a reassignment. It also returns true if the
// engine's assignment may be out of date.
func (tr *tracker) isFirstChoice(tp model.TopicPartition, leader int32, isr []int32) bool {
	view := tr.run.engine.View()
	assignment := view.Assignment(tp)
	mayBeOutdated := tr.changes.has(znode.TopicPath(tp.Topic)) || tr.restarts.planned()
	if assignment.IsBeingReassigned() || mayBeOutdated {
		return true
	}

	for _, id := range assignment.Replicas {
		if id == leader {
			return true
		}
		if slices.Contains(isr, id) && view.IsReplicaOnline(id, tp, false) {
			return false // Kafka would have picked this earlier replica
		}
	}
	return false
}
