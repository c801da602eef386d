package hold_test

import (
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func TestMoveIsDescribedAtEachStage(t *testing.T) {
	const unwritten, written = "Nothing has been written", "new assignment is in ZooKeeper"
	replaceRunning := func(r *rig) {
		r.move(2, 1, 2, 3, 4)
		r.run()
		askMove(r)
	}
	for name, c := range map[string]struct {
		cause    func(*rig)
		at, done string
		inMemory bool
	}{
		"queued":               {askMove, "begin", unwritten, true},
		"written":              {askMove, stateWrite, written, false},
		"between its events":   {askMove, "begin LeaderAndIsrResponse", written, false},
		"by znode, queued":     {askMoveByZnode, "begin", unwritten, false},
		"by znode, written":    {askMoveByZnode, stateWrite, written, false},
		"in place of another":  {replaceRunning, "begin", unwritten, true},
		"about to be complete": {completeMove, "move replica t-0@2 OnlineReplica -> OfflineReplica", written, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.assign([]int32{1, 2, 3}, []int32{1})
			r.run()
			c.cause(r)
			r.holdAt(c.at)
			held := r.request()
			wantEqual(t, "what", held.What, "the reassignment of t-0")
			wantPhrase(t, "done", held.Done, c.done)
			wantEqual(t, "in part too late", strings.Contains(held.Done, "too late"), false)
			wantEqual(t, "in memory", held.InMemory, c.inMemory)
			wantEqual(t, "ZooKeeper has something to withdraw", held.Withdrawal.Reassignments != nil, !c.inMemory)
		})
	}
}

func TestMoveIsTooLateOnceTheOldReplicasCannotReturn(t *testing.T) {
	r := newRig(t)
	completeMove(r)
	r.holdAt("end AlterPartition")
	wantPhrase(t, "deleted", r.request().TooLate, "told to delete the old replicas")

	r = newRig(t)
	r.move(1, 4)
	r.run()
	r.admit(1, 2, 3, 4)
	r.holdAt("move replica t-0@1 OfflineReplica -> ReplicaDeletionStarted")
	wantPhrase(t, "out of sync", r.request().TooLate, "none of the original replicas is in sync")
}

func TestMoveOfSeveralPartitionsIsAbandonedAsFarAsPossible(t *testing.T) {
	r := newRig(t)
	r.assign([]int32{1, 2, 3}, []int32{1, 2})
	r.create("u", 1, 2)
	r.create("v", 1, 2)
	r.moveAll(1, moveTo(t0, 4), moveTo(t1, 4), moveTo(u0, 1), moveTo(model.TP("v", 0), 1))
	r.holdAt("reply")
	held := r.request()
	wantPhrase(t, "done", held.Done, "too late for u-0 and v-0")
	wantPhrase(t, "returns", held.Returns, "Each partition reverts")
	wantEqual(t, "withdrawn", held.Withdrawal.Reassignments, []model.ReassignmentTarget{moveTo(t0, 1, 2, 3), moveTo(t1, 1, 2)})
}

func TestMoveIsNoLongerHeldOnceItIsOver(t *testing.T) {
	for name, cause := range map[string]func(*rig){
		"complete": func(r *rig) { r.move(1, 1, 2) },
		"refused":  func(r *rig) { r.move(1, 7) },
		"running without a hold": func(r *rig) {
			r.held = false
			askMove(r)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.held = true
			cause(r)
			r.run()
			r.wantNoRequest()
		})
	}
}

func TestMoveThatIsRunningIsNoPartOfOtherEvents(t *testing.T) {
	r := newRig(t)
	askMove(r)
	r.run()
	r.moveAll(2, model.ReassignmentTarget{TopicPartition: t0, Cancel: true})
	r.holdAt("call")
	r.wantNoRequest()
}

func TestMoveOfAHealthyPartitionLeavesUncleanElectionOn(t *testing.T) {
	r := newRig(t)
	r.configure(model.UncleanSetting, "true")
	askMove(r)
	r.holdAt("reply")
	wantEqual(t, "forbidden", r.request().Withdrawal.ForbidUnclean, nil)
}

func TestMoveByZnodeCanBeAbandonedBeforeTheMirrorHasIt(t *testing.T) {
	r := newRig(t, withoutZnodes)
	askMoveByZnode(r)
	r.holdAt(stateWrite)
	r.abandon()
	r.wantReplicas(1, 2, 3)
}

func TestCopyOfAControllerKnowsWhatItsMoveReplaces(t *testing.T) {
	r := newRig(t)
	adopt := func(begun *model.View) *hold.Hold {
		h := hold.New(hold.Options{Engine: r.engine, IsHeld: func() bool { return true }})
		h.Adopt(begun, r.engine.View().Brokers())
		return h
	}
	wantEqual(t, "idle", adopt(nil).Request(), nil)
	r.kill(3)
	r.holdAt("call")
	wantEqual(t, "in another event", adopt(r.ViewAtEventStart()).Request(), nil)
	r.run()
	askMove(r)
	r.holdAt("call")
	wantEqual(t, "without the earlier memory", adopt(nil).Request(), r.request())
	r.holdAt(stateWrite)
	wantEqual(t, "after the write", adopt(r.ViewAtEventStart()).Request(), r.request())
}

