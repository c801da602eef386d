package shadow

import (
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// The name and path of an ISR change notification that exists only for the engine, not in ZooKeeper.
const (
	fakeNotificationName = "isr_change_9999999999"
	fakeNotificationPath = znode.IsrChangeNotificationPath + "/" + fakeNotificationName
)

// A stateRereader makes the engine (the tracker's copy of the controller) reread partition state
// znodes after the real controller has written something unexpected. A controller doesn't watch
// those znodes, but it does read the ones listed in an ISR change notification. The rereader
// therefore fakes a notification:
//
//  1. markStale collects the partitions.
//  2. rereadStates lists them in the notification and fires the engine's watch.
//  3. The engine reads the notification and the states, and then deletes the notification.
//  4. The tracker calls takeUnverified and hasLeaderMismatch to see whether that was enough.
//
// The zero value has nothing to reread.
type stateRereader struct {
	stale        []model.TopicPartition // to be listed in the next notification
	notification []byte                 // the fake znode's data; nil while it doesn't exist
	unverified   []model.TopicPartition // listed in a notification, but not checked since
}

// markStale records that the engine's leader and ISR for tp may be out of date.
func (r *stateRereader) markStale(tp model.TopicPartition) { r.stale = append(r.stale, tp) }

func (r *stateRereader) hasNotification() bool { return r.notification != nil }

// readNotification serves the engine's read of fakeNotificationPath.
func (r *stateRereader) readNotification() model.OpResult {
	if !r.hasNotification() {
		return model.OpResult{Code: model.CodeNoNode}
	}
	return model.OpResult{Data: r.notification}
}

func (r *stateRereader) deleteNotification() { r.notification = nil }

// takeUnverified returns the partitions that have been reread since the last call.
func (r *stateRereader) takeUnverified() []model.TopicPartition {
	partitions := r.unverified
	r.unverified = nil
	return partitions
}

// rereadStates sends the engine a fake ISR change notification for the stale partitions, and
// reports whether it did. It sends none while the engine isn't watching for notifications or hasn't
// finished with the previous one.
func (tr *tracker) rereadStates() bool {
	r := &tr.run.rereader
	watching := tr.run.watches.Watching(znode.IsrChangeNotificationPath, model.OpChildren)
	if !watching || len(r.stale) == 0 || r.hasNotification() {
		return false
	}

	r.notification = znode.EncodeIsrChange(r.stale)
	if !tr.run.catchingUp {
		r.unverified = append(r.unverified, r.stale...)
	}
	r.stale = nil

	tr.fireWatch(znode.IsrChangeNotificationPath, model.NodeChildrenChanged)
	return true
}

// hasLeaderMismatch reports whether the engine has any of the partitions online without a live
// leader, or not online despite one. Rereading can't fix that, so the engine must be restarted.
func hasLeaderMismatch(e *engine.Engine, partitions []model.TopicPartition) bool {
	if len(partitions) == 0 {
		return false
	}

	view := e.View()
	return slices.ContainsFunc(partitions, func(tp model.TopicPartition) bool {
		p := view.Partition(tp)
		if p == nil || p.Leadership == nil {
			return false
		}
		if view.IsQueued(tp.Topic) { // a topic that is queued for deletion needs no leaders
			return false
		}
		online := p.State == model.OnlinePartition
		return online != view.IsLive(p.Leadership.Leader)
	})
}
