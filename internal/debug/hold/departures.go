package hold

import (
	"maps"
	"slices"

	"kstate/model"
)

// departures are the brokers that have gone, back or not, since the controller last completed a BrokerChange event or a
// failover. They are in the order in which they went, which that event cannot see, and a new controller cannot either.
type departures struct {
	linked map[int32]int64 // the epochs of the brokers to which the controller has a channel, unless they have gone
	gone   []departure
}

// departure is the end of one registration of a broker.
type departure struct {
	broker     int32
	epoch      int64
	duringHold bool // which has not ended yet
}

func (d *departures) link(b model.Broker) { d.linked[b.ID] = b.Epoch }
func (d *departures) unlink(broker int32) { delete(d.linked, broker) }

// add notes that a broker has gone. It ignores one that the controller has told nothing, or that has gone already.
func (d *departures) add(broker int32, duringHold bool) {
	if epoch, linked := d.linked[broker]; linked {
		d.gone = append(d.gone, departure{broker, epoch, duringHold})
		d.unlink(broker)
	}
}

// compare finds the departures that no watch has reported: the controller sets a new broker's watch last of all.
func (d *departures) compare(registered map[int32]int64, duringHold bool) {
	for _, broker := range slices.Sorted(maps.Keys(d.linked)) {
		if registered[broker] != d.linked[broker] {
			d.add(broker, duringHold)
		}
	}
}

// forgetHandled keeps the registrations that the controller still believes in, after an event that it has completed.
func (d *departures) forgetHandled(memory *model.View) {
	d.gone = slices.DeleteFunc(d.gone, func(x departure) bool {
		known := memory.Broker(x.broker)
		return known == nil || known.Epoch != x.epoch
	})
}

// Gone lists the brokers that a drop would take out of the ISRs, each at the place where it first went.
func (h *Hold) Gone() (brokers []int32) {
	for _, x := range h.departures.gone {
		if !slices.Contains(brokers, x.broker) {
			brokers = append(brokers, x.broker)
		}
	}
	return brokers
}

// DeadBroker returns a broker that has died during this hold and has replicas, also if a step has only just given it
// one. It returns model.NoBroker if there is none.
func (h *Hold) DeadBroker() int32 {
	for i := range h.departures.gone {
		x := &h.departures.gone[i]
		x.duringHold = x.duringHold && h.opt.IsHeld()
		if !x.duringHold {
			continue
		}
		memory := h.engine.View()
		known := memory.Broker(x.broker)
		isReplaced := known != nil && known.Epoch != x.epoch
		if memory.Hosts(x.broker) > 0 && !isReplaced {
			return x.broker
		}
	}
	return model.NoBroker
}

// MustNotHold reports whether a failover on a real cluster has yet to connect to the brokers. If one restarted during a
// pause before that, nobody would notice, and it would stay in the ISRs even without the end of its log.
func (h *Hold) MustNotHold() bool {
	_, links := h.engine.At().(*model.Link)
	return h.opt.Protects && h.isFailingOver() && (links || !h.work.linked)
}
