package hold

import (
	"maps"
	"slices"

	"kstate/model"
)

// departures tracks the brokers that have gone down since the controller last completed a BrokerChange event
// or a failover, even if they have since come back. It keeps them in the order in which they went down,
// because neither a BrokerChange event nor a new controller can determine that order.
type departures struct {
	connected map[int32]int64 // the epochs of the brokers that the controller has a channel to, until they go down
	gone      []departure     // oldest first
}

// A departure records that a broker's registration with a given epoch has ended.
type departure struct {
	broker     int32
	epoch      int64
	duringHold bool // it happened during the current pause or slow motion; see DeadBroker
}

// link records that the controller has opened a channel to b.
func (d *departures) link(b model.Broker) { d.connected[b.ID] = b.Epoch }

// unlink stops tracking broker without recording a departure.
func (d *departures) unlink(broker int32) { delete(d.connected, broker) }

// add records that broker has gone down. It does nothing if the controller has no channel to the
// broker or the departure is already recorded.
func (d *departures) add(broker int32, duringHold bool) {
	if epoch, ok := d.connected[broker]; ok {
		d.gone = append(d.gone, departure{broker: broker, epoch: epoch, duringHold: duringHold})
		d.unlink(broker)
	}
}

// compare checks the connected brokers against the given registrations and records a departure for each
// broker that is missing or has a different epoch. Watches alone could miss these departures, because the
// controller watches a new broker only after it has finished handling the broker's startup.
func (d *departures) compare(registeredEpochs map[int32]int64, duringHold bool) {
	for _, broker := range slices.Sorted(maps.Keys(d.connected)) {
		if registeredEpochs[broker] != d.connected[broker] {
			d.add(broker, duringHold)
		}
	}
}

// forgetHandled removes the departures that the controller has handled. A departure counts as
// handled once the controller's in-memory state no longer has that broker with the same epoch.
// forgetHandled is called after each completed event.
func (d *departures) forgetHandled(view *model.View) {
	d.gone = slices.DeleteFunc(d.gone, func(gone departure) bool {
		known := view.Broker(gone.broker)
		return known == nil || known.Epoch != gone.epoch
	})
}

// endHold keeps the recorded departures from being attributed to a later hold.
func (d *departures) endHold() {
	for i := range d.gone {
		d.gone[i].duringHold = false
	}
}

// DepartedBrokers returns the brokers that have gone down and whose departure the controller hasn't handled
// yet. They are listed in the order in which they first went down. Dropping the pending step
// would remove them from the ISRs.
func (h *Hold) DepartedBrokers() (brokers []int32) {
	for _, gone := range h.departures.gone {
		if !slices.Contains(brokers, gone.broker) {
			brokers = append(brokers, gone.broker)
		}
	}
	return brokers
}

// DeadBroker returns a broker that hosts replicas and has died during the current pause or slow motion. It
// returns model.NoBroker if there is none. Replicas assigned to the broker after it died also count.
//
// A call while the controller is running freely records that the last pause has ended.
func (h *Hold) DeadBroker() int32 {
	if !h.opt.IsHeld() {
		h.departures.endHold()
		return model.NoBroker
	}

	for _, gone := range h.departures.gone {
		if !gone.duringHold {
			continue
		}
		view := h.engine.View()
		known := view.Broker(gone.broker)
		restartIsKnown := known != nil && known.Epoch != gone.epoch
		if view.Hosts(gone.broker) > 0 && !restartIsKnown {
			return gone.broker
		}
	}
	return model.NoBroker
}

// EndHold records that a pause has ended, so that the deaths during it don't end the next one too.
// That one may begin at the very next step, before DeadBroker sees the controller run.
func (h *Hold) EndHold() { h.departures.endHold() }

// MustNotHold reports whether it is unsafe to pause the controller now. On a real cluster, pausing
// is unsafe during a failover until the controller has connected to the brokers. The controller
// wouldn't notice a broker restarting during such a pause. It would keep the broker in the ISRs
// even if the broker had lost the end of its log.
func (h *Hold) MustNotHold() bool {
	_, isConnecting := h.engine.At().(*model.Link)
	isNotConnectedYet := isConnecting || !h.work.openedChannel
	return h.opt.HasRealBrokers && h.isFailingOver() && isNotConnectedYet
}
