package shadow

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// The name and path of an ISR change notification that exists only for the engine, not in ZooKeeper.
const (
	fakeNotificationName = "isr_change_9999999999"
	fakeNotificationPath = model.IsrChangeNotificationPath + "/" + fakeNotificationName
)

// A stateRereader makes the engine reread partition state znodes after the real controller has
// written something unexpected. A controller doesn't watch those znodes, but it does read the ones
// listed in an ISR change notification. The rereader therefore creates a fake notification, called
// the phantom. The zero value has nothing to reread.
type stateRereader struct {
	stale    []model.TopicPartition // for the next phantom
	phantom  []byte                 // the data of the present one; nil once the engine has deleted it
	toVerify []model.TopicPartition // announced, but not yet checked by findMismatch
}

// markStale records that the engine's leader and ISR for tp may be out of date.
func (r *stateRereader) markStale(tp model.TopicPartition) { r.stale = append(r.stale, tp) }

// createPhantom creates a fake ISR change notification listing the stale partitions. It returns
// false if there are none or the engine hasn't finished with the previous notification. If verify
// is true, findMismatch will check the partitions afterwards.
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

func (r *stateRereader) hasNotification() bool { return r.phantom != nil }

// readNotification serves the engine's read of the fake ISR change notification at fakeNotificationPath.
func (r *stateRereader) readNotification() model.OpResult {
	if r.phantom == nil {
		return model.OpResult{Code: model.CodeNoNode}
	}
	return model.OpResult{Data: r.phantom}
}

func (r *stateRereader) deleteNotification() { r.phantom = nil }

// findMismatch reports whether the engine still has an inconsistent state for any partition that it
// has reread. A partition is inconsistent if it is online without a live leader, or offline with
// one. Only restarting the engine can fix that. Each partition is checked once.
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

// rereadStates makes the engine reread any stale partition states by sending it a fake ISR change
// notification. It reports whether it sent one.
func (tr *tracker) rereadStates() bool {
	if !tr.run.watches.Watching(model.IsrChangeNotificationPath, model.OpChildren) {
		return false
	}
	created := tr.run.rereader.createPhantom(!tr.run.catchingUp)
	if created {
		tr.fireWatch(model.IsrChangeNotificationPath, model.NodeChildrenChanged)
	}
	return created
}
