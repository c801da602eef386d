package shadow

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// The name and path of an ISR change notification that exists only for the engine, not in ZooKeeper.
const (
	phantomName = "isr_change_9999999999"
	phantomPath = model.IsrChangeNotificationPath + "/" + phantomName
)

// stateRereader makes the engine (the tracker's copy of the controller) read the state znodes of partitions again,
// after the real controller has written something else than the engine expected. A controller does not watch those
// znodes, but reads the ones that an ISR change notification lists. So the rereader makes up such a notification,
// the phantom. The zero value has nothing to reread.
type stateRereader struct {
	stale    []model.TopicPartition // for the next phantom
	phantom  []byte                 // the data of the present one; nil once the engine has deleted it
	toVerify []model.TopicPartition // announced, but not yet checked by findMismatch
}

// markStale notes that the engine's leader and ISR of a partition may be outdated.
func (r *stateRereader) markStale(tp model.TopicPartition) { r.stale = append(r.stale, tp) }

// createPhantom lists the stale partitions in a new phantom. It returns false if there are none, or if the engine has
// not finished with the last phantom. With verify, findMismatch checks them afterwards.
func (r *stateRereader) createPhantom(verify bool) bool {
	if len(r.stale) == 0 || r.phantom != nil {
		return false
	}
	r.phantom = model.EncodeIsrChange(r.stale)
	if verify {
		r.toVerify = append(r.toVerify, r.stale...)
	}
	r.stale = nil
	return true
}

func (r *stateRereader) hasPhantom() bool { return r.phantom != nil }

// readPhantom answers the engine's read of phantomPath.
func (r *stateRereader) readPhantom() model.OpResult {
	if r.phantom == nil {
		return model.OpResult{Code: model.CodeNoNode}
	}
	return model.OpResult{Data: r.phantom}
}

func (r *stateRereader) deletePhantom() { r.phantom = nil }

// findMismatch reports whether rereading was not enough: the engine has a partition online without a live leader, or
// offline with one. Only a new engine corrects that. Each partition is checked once.
func (r *stateRereader) findMismatch(e *engine.Engine) bool {
	partitions := r.toVerify
	r.toVerify = nil
	if len(partitions) == 0 {
		return false
	}
	v := e.View()
	return slices.ContainsFunc(partitions, func(tp model.TopicPartition) bool {
		p := v.Partition(tp)
		if p == nil || p.Leadership == nil || v.IsQueued(tp.Topic) { // a topic that is queued for deletion has no leaders
			return false
		}
		return (p.State == model.OnlinePartition) != v.IsLive(p.Leadership.Leader)
	})
}

// rereadStates notifies the engine of a new phantom, and reports whether one was needed.
func (tr *tracker) rereadStates() bool {
	if !tr.run.watches.Watching(model.IsrChangeNotificationPath, model.OpChildren) {
		return false
	}
	created := tr.run.rereader.createPhantom(!tr.run.quiet)
	if created {
		tr.fireWatch(model.IsrChangeNotificationPath, model.NodeChildrenChanged)
	}
	return created
}
