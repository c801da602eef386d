package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A departure is a broker's death or restart that the controller has not handled yet. The Hold tracks them in
// case it has to drop the paused controller's next step.
// The new epoch would not notice a restart, and would keep the broker in the ISRs.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.
// runUpTo also goes to a step, but without a pause by the operator.

func TestDeparturesStayInOrderUntilHandled(t *testing.T) {
	// Brokers 3 and 1 go down while the controller is still handling the death of broker 4.
	r := newRig(t)
	r.killBroker(4)
	r.pauseBefore(endOf("BrokerChange"))
	r.restartBroker(3)
	r.killBroker(1, 3)
	r.noticeChanges()
	r.wantDepartedBrokers(4, 3, 1)

	// Once that event has ended, broker 4 has been handled.
	r.pauseBefore(startOf("BrokerChange"))
	r.noticeChanges()
	r.wantDepartedBrokers(3, 1)

	// The controller handles the others when it resumes.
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

// No watch names the dead broker, and without a pause the Hold doesn't read ZooKeeper. It can learn of the
// death only from the controller's steps.
func TestDepartureThatOnlyControllerFindsIsKept(t *testing.T) {
	// Broker 5 dies while the controller is handling its startup, and doesn't watch it yet.
	r := newRig(t)
	r.startBroker(5)
	r.runUpTo(nextRequestToBroker)
	r.killBroker(5)

	// Stop in the middle of the next event, which has found the broker dead.
	r.runUpTo(startOf("BrokerChange"))
	r.runUpTo(nextRequestToBroker)
	r.noticeChanges()

	r.wantDepartedBrokers(5)
}

func TestDepartureOfUnknownBrokerIsIgnored(t *testing.T) {
	r := newRig(t)
	r.pause()

	r.fireRegistrationWatch(5) // as if a broker 5 had died
	r.noticeChanges()

	r.wantNoDepartedBrokers()
}

func TestRewrittenRegistrationIsNotDeparture(t *testing.T) {
	r := newRig(t)
	r.pause()

	registration, _, _ := r.store.Get(znode.BrokerIDPath(1))
	r.putZnode(znode.BrokerIDPath(1), registration)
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
	r.pauseWhileHandlingRestartOfBroker3()

	r.killBroker(3)
	r.noticeChanges()

	r.wantDepartedBrokers(3)
}

// pauseWhileHandlingRestartOfBroker3 restarts broker 3 during a pause, and steps the controller until it is
// about to bring that broker's replica back online.
func (r *rig) pauseWhileHandlingRestartOfBroker3() {
	r.t.Helper()
	r.pause()
	r.restartBroker(3)
	r.pauseBefore("move replica t-0@3 OfflineReplica -> OnlineReplica")
}

func TestDepartureOutlivesDroppedEvent(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)

	// The operator abandons the election. That cuts the BrokerChange event short.
	r.mustRequestDrop(command.DropStep{Abandon: true})
	r.runUpTo(startOf("NewTerm")) // the event that starts the new epoch
	r.noticeChanges()

	r.wantDepartedBrokers(1)
}

func TestDropRemovesRestartedLeaderFromISR(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(1, 2, 4)
	r.pauseBefore(startOf("ApiPartitionReassignment"))
	r.restartBroker(1)

	r.operatorAbandonsRequest() // drops the step and withdraws the reassignment

	r.wantLeaderAndISR(2, []int32{2, 3})
	r.wantDropMessage("broker 1 went down and left every ISR that had another member")
}

func TestQuittingRemovesRestartedLeaderFromISR(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.pauseBefore(leaderAndISRWrite)
	r.startBroker(1)

	r.quit() // drops the step, and elects nobody

	r.wantLeaderAndISR(model.NoLeader, []int32{2, 3})
	wantEqual(t, "the drop's error", r.dropOutcome.Err, nil)
}

// A controller that has lost its role can't change the ISR, so all that is left is to warn the operator.
func TestLosingRoleWarnsOfRestartedBroker(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.restartBroker(1)

	r.putZnode(znode.ControllerPath, controllerZnodeOf(2)) // broker 2 takes over
	r.endPause(hold.ByLosingRole)

	r.wantLeaderAndISR(1, []int32{1, 2, 3})
	r.wantDropMessage("can't detect a restart of broker 1", "records can be lost in t-0")
}

// Until it has connected to the brokers, a new controller would not notice one of them restarting.
func TestFailoverMustNotPauseBeforeConnectingToBrokers(t *testing.T) {
	r := newRig(t)
	r.triggerFailover()

	for _, step := range []string{zkGetChildren("/brokers/ids"), connectionToBroker(1), connectionToBroker(4)} {
		r.pauseBefore(step)
		wantEqual(t, "pausing is unsafe before "+step, r.hold.MustNotHold(), true)
	}

	r.pauseBefore(zkGetChildren("/admin/delete_topics"))
	wantEqual(t, "pausing is unsafe with all brokers connected", r.hold.MustNotHold(), false)
}
