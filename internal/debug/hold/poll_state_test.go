package hold_test

import (
	"maps"
	"slices"
	"testing"

	"kstate/model"
)

// A paused controller doesn't notice brokers coming and going, so the Hold polls their registrations.
// These tests check what it reports from those polls.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// Each change in this test is more urgent than those before it.
func TestDescribeBrokerChangeNamesMostUrgent(t *testing.T) {
	const generic = "a broker has"
	r := newRig(t)
	r.killBroker(1)
	r.run()
	r.pause()
	wantDescription := func(phrase string) {
		t.Helper()
		r.noticeChanges()
		wantPhrase(t, "DescribeBrokerChange", r.hold.DescribeBrokerChange(), phrase)
	}
	wantDescription(generic)

	r.killBroker(4) // has no replica
	wantDescription(generic)

	r.startBroker(1)
	wantDescription("broker 1 is back")

	r.restartBroker(2)
	wantDescription("broker 2 has restarted")

	r.killBroker(3)
	wantDescription("broker 3 is down")
}

func TestCorrectBrokersFollowsPolledRegistrations(t *testing.T) {
	const registered, unregistered = 1, 2
	r := newRig(t)
	corrected := func(id int32, state model.BrokerState) model.BrokerState {
		brokers := []model.BrokerStatus{{ID: id, State: state}}
		r.hold.CorrectBrokers(brokers)
		return brokers[0].State
	}
	wantEqual(t, "before any poll", corrected(registered, model.BrokerLive), model.BrokerLive)

	r.pause()
	r.killBroker(unregistered)
	r.noticeChanges()

	tests := []struct{ state, wantIfRegistered, wantOtherwise model.BrokerState }{
		{state: model.BrokerLive, wantIfRegistered: model.BrokerLive, wantOtherwise: model.BrokerDead},
		{state: model.BrokerShuttingDown, wantIfRegistered: model.BrokerShuttingDown, wantOtherwise: model.BrokerDead},
		{state: model.BrokerDead, wantIfRegistered: model.BrokerLive, wantOtherwise: model.BrokerDead},
		{state: model.BrokerRunning, wantIfRegistered: model.BrokerLive, wantOtherwise: model.BrokerRunning},
		{state: model.BrokerKilled, wantIfRegistered: model.BrokerKilled, wantOtherwise: model.BrokerDown},
	}
	for _, tt := range tests {
		wantEqual(t, string(tt.state)+" and registered", corrected(registered, tt.state), tt.wantIfRegistered)
		wantEqual(t, string(tt.state)+" and not registered", corrected(unregistered, tt.state), tt.wantOtherwise)
	}
}

func TestBrokersArePolledUntilDelayedChangeIsHandled(t *testing.T) {
	r := newRig(t)
	// polledBrokers returns nil unless the Hold is polling the brokers.
	polledBrokers := func() []int32 {
		r.noticeChanges()
		return slices.Sorted(maps.Keys(r.hold.RegisteredEpochs()))
	}

	r.killBroker(4)
	wantEqual(t, "without a pause", polledBrokers(), nil)

	r.pause()
	wantEqual(t, "during the pause", polledBrokers(), []int32{1, 2, 3})

	// The pause ends, but a second broker dies before the controller has caught up.
	r.pauseBefore(endOf("BrokerChange"))
	r.unpause()
	r.killBroker(3)
	wantEqual(t, "at the end of the first change", polledBrokers(), []int32{1, 2})

	r.runUpTo(startOf("BrokerChange"))
	wantEqual(t, "before the second change", polledBrokers(), []int32{1, 2})

	r.run()
	wantEqual(t, "after both changes", polledBrokers(), nil)

	r.clientMarksForDeletion("t")
	r.pauseBefore(nextPartitionTransition)
	wantEqual(t, "during a pause without a broker change", polledBrokers(), nil)
}

func TestBrokersAreNotPolledOnStandby(t *testing.T) {
	r := newRig(t)
	r.makeBroker2Controller()
	r.pauseBefore(startOf("ControllerChange"))
	r.killBroker(3)
	r.noticeChanges()

	r.unpause()
	r.runUpTo(startOf("BrokerChange")) // the controller has resigned by then

	wantEqual(t, "RegisteredEpochs", r.hold.RegisteredEpochs(), nil)
}
