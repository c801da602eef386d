package probe

import (
	"testing"

	"kstate/model"
)

// The other brokers soon stop advertising one that has lost its registration.
func TestUnregisteredBrokerIsSoughtAtItsLastAddress(t *testing.T) {
	r := newTestRound(&Prober{}, clusterSize{brokers: 2})
	r.listener = "CLIENT"
	r.snap.LastSeen = []model.Broker{*r.view.Broker(1)}

	checkEqual(t, "address of broker 1", r.lastKnownAddresses(nil)[1], "b:301")
}
