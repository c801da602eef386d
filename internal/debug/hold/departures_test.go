package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// A departure is a broker's death or restart that the controller has not handled yet. The Hold tracks them
// because a new controller epoch would not notice a restart, and would keep the broker in the ISRs.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

func TestDeparturesStayInOrderUntilHandled(t *testing.T) {
	r := newRig(t)
	r.killBroker(4) // before the pause
	r.pauseBefore(endOf("BrokerChange"))
	r.restartBroker(3)
	r.killBroker(1, 3)
	r.noticeChanges()
	r.wantDepartedBrokers(4, 3, 1)

	r.pauseBefore(startOf("BrokerChange"))
	r.noticeChanges()
	r.wantDepartedBrokers(3, 1)

	r.resumeByTimer()
	r.noticeChanges()
	r.wantNoDepartedBrokers()
}

// The controller is still handling the return of broker 3, so it doesn't watch its registration yet.
func TestDepartureIsFoundWithoutWatch(t *testing.T) {
	r := newRig(t)
	r.killBroker(3)
	r.run()
	r.startBroker(3)
	r.pauseBefore(nextReplicaTransition)

	r.restartBroker(3)
	r.noticeChanges()

	r.wantDepartedBrokers(3)
}

func TestDepartureThatOnlyControllerFindsIsKept(t *testing.T) {
	r := newRig(t)
	r.startBroker(5)
	r.runUpTo(nextRequestToBroker) // the controller doesn't watch broker 5 yet

	r.killBroker(5)
	r.runUpTo(startOf("BrokerChange"))
	r.runUpTo(nextRequestToBroker)
	r.noticeChanges()

	r.wantDepartedBrokers(5)
}

func TestDepartureOfUnknownBrokerIsIgnored(t *testing.T) {
	r := newRig(t)
	r.pause()

	r.inject(&model.WatchFired{Kind: model.NodeDeleted, Path: model.BrokerIDPath(5)})
	r.noticeChanges()

	r.wantNoDepartedBrokers()
}

func TestRewrittenRegistrationIsNotDeparture(t *testing.T) {
	r := newRig(t)
	r.pause()

	registration, _, _ := r.store.Get(model.BrokerIDPath(1))
	r.putZnode(model.BrokerIDPath(1), registration)
	r.noticeChanges()

	r.wantNoDepartedBrokers()
}

// A controller that resigns closes its connections to all brokers.
func TestResignationIsNotDeparture(t *testing.T) {
	r := newRig(t)

	r.makeBroker2Controller()
	r.pauseBefore(endOf("ControllerChange"))
	r.noticeChanges()

	r.wantNoDepartedBrokers()
}

func TestBrokerThatDepartsTwiceIsListedOnce(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.restartBroker(3)
	r.pauseBefore("move replica t-0@3 OfflineReplica -> OnlineReplica")
	wantEqual(t, "DeadBroker after its return", r.hold.DeadBroker(), model.NoBroker)

	r.killBroker(3)
	r.noticeChanges()
	r.wantDepartedBrokers(3)
	wantEqual(t, "DeadBroker", r.hold.DeadBroker(), 3)
}

func TestDepartureOutlivesDroppedEvent(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)

	r.mustRequestDrop(model.DropStep{Abandon: true})
	r.runUpTo(startOf("NewTerm"))
	r.noticeChanges()

	r.wantDepartedBrokers(1)
}

func TestDropRemovesRestartedLeaderFromISR(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(1, 2, 4)
	r.pauseBefore(startOf("ApiPartitionReassignment"))
	r.restartBroker(1)

	r.operatorAbandonsRequest()

	r.wantLeaderAndISR(2, []int32{2, 3})
	r.wantDropMessage("broker 1 went down and left every ISR that had another member")
}

func TestQuittingRemovesRestartedLeaderFromISR(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)
	r.startBroker(1)

	r.quit()

	r.wantLeaderAndISR(model.NoLeader, []int32{2, 3})
	wantEqual(t, "the drop's error", r.dropOutcome.Err, nil)
}

// A controller that has lost its role can't change the ISR, so all that is left is to warn the operator.
func TestLosingRoleWarnsOfRestartedBroker(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.restartBroker(1)

	r.putZnode(model.ControllerPath, controllerZnodeOf(2))
	r.endPause(hold.ByLosingRole)

	r.wantLeaderAndISR(1, []int32{1, 2, 3})
	r.wantDropMessage("can't detect a restart of broker 1", "records can be lost in t-0")
}

func TestDeadBrokerIgnoresDeathBeforePause(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.noticeChanges()
	r.pause()
	wantEqual(t, "after a death before the pause", r.hold.DeadBroker(), model.NoBroker)

	r.pauseBefore(endOf("BrokerChange"))
	r.killBroker(2)
	r.noticeChanges()
	wantEqual(t, "after a death during the pause", r.hold.DeadBroker(), 2)
}

func TestDeadBrokerIgnoresDeathDuringEarlierPause(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.killBroker(3)
	r.noticeChanges()
	wantEqual(t, "during the pause", r.hold.DeadBroker(), 3)

	r.unpause()
	wantEqual(t, "after the pause", r.hold.DeadBroker(), model.NoBroker)

	r.pause()
	wantEqual(t, "during the next pause", r.hold.DeadBroker(), model.NoBroker)
}

func TestDeadBrokerReportsFollowerButNotEmptyBroker(t *testing.T) {
	const follower, emptyBroker = 3, 4
	r := newRig(t)
	r.pause()

	r.killBroker(emptyBroker, follower)
	r.noticeChanges()

	wantEqual(t, "DeadBroker", r.hold.DeadBroker(), follower)
}

// Until it has connected to the brokers, a new controller would not notice one of them restarting.
func TestFailoverMustNotPauseBeforeConnectingToBrokers(t *testing.T) {
	r := newRig(t)
	r.triggerFailover()

	for _, step := range []string{zkGetChildren("/brokers/ids"), "link up broker 1", "link up broker 4"} {
		r.pauseBefore(step)
		wantEqual(t, "MustNotHold at "+step, r.hold.MustNotHold(), true)
	}

	r.pauseBefore(zkGetChildren("/admin/delete_topics"))
	wantEqual(t, "MustNotHold with all brokers connected", r.hold.MustNotHold(), false)
}
