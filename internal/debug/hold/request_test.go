package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func TestRequestToMoveAPartitionThatIsBeingCreated(t *testing.T) {
	r := newRig(t)
	r.assign([]int32{1, 2, 3}, []int32{1})
	r.holdAt("move replica")
	r.ask(1, &model.AlterPartitionReassignments{Partitions: []model.ReassignmentTarget{{TopicPartition: model.TP("t", 1), Target: []int32{3}}}})
	r.wantUnwritten("the reassignment of t-1")
}

func TestRequestToMoveBackIsANewOne(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.move(1, 3, 2)
	r.run()
	r.move(2, 1, 2, 3)
	r.wantUnwritten("the reassignment of t-0")
	r.holdAt("reply")
	r.abandon()
	r.wantReplicas(3, 2)
}

func TestRequestEndsWithItsTopicAlthoughThatIsCreatedAgain(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.put(model.DeleteTopicPath("t"), nil)
	r.run()
	r.assign([]int32{1})
	r.run()
	if held := r.Request(); held != nil {
		t.Errorf("the request is %+v", held)
	}
}

func TestRequestBehindOtherWorkIsFound(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	r.admit(1, 2)
	r.holdAt("end AlterPartition") // has written a state, but elected nobody
	r.wantNoRequest()
	askMove(r)
	r.notice()
	r.markStepped("u")
	r.wantUnwritten("the reassignment of t-0")

	r = newRig(t)
	r.mark("typo")
	r.notice()
	askMove(r)
	r.wantUnwritten("the reassignment of t-0")
}

func TestRequestInAZnodeThatCannotBeReadIsNoPremise(t *testing.T) {
	for _, result := range []model.Result{{Code: model.CodeConnectionLoss}, {Ops: []model.OpResult{{Code: model.CodeNoNode}}}} {
		r := newRig(t)
		askPreferredByZnode(r)
		r.holdAt("call get " + model.PreferredReplicaElectionPath)
		r.remove(model.PreferredReplicaElectionPath)
		r.Take(r.engine.At(), result)
		r.wantCurrent()
	}
}

func TestRequestInAZnodeMayBeRemovedOnceItIsCarriedOut(t *testing.T) {
	r := newRig(t)
	r.moveByZnode(2, 1, 3)
	r.holdAt("call delete " + model.ReassignPartitionsPath)

	r.remove(model.ReassignPartitionsPath)

	r.wantCurrent()
}

func TestRequestThatWasWithdrawnDoesNotOutdateLaterEvents(t *testing.T) {
	r := newRig(t)
	askPreferredByZnode(r)
	r.holdAt(stateWrite)
	r.remove(model.PreferredReplicaElectionPath)
	r.end(hold.Unattended)

	askMove(r)
	r.holdAt("begin")

	r.wantCurrent()
}
