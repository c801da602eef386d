package observe

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// checkFlaps emits an event for each broker or replica that has started flapping. It shows no
// notice, because the dashboard reports flapping as a finding.
func (o *Observer) checkFlaps(now int64) {
	was := o.cluster.Flaps()
	if !o.flaps.Update(o.cluster, now) {
		return
	}
	flaps := o.cluster.Flaps()
	reason := func(what string, times int) string {
		return fmt.Sprintf("it has %s %d times within %.0f minutes", what, times, state.FlapWindow.Minutes())
	}
	for _, id := range slices.Sorted(maps.Keys(flaps.Registrations)) {
		if was.Registrations[id] == 0 {
			o.out.emit(Event{Type: FlappingEvent, At: now, What: "broker", Broker: &id, Reason: reason("registered", flaps.Registrations[id])})
		}
	}
	for _, r := range slices.SortedFunc(maps.Keys(flaps.ISRExits), model.Replica.Compare) {
		if was.ISRExits[r] == 0 {
			o.out.emit(Event{Type: FlappingEvent, At: now, What: "replica", Topic: r.Topic, Partition: &r.Partition, Broker: &r.Broker,
				Reason: reason("dropped out of the ISR", flaps.ISRExits[r])})
		}
	}
}
