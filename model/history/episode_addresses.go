package history

import (
	"slices"

	"kstate/model"
)

// brokerAddresses holds each broker's last known endpoints, even if the broker is down. An
// episodeBuilder uses it to fill in Episode.Relocated.
type brokerAddresses map[int32][]model.Endpoint

// isRelocated reports whether a broker has kept none of its previous endpoints. Another machine may
// then have taken over its ID, with an empty disk.
func (a brokerAddresses) isRelocated(broker model.Broker) bool {
	previous := a[broker.ID]
	isPrevious := func(e model.Endpoint) bool { return slices.Contains(previous, e) }
	return len(previous) > 0 && !slices.ContainsFunc(broker.Endpoints, isPrevious)
}

// initAddresses stores the endpoints of the brokers that started before the history began. It does
// nothing if v is nil or some endpoints are already known.
func (b *episodeBuilder) initAddresses(v *model.View) {
	if v == nil || len(b.addresses) > 0 {
		return
	}
	for _, broker := range v.Brokers() {
		b.updateAddress(broker)
	}
}

// updateAddress stores a live broker's endpoints. If the broker is relocated, the open episode lists it.
func (b *episodeBuilder) updateAddress(broker model.Broker) {
	if len(broker.Endpoints) == 0 {
		return
	}
	if b.addresses.isRelocated(broker) {
		b.open.Relocated = append(slices.Clip(b.open.Relocated), broker)
	}

	if b.addresses == nil {
		b.addresses = brokerAddresses{}
	}
	b.addresses[broker.ID] = broker.Endpoints
}
