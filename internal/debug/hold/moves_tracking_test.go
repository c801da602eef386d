package hold_test

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// A reassignment takes several events. These tests check how long the Hold keeps offering it for abandoning.
// "Offered" means that it is the held request: the one that the operator sees, and could undo. Its Done field
// says what has happened so far. It is "unwritten" while it has changed nothing in ZooKeeper.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there. stepThrough takes all
// its steps, and leaves it paused too. run lets it work without a pause.

// These are targets for t-0.
var (
	withoutBroker3 = onBrokers(1, 2) // needs no new replica, so the reassignment completes at once
	withNewBroker4 = onBrokers(4, 2) // stays in progress, because broker 4 never catches up
)

// wantRevertsTo checks that abandoning the held request would put t-0 back on the given brokers.
func (r *rig) wantRevertsTo(brokers ...int32) {
	r.t.Helper()
	want := []model.ReassignmentTarget{moveTo(t0, brokers...)}
	wantEqual(r.t, "assignments to restore", r.heldRequest().Withdrawal.Reassignments, want)
}

func TestReassignmentIsNotOfferedOnceItIsOver(t *testing.T) {
	tests := []struct {
		name  string
		cause func(*rig)
	}{
		{"completed at once", func(r *rig) { r.clientReassignsT0To(withoutBroker3...) }},
		{"rejected for an unknown broker", func(r *rig) { r.clientReassignsT0To(7) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)

			tt.cause(r)
			r.stepThrough()

			r.wantNoHeldRequest()
		})
	}
}

func TestReassignmentIsNotOfferedIfItStartsAfterPause(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.unpause()

	r.clientReassignsT0To(withNewBroker4...)
	r.run()

	r.wantNoHeldRequest()
}

func TestRunningReassignmentIsNotOfferedDuringItsCancellation(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(withNewBroker4...)
	r.run()

	r.clientSends(reassignment(model.ReassignmentTarget{TopicPartition: t0, Cancel: true}))
	r.pauseBefore(nextZooKeeperCall)

	r.wantNoHeldRequest()
}

func TestReassignmentOfAnotherPartitionIsNewRequest(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.clientReassignsT0To(withNewBroker4...)
	r.stepThrough()

	r.clientSends(reassignment(moveTo(u0, 4, 2)))

	r.wantUnwrittenRequest("the reassignment of u-0")
}

func TestReassignmentStaysOfferedAfterRequestThatChangesNothing(t *testing.T) {
	tests := []struct {
		name string
		ask  func(*rig)
	}{
		{"unknown partition", func(r *rig) { r.clientSends(reassignment(moveTo(model.TP("typo", 0), 1))) }},
		{"empty znode", func(r *rig) { r.putZnode(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(nil)) }},
		{"preferred election", func(r *rig) { r.clientRequestsElection(model.PreferredElection, t0) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.clientReassignsT0To(withNewBroker4...)
			r.stepThrough()

			tt.ask(r)
			r.stepThrough()

			r.wantRevertsTo(1, 2, 3)
		})
	}
}

func TestRetryOfCompletedReassignmentIsTooLate(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(withoutBroker3...)
	r.stepThrough()

	r.clientReassignsT0To(withoutBroker3...)

	r.wantTooLateToAbandon("complete")
}

// The client of the first request got a success. Done must not claim that for the client of the second.
func TestReassignmentAfterAbandonedOneStartsAfresh(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(withNewBroker4...)
	r.pauseBefore(endOfEvent)
	r.operatorAbandonsRequest()

	r.clientReassignsT0To(withNewBroker4...)
	r.pauseBefore(responseToClient)

	wantNoPhrase(t, "Done", r.heldRequest().Done, saysClientGotSuccess)
}

func TestReassignmentStaysOfferedAfterUnrelatedDrop(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.clientReassignsT0To(withNewBroker4...)
	r.pauseBefore(endOfEvent)

	r.operatorRequestsSteppedDeletion("u") // during the pause, which lets the operator drop any step
	r.mustRequestDrop(command.DropStep{})  // withdraws only that deletion
	r.stepThrough()

	r.wantRevertsTo(1, 2, 3)
}

func TestReassignmentIsForgottenWithItsTopic(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(withNewBroker4...)
	r.stepThrough()

	r.makeBroker2Controller() // a controller that resigns forgets all topics
	r.stepThrough()

	r.wantNoHeldRequest()
}

// The way back is a reassignment too. It can't finish here, because an original replica is down.
func TestAbandonedReassignmentIsNotOfferedAgain(t *testing.T) {
	r := newRig(t)
	r.killBroker(3)
	r.run()
	r.clientReassignsT0To(withNewBroker4...)
	r.pauseBefore(responseToClient)

	r.operatorAbandonsRequest()

	r.wantNoHeldRequest()
}

func TestReassignmentIsOfferedAgainIfAbandoningFails(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(withNewBroker4...)
	r.pauseBefore(responseToClient)

	// ZooKeeper refuses to restore the assignment.
	r.world.Fault = func(call *model.Call) *model.Result {
		if call.Writes() && call.Ops[0].Path == znode.TopicPath("t") {
			return &model.Result{Ops: []model.OpResult{{Code: model.CodeNoAuth}}}
		}
		return nil
	}
	r.operatorAbandonsRequest()

	wantEqual(t, "Abandoned", r.dropOutcome.Abandoned, false)
	wantEqual(t, "What", r.heldRequest().What, "the reassignment of t-0")
}
