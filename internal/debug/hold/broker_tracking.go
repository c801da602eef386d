package hold

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file notices brokers that stop or start, from the controller's watches and from its steps. A broker
// that goes down is recorded in h.departures. While the controller is held (paused or slowed down), the
// Hold also polls ZooKeeper for the brokers itself; h.polls schedules those reads.

// trackBrokerWatch updates h if the watch reports that a broker has stopped or started. A held
// controller won't handle that change for a while, so h starts polling the brokers itself.
func (h *Hold) trackBrokerWatch(watch *model.WatchFired) {
	ref := znode.ParsePath(watch.Path)
	died := watch.Kind == model.NodeDeleted && ref.Kind == znode.BrokerKind
	if died {
		h.departures.add(ref.Broker, h.opt.IsHeld())
	}

	brokersChanged := died || watch.Path == znode.BrokerIDsPath
	if brokersChanged && (h.opt.IsHeld() || h.polls.watchesBrokers) {
		h.polls.watchBrokers()
	}
}

// trackBrokers updates h if step reads the broker list or opens or closes a broker channel. Such a step
// invalidates any ZooKeeper poll in progress, because the poll's data may be older than the controller's.
func (h *Hold) trackBrokers(step model.Step) {
	switch step := step.(type) {
	case *model.Call:
		if step.Ops[0].Path == znode.BrokerIDsPath {
			h.polls.expire()
		}

	case *model.Link:
		h.polls.expire()
		switch {
		case step.Up:
			h.departures.link(step.Broker)
		case isBrokerChange(*h.engine.Current()):
			// The controller closes the channel because it has found the broker dead or restarted.
			const duringHold = false
			h.departures.add(step.Broker.ID, duringHold)
		default:
			h.departures.unlink(step.Broker.ID)
		}
	}
}

func isBrokerChange(q model.QueuedEvent) bool {
	_, ok := q.Event.(*model.BrokerChange)
	return ok
}

// forgetHandledBrokerChanges stops tracking the broker changes that the controller has caught up with by
// completing event.
func (h *Hold) forgetHandledBrokerChanges(event model.Event) {
	if len(h.departures.gone) > 0 {
		h.departures.forgetHandled(h.engine.View())
	}

	_, handledBrokerChange := event.(*model.BrokerChange)
	if handledBrokerChange || event.State() == model.StateControllerChange {
		h.stopWatchingBrokers()
	}
}