func TestMoveIsAcceptedOnlyByASuccessForItsRequest(t *testing.T) {
	r := newRig(t)
	askMove(r)
	r.holdAt("reply")
	for id, code := range map[uint64]model.KafkaError{1: model.ErrUnknownServerError, 2: model.ErrNone} {
		answer := &model.AlterPartitionReassignmentsResponse{Partitions: []model.PartitionError{{TopicPartition: t0, Error: code}}}
		r.Replied(&model.Reply{RequestID: id, Response: answer})
	}
	wantEqual(t, "told yes", strings.Contains(r.request().Done, saysToldYes), false)
}

func TestMoveOfAnotherPartitionIsANewRequest(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	r.held = true
	askMove(r)
	r.run()
	r.moveAll(2, moveTo(u0, 4, 2))
	r.wantUnwritten("the reassignment of u-0")
}

func TestMoveStaysHeldBehindARequestThatMovesNothing(t *testing.T) {
	for _, ask := range []func(*rig){
		func(r *rig) { r.moveAll(2, moveTo(model.TP("typo", 0), 1)) },
		func(r *rig) { r.put(model.ReassignPartitionsPath, model.EncodeReassignPartitions(nil)) },
		func(r *rig) { r.elect(2, model.PreferredElection, t0) },
	} {
		r := newRig(t)
		r.held = true
		askMove(r)
		r.run()
		ask(r)
		r.run()
		wantEqual(t, "withdrawn", r.request().Withdrawal.Reassignments, []model.ReassignmentTarget{moveTo(t0, 1, 2, 3)})
	}
}

func TestMoveIsTooLateForItsSecondCopyOnceItIsComplete(t *testing.T) {
	r := newRig(t)
	r.held = true
	r.move(1, 1, 2)
	r.run()
	r.move(2, 1, 2)
	wantPhrase(t, "too late", r.request().TooLate, "complete")
}

func TestMoveThatWasAbandonedLeavesNothingToTheNextRequest(t *testing.T) {
	r := newRig(t)
	askMove(r)
	r.holdAt("end")
	r.abandon()
	r.move(2, 4, 2)
	r.holdAt("reply")
	wantEqual(t, "told yes", strings.Contains(r.request().Done, saysToldYes), false)
}

func TestMoveCanStillBeAbandonedAfterAnotherDrop(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	askMove(r)
	r.holdAt("end")
	r.markStepped("u")
	wantEqual(t, "the refusal", r.RequestDrop(model.DropStep{}), nil)
	r.run()
	wantEqual(t, "withdrawn", r.request().Withdrawal.Reassignments, []model.ReassignmentTarget{moveTo(t0, 1, 2, 3)})
}

func TestMoveThatOnlyRemovesReplicasLeavesUncleanElectionOn(t *testing.T) {
	r := offlineWithUncleanAllowed(t)
	r.move(1, 2, 3)
	r.holdAt("reply")
	wantEqual(t, "forbidden", r.request().Withdrawal.ForbidUnclean, nil)
}

func TestMoveIsForgottenWithItsTopic(t *testing.T) {
	r := newRig(t)
	r.held = true
	askMove(r)
	r.run()
	r.usurp() // a controller that resigns forgets all topics
	r.run()
	r.wantNoRequest()
}

func TestMoveThatIsUnwrittenIsNeverTooLate(t *testing.T) {
	r := newRig(t)
	r.start(5)
	r.run()
	r.move(1, 4, 5)
	r.run()
	r.admit(1, 2, 3, 4)
	r.run()
	r.kill(1, 2, 3)
	r.run()

	r.move(2, 4)
	r.holdAt("begin")

	r.wantUnwritten("the reassignment of t-0")
}

// The way back is a reassignment too. It can't finish here, because an original replica is down.
func TestMoveThatWasAbandonedIsNotOfferedAgain(t *testing.T) {
	r := newRig(t)
	r.kill(3)
	r.run()
	askMove(r)
	r.holdAt("reply")

	r.abandon()

	r.wantNoRequest()
}

func TestMoveIsOfferedAgainIfAbandoningItFails(t *testing.T) {
	r := newRig(t)
	askMove(r)
	r.holdAt("reply")
	r.world.Fault = func(call *model.Call) *model.Result {
		if call.Writes() && call.Ops[0].Path == model.TopicPath("t") {
			return &model.Result{Ops: []model.OpResult{{Code: model.CodeNoAuth}}}
		}
		return nil
	}

	r.abandon()

	wantEqual(t, "abandoned", r.outcome.Abandoned, false)
	wantEqual(t, "what", r.request().What, "the reassignment of t-0")
}

func TestMoveToANewTargetIsNotOutdatedByAFollowersDeath(t *testing.T) {
	r := newRig(t)
	r.start(5)
	r.run()
	r.move(1, 1, 2, 4)
	r.run()
	r.move(2, 1, 2, 5)
	r.holdAt(stateWrite)

	r.kill(3)

	wantEqual(t, "all states are written", r.runTo("reply"), true)
}
