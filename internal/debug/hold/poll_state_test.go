package hold_test

import (
	"maps"
	"slices"
	"testing"

	"kstate/model"
)

func TestBrokerChangeNamesTheMostUrgent(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.run()
	r.held = true
	want := func(text string) {
		t.Helper()
		r.notice()
		wantPhrase(t, "the change", r.DescribeBrokerChange(), text)
	}
	want("a broker has")
	r.kill(4) // has no replica
	want("a broker has")
	r.start(1)
	want("broker 1 is back")
	r.restart(2)
	want("broker 2 has restarted")
	r.kill(3)
	want("broker 3 is down")
}

func TestBrokersAreShownAsZooKeeperHasThem(t *testing.T) {
	r := newRig(t)
	corrected := func(id int32, state model.BrokerState) model.BrokerState {
		brokers := []model.BrokerStatus{{ID: id, State: state}}
		r.CorrectBrokers(brokers)
		return brokers[0].State
	}
	wantEqual(t, "without news", corrected(1, model.BrokerLive), model.BrokerLive)
	r.held = true
	r.kill(2)
	r.notice()
	for _, c := range []struct{ remembered, ifRegistered, otherwise model.BrokerState }{
		{model.BrokerLive, model.BrokerLive, model.BrokerDead},
		{model.BrokerShuttingDown, model.BrokerShuttingDown, model.BrokerDead},
		{model.BrokerDead, model.BrokerLive, model.BrokerDead},
		{model.BrokerRunning, model.BrokerLive, model.BrokerRunning},
		{model.BrokerKilled, model.BrokerKilled, model.BrokerDown},
	} {
		wantEqual(t, string(c.remembered)+" and registered", corrected(1, c.remembered), c.ifRegistered)
		wantEqual(t, string(c.remembered)+" and not registered", corrected(2, c.remembered), c.otherwise)
	}
}

func TestBrokersAreWatchedFromAHeldChangeUntilItIsHandled(t *testing.T) {
	r := newRig(t)
	want := func(when string, brokers ...int32) {
		t.Helper()
		r.notice()
		wantEqual(t, when, slices.Sorted(maps.Keys(r.RegisteredEpochs())), brokers)
	}
	r.kill(4)
	want("without a hold")
	r.held = true
	want("held", 1, 2, 3)
	r.holdAt("end BrokerChange")
	r.held = false
	r.kill(3)
	want("before the controller has caught up", 1, 2)
	r.runTo("begin BrokerChange")
	want("before the second change", 1, 2)
	r.run()
	want("afterwards")
	r.mark("t")
	r.holdAt("move partition")
	want("held for something else")
}

func TestBrokersAreNotWatchedOnStandby(t *testing.T) {
	r := newRig(t)
	r.usurp()
	r.holdAt("begin ControllerChange")
	r.kill(3)
	r.notice()
	r.held = false
	r.runTo("begin BrokerChange")
	wantEqual(t, "registered", r.RegisteredEpochs(), nil)
}
