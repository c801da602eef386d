package hold_test

import (
	"slices"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func (r *rig) wantGone(brokers ...int32) {
	r.t.Helper()
	r.notice()
	if !slices.Equal(r.DepartedBrokers(), brokers) {
		r.t.Errorf("the brokers %v have gone, want %v", r.DepartedBrokers(), brokers)
	}
}

func TestDeparturesAreKeptInOrderUntilTheyAreHandled(t *testing.T) {
	r := newRig(t)
	r.kill(4) // before the hold
	r.holdAt("end BrokerChange")
	r.restart(3)
	r.kill(1, 3)
	r.wantGone(4, 3, 1)
	r.holdAt("begin BrokerChange")
	r.wantGone(3, 1)
	r.end(hold.Unattended)
	r.wantGone()
}

func TestADepartureWithoutAWatchIsFound(t *testing.T) {
	r := newRig(t)
	r.kill(3)
	r.run()
	r.start(3)
	r.holdAt("move replica")
	r.restart(3)
	r.wantGone(3)
}

func TestOnlyADeathDuringTheHoldEndsIt(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.notice()
	r.held = true
	if dead := r.DeadBroker(); dead != model.NoBroker {
		t.Errorf("broker %d died before the hold", dead)
	}
	r.holdAt("end BrokerChange")
	r.kill(2)
	r.notice()
	if dead := r.DeadBroker(); dead != 2 {
		t.Errorf("the dead broker is %d", dead)
	}
}

func TestADropTakesARestartedLeaderOutOfTheISR(t *testing.T) {
	r := newRig(t)
	r.move(1, 1, 2, 4)
	r.holdAt("begin ApiPartitionReassignment")
	r.restart(1)
	r.abandon()
	r.wantState(2, 2, 3)
	r.wantTold("broker 1 went down and left every ISR that had another member")
}

func TestQuittingTakesARestartedLeaderOutOfTheISR(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.holdAt(stateWrite)
	r.start(1)
	r.end(hold.ByResigning)
	r.wantState(model.NoLeader, 2, 3)
	if r.outcome.Err != nil {
		t.Error(r.outcome.Err)
	}
}

func TestALostRoleNamesTheBrokersThatHaveGone(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.restart(1)
	r.put(model.ControllerPath, model.EncodeController(1, 2, 1, -1))
	r.end(hold.ByLosingRole)
	r.wantState(1, 1, 2, 3)
	r.wantTold("can't detect a restart of broker 1", "records can be lost in t-0")
}

func TestTheDeathOfAFollowerEndsTheHold(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.kill(4, 3) // broker 4 has no replica
	r.notice()
	if dead := r.DeadBroker(); dead != 3 {
		t.Errorf("the dead broker is %d", dead)
	}
}

func TestDepartureOfABrokerThatWasToldNothingIsIgnored(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.accept(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(5)})
	r.wantGone()
}

func TestDepartureIsNotAChangeOfARegistration(t *testing.T) {
	r := newRig(t)
	r.held = true
	data, _, _ := r.store.Get(model.BrokerIDPath(1))
	r.put(model.BrokerIDPath(1), data)
	r.wantGone()
}

func TestDepartureIsNotTheEndOfATerm(t *testing.T) {
	r := newRig(t)
	r.usurp()
	r.holdAt("end ControllerChange")
	r.wantGone()
}

func TestDepartureThatOnlyTheControllerFindsIsKept(t *testing.T) {
	r := newRig(t)
	r.start(5)
	r.runTo("send") // its watch is not set yet
	r.kill(5)
	r.runTo("begin BrokerChange")
	r.runTo("send")
	r.wantGone(5)
}

func TestBrokerThatGoesTwiceIsListedOnce(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.restart(3)
	r.holdAt("move replica t-0@3 OfflineReplica -> OnlineReplica")
	wantEqual(t, "dead after its return is known", r.DeadBroker(), model.NoBroker)
	r.kill(3)
	r.wantGone(3)
	wantEqual(t, "dead", r.DeadBroker(), 3)
}

func TestDepartureIsNotHandledByADroppedEvent(t *testing.T) {
	r := newRig(t)
	r.kill(1)
	r.holdAt(stateWrite)
	wantEqual(t, "the refusal", r.RequestDrop(model.DropStep{Abandon: true}), nil)
	r.runTo("begin NewTerm")
	r.wantGone(1)
}

func TestFailoverIsNotHeldBeforeItWatchesTheBrokers(t *testing.T) {
	r := newRig(t)
	r.remove(model.ControllerPath)
	for _, next := range []string{"call children /brokers/ids", "link up broker 1", "link up broker 4"} {
		r.holdAt(next)
		wantEqual(t, next, r.MustNotHold(), true)
	}
	r.holdAt("call children /admin/delete_topics")
	wantEqual(t, "with all channels open", r.MustNotHold(), false)
}
