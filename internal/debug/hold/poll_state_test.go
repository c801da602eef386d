package hold_test

import (
	"maps"
	"slices"
	"testing"

	"kstate/model/history"
)

// A paused controller doesn't notice brokers coming and going, so the Hold polls their registrations.
// These tests check what it reports from those polls.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there. run and runUpTo let it
// work without pausing it. noticeChanges lets the Hold see what has just happened, and poll if that is due.

// Each change in this test is more urgent than those before it.
func TestDescribeBrokerChangeNamesMostUrgent(t *testing.T) {
	const namesNoBroker = "a broker has stopped or started"
	r := newRig(t)
	r.killBroker(1)
	r.run()
	r.pause()
	wantDescription := func(phrase string) {
		t.Helper()
		r.noticeChanges()
		wantPhrase(t, "DescribeBrokerChange", r.hold.DescribeBrokerChange(), phrase)
	}
	wantDescription(namesNoBroker)

	r.killBroker(4) // has no replica
	wantDescription(namesNoBroker)

	r.startBroker(1)
	wantDescription("broker 1 is back")

	r.restartBroker(2)
	wantDescription("broker 2 has restarted")

	r.killBroker(3)
	wantDescription("broker 3 is down")
}

// CorrectBrokers updates the states that the dashboard shows for brokers. Live, ShuttingDown and Dead are what
// the paused controller believes. The others describe a broker's process in kstate's simulated cluster:
//
//	Running   It is up, but the controller doesn't count it as live.
//	Killed    It has died, but is still registered.
//	Down      It is not running, and not registered.
func TestCorrectBrokersFollowsPolledRegistrations(t *testing.T) {
	const registered, unregistered = 1, 2
	r := newRig(t)
	corrected := func(id int32, state history.BrokerState) history.BrokerState {
		brokers := []history.BrokerStatus{{ID: id, State: state}}
		r.hold.CorrectBrokers(brokers)
		return brokers[0].State
	}
	wantEqual(t, "before any poll", corrected(registered, history.BrokerLive), history.BrokerLive)

	r.pause()
	r.killBroker(unregistered)
	r.noticeChanges()

	tests := []struct{ state, wantIfRegistered, wantOtherwise history.BrokerState }{
		{state: history.BrokerLive, wantIfRegistered: history.BrokerLive, wantOtherwise: history.BrokerDead},
		{
			state:            history.BrokerShuttingDown,
			wantIfRegistered: history.BrokerShuttingDown,
			wantOtherwise:    history.BrokerDead,
		},
		{state: history.BrokerDead, wantIfRegistered: history.BrokerLive, wantOtherwise: history.BrokerDead},
		{state: history.BrokerRunning, wantIfRegistered: history.BrokerLive, wantOtherwise: history.BrokerRunning},
		{state: history.BrokerKilled, wantIfRegistered: history.BrokerKilled, wantOtherwise: history.BrokerDown},
	}
	for _, tt := range tests {
		wantEqual(t, string(tt.state)+" and registered", corrected(registered, tt.state), tt.wantIfRegistered)
		wantEqual(t, string(tt.state)+" and not registered", corrected(unregistered, tt.state), tt.wantOtherwise)
	}
}

// wantPolledBrokers checks that the Hold is polling the brokers, and finds the given ones registered.
func (r *rig) wantPolledBrokers(brokers ...int32) {
	r.t.Helper()
	r.noticeChanges()
	wantEqual(r.t, "polled brokers", slices.Sorted(maps.Keys(r.hold.RegisteredEpochs())), brokers)
}

func (r *rig) wantBrokersNotPolled() {
	r.t.Helper()
	r.wantPolledBrokers()
}

func TestBrokersArePolledOnlyOnceControllerIsPaused(t *testing.T) {
	r := newRig(t)
	r.killBroker(4)
	r.wantBrokersNotPolled()

	r.pause()

	r.wantPolledBrokers(1, 2, 3)
}

func TestBrokersArePolledUntilDelayedChangeIsHandled(t *testing.T) {
	// A pause delays the handling of broker 4's death.
	r := newRig(t)
	r.killBroker(4)
	r.noticeChanges()
	r.pauseBefore(endOf("BrokerChange"))

	// The pause ends, but a second broker dies before the controller has caught up.
	r.unpause()
	r.killBroker(3)
	r.wantPolledBrokers(1, 2)
	r.runUpTo(startOf("BrokerChange"))
	r.wantPolledBrokers(1, 2)

	// Polling stops once both deaths are handled, and a pause without a broker change doesn't restart it.
	r.run()
	r.wantBrokersNotPolled()
	r.clientMarksForDeletion("t")
	r.pauseBefore(nextPartitionTransition)
	r.wantBrokersNotPolled()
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
