package hold_test

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// The Hold follows a paused controller, to show the operator the election, deletion or reassignment that it is
// working on or about to start. These tests check which request that is, and when the Hold forgets one.
//
//	held request   the request that is shown, and that the operator may abandon
//	unwritten      describes a held request that has changed nothing in ZooKeeper yet
//	outdated       describes a step that must not be taken, for example because its request was withdrawn
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. stepThrough takes all its steps, and leaves it paused too.
// The checks first let the Hold see what has just happened. Between two actions, noticeChanges does that, and
// so fixes the order in which they are queued.

func TestRequestIsFoundWhileItsPartitionIsBeingCreated(t *testing.T) {
	r := newRig(t)
	r.addPartitionT1(onBrokers(1))
	r.pauseBefore(nextReplicaTransition)

	r.clientSends(reassignment(moveTo(t1, 3)))

	r.wantUnwrittenRequest("the reassignment of t-1")
}

func TestRequestToMoveBackIsNewRequest(t *testing.T) {
	r := newRig(t)
	r.clientSends(reassignment(moveTo(t0, 3, 2)))
	r.stepThrough()

	r.clientSends(reassignment(moveTo(t0, 1, 2, 3)))
	r.wantUnwrittenRequest("the reassignment of t-0")

	// Abandoning it undoes only the second reassignment.
	r.pauseBefore(responseToClient)
	r.operatorAbandonsRequest()
	r.wantReplicas(3, 2)
}

func TestFinishedDeletionIsForgottenEvenIfTopicIsRecreated(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.stepThrough()

	r.writeTopicT(onBrokers(1)) // creates t anew
	r.stepThrough()

	wantEqual(t, "held request", r.hold.Request(), nil)
}

func TestRequestBehindOtherWorkIsFound(t *testing.T) {
	t.Run("behind an ISR change", func(t *testing.T) {
		r := newRig(t)
		r.createTopic("u", onBrokers(1))
		r.leaderProposesISR(1, 2)
		r.pauseBefore(endOf("AlterPartition"))
		r.wantNoHeldRequest() // an ISR change writes the state znode, as an election does, but can't be abandoned

		// A client's request is queued, and then the operator asks to delete u. The client's stays first.
		r.clientSends(reassignment(moveTo(t0, 4, 2)))
		r.noticeChanges()
		r.operatorRequestsSteppedDeletion("u")
		r.wantUnwrittenRequest("the reassignment of t-0")
	})

	t.Run("behind the deletion of an unknown topic", func(t *testing.T) {
		r := newRig(t)
		r.clientMarksForDeletion("typo")
		r.noticeChanges()

		r.clientSends(reassignment(moveTo(t0, 4, 2)))

		r.wantUnwrittenRequest("the reassignment of t-0")
	})
}

// Removing a request's znode normally outdates the steps that carry the request out. But a controller that has
// failed to read the znode is not carrying anything out.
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
			r.pauseBefore(zkGet(znode.PreferredReplicaElectionPath))

			r.deleteZnode(znode.PreferredReplicaElectionPath)
			r.finishStepWith(tt.readResult) // the pending read gets this result

			r.wantStepNotOutdated()
		})
	}
}

func TestRequestZnodeMayBeRemovedOnceItIsCarriedOut(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0ByZnodeTo(2, 1, 3) // only reorders the replicas, so it finishes at once
	r.pauseBefore(zkDelete(znode.ReassignPartitionsPath))

	r.deleteZnode(znode.ReassignPartitionsPath)

	r.wantStepNotOutdated()
}

func TestWithdrawnRequestDoesNotOutdateLaterEvents(t *testing.T) {
	// An election is withdrawn during a pause, and its outdated step is dropped when the pause times out.
	r := newRig(t)
	requestPreferredElectionByZnode(r)
	r.pauseBefore(leaderAndISRWrite)
	r.deleteZnode(znode.PreferredReplicaElectionPath)
	r.resumeByTimer()

	r.clientSends(reassignment(moveTo(t0, 4, 2)))
	r.pauseBefore(startOfEvent)

	r.wantStepNotOutdated()
}
