package observe

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// checkFlaps emits an event for each broker or replica that has started flapping: a broker that keeps
// registering, or a replica that keeps dropping out of the ISR. It shows no notice, because the
// dashboard's diagnosis reports flapping.
func (o *Observer) checkFlaps(now int64) {
	before := o.cluster.Flaps()
	changed := o.flaps.Update(o.cluster, now)
	if !changed {
		return
	}
	after := o.cluster.Flaps()

	for _, id := range slices.Sorted(maps.Keys(after.Registrations)) {
		if before.Registrations[id] == 0 {
			o.out.emit(Event{
				Type:   FlappingEvent,
				At:     now,
				What:   "broker",
				Broker: &id,
				Reason: flapReason("registered", after.Registrations[id]),
			})
		}
	}

	for _, replica := range slices.SortedFunc(maps.Keys(after.ISRExits), model.Replica.Compare) {
		if before.ISRExits[replica] == 0 {
			o.out.emit(Event{
				Type:      FlappingEvent,
				At:        now,
				What:      "replica",
				Topic:     replica.Topic,
				Partition: &replica.Partition,
				Broker:    &replica.Broker,
				Reason:    flapReason("dropped out of the ISR", after.ISRExits[replica]),
			})
		}
	}
}

func flapReason(action string, times int) string {
	return fmt.Sprintf("it has %s %d times within %.0f minutes", action, times, state.FlapWindow.Minutes())
}
