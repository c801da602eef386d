package hold_test

import (
	"testing"

	"kstate/model"
)

// These tests check which request the Hold finds the controller working on, and when it forgets one.
// They run on the rig in rig_test.go, which starts with brokers 1 to 4 and partition t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

func TestRequestIsFoundWhileItsPartitionIsBeingCreated(t *testing.T) {
	r := newRig(t)
	r.addPartitionT1(onBrokers(1))
	r.pauseBefore(nextReplicaTransition)

	r.clientSends(reassignment(moveTo(t1, 3)))

	r.wantUnwrittenRequest("the reassignment of t-1")
}

func TestRequestToMoveBackIsNewRequest(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.clientReassignsT0To(3, 2)
	r.run()

	r.clientReassignsT0To(1, 2, 3)
	r.wantUnwrittenRequest("the reassignment of t-0")

	// Abandoning it undoes only the second reassignment.
	r.pauseBefore(responseToClient)
	r.operatorAbandonsRequest()
	r.wantReplicas(3, 2)
}

func TestFinishedDeletionIsForgottenEvenIfTopicIsRecreated(t *testing.T) {
	r := newRig(t)
	r.pause()
	r.clientMarksForDeletion("t")
	r.run()

	r.writeTopicT(onBrokers(1))
	r.run()

	wantEqual(t, "held request", r.hold.Request(), nil)
}

func TestRequestBehindOtherWorkIsFound(t *testing.T) {
	t.Run("behind an ISR change", func(t *testing.T) {
		r := newRig(t)
		r.createTopic("u", onBrokers(1))
		r.leaderProposesISR(1, 2)
		r.pauseBefore(endOf("AlterPartition")) // has written a state, but elected nobody
		r.wantNoHeldRequest()

		r.clientReassignsT0To(4, 2)
		r.noticeChanges()
		r.operatorRequestsSteppedDeletion("u") // is queued after the reassignment
		r.wantUnwrittenRequest("the reassignment of t-0")
	})

	t.Run("behind the deletion of an unknown topic", func(t *testing.T) {
		r := newRig(t)
		r.clientMarksForDeletion("typo")
		r.noticeChanges()

		r.clientReassignsT0To(4, 2)

		r.wantUnwrittenRequest("the reassignment of t-0")
	})
}

// Removing a request's znode outdates the steps that are based on it. If the read failed, none is.
func TestRequestZnodeMayBeRemovedIfReadingItFailed(t *testing.T) {
	tests := []struct {
		name       string
		readResult model.Result
	}{
		{"connection loss", model.Result{Code: model.CodeConnectionLoss}},
		{"no node", model.Result{Ops: []model.OpResult{{Code: model.CodeNoNode}}}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			requestPreferredElectionByZnode(r)
			r.pauseBefore(zkGet(model.PreferredReplicaElectionPath))

			r.deleteZnode(model.PreferredReplicaElectionPath)
			r.hold.Take(r.engine.At(), tt.readResult)

			r.wantStepNotOutdated()
		})
	}
}

func TestRequestZnodeMayBeRemovedOnceItIsCarriedOut(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0ByZnodeTo(2, 1, 3)
	r.pauseBefore(zkDelete(model.ReassignPartitionsPath))

	r.deleteZnode(model.ReassignPartitionsPath)

	r.wantStepNotOutdated()
}

func TestWithdrawnRequestDoesNotOutdateLaterEvents(t *testing.T) {
	r := newRig(t)
	requestPreferredElectionByZnode(r)
	r.pauseBefore(leaderAndISRWrite)
	r.deleteZnode(model.PreferredReplicaElectionPath)
	r.resumeByTimer()

	r.clientReassignsT0To(4, 2)
	r.pauseBefore(startOfEvent)

	r.wantStepNotOutdated()
}
