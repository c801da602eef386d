package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// These tests check how the Hold describes a reassignment, and whether it can still be abandoned.
// The description is the held request: Done says how far it has got, Returns what abandoning would restore,
// and TooLate why that is no longer possible. Withdrawal lists the changes that would undo it.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

func TestReassignmentIsDescribedAtEachStage(t *testing.T) {
	const (
		unwritten = "Nothing has been written"
		written   = "new assignment is in ZooKeeper"
	)
	replaceRunning := func(r *rig) {
		r.clientReassignsT0To(1, 2, 3, 4)
		r.run()
		r.clientReassignsT0To(4, 2)
	}
	tests := []struct {
		name         string
		cause        func(*rig)
		pauseBefore  string
		wantDone     string
		wantInMemory bool // otherwise there is something to withdraw from ZooKeeper
	}{
		{name: "queued", cause: requestReassignment, pauseBefore: startOfEvent, wantDone: unwritten, wantInMemory: true},
		{name: "written", cause: requestReassignment, pauseBefore: leaderAndISRWrite, wantDone: written},
		{name: "between its events", cause: requestReassignment, pauseBefore: startOf("LeaderAndIsrResponse"), wantDone: written},
		{name: "by znode, queued", cause: requestReassignmentByZnode, pauseBefore: startOfEvent, wantDone: unwritten},
		{name: "by znode, written", cause: requestReassignmentByZnode, pauseBefore: leaderAndISRWrite, wantDone: written},
		{name: "replacing another", cause: replaceRunning, pauseBefore: startOfEvent, wantDone: unwritten, wantInMemory: true},
		{
			name:        "about to complete",
			cause:       completeReassignment,
			pauseBefore: "move replica t-0@2 OnlineReplica -> OfflineReplica",
			wantDone:    written,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.addPartitionT1(onBrokers(1)) // adds t-1, which doesn't move
			r.run()
			tt.cause(r)

			r.pauseBefore(tt.pauseBefore)

			held := r.heldRequest()
			wantEqual(t, "What", held.What, "the reassignment of t-0")
			wantPhrase(t, "Done", held.Done, tt.wantDone)
			wantNoPhrase(t, "Done", held.Done, "too late")
			wantEqual(t, "InMemory", held.InMemory, tt.wantInMemory)
			wantEqual(t, "there is something to withdraw", held.Withdrawal.Reassignments != nil, !tt.wantInMemory)
		})
	}
}

func TestReassignmentIsTooLateOnceOldReplicasCannotReturn(t *testing.T) {
	t.Run("they are deleted", func(t *testing.T) {
		r := newRig(t)
		completeReassignment(r)

		r.pauseBefore(endOf("AlterPartition"))

		wantPhrase(t, "TooLate", r.heldRequest().TooLate, "told to delete the old replicas")
	})

	t.Run("they have left the ISR", func(t *testing.T) {
		r := newRig(t)
		r.clientReassignsT0To(4)
		r.run()
		r.leaderProposesISR(1, 2, 3, 4)

		r.pauseBefore(logDeletionOnBroker(1, t0))

		wantPhrase(t, "TooLate", r.heldRequest().TooLate, "none of the original replicas is in sync")
	})
}

func TestUnwrittenReassignmentIsNotTooLate(t *testing.T) {
	// An earlier reassignment is still running, and all the original replicas are down.
	r := newRig(t)
	r.startBroker(5)
	r.run()
	r.clientReassignsT0To(4, 5)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4)
	r.run()
	r.killBroker(1, 2, 3)
	r.run()

	r.clientReassignsT0To(4)
	r.pauseBefore(startOfEvent)

	r.wantUnwrittenRequest("the reassignment of t-0")
}

func TestReassignmentOfSeveralPartitionsIsAbandonedAsFarAsPossible(t *testing.T) {
	r := newRig(t)
	r.addPartitionT1(onBrokers(1, 2))
	r.createTopic("u", onBrokers(1, 2))
	r.createTopic("v", onBrokers(1, 2))

	// u-0 and v-0 only lose a replica, so they finish at once.
	r.clientSends(reassignment(moveTo(t0, 4), moveTo(t1, 4), moveTo(u0, 1), moveTo(model.TP("v", 0), 1)))
	r.pauseBefore(responseToClient)

	held := r.heldRequest()
	wantPhrase(t, "Done", held.Done, "too late for u-0 and v-0")
	wantPhrase(t, "Returns", held.Returns, "Each partition reverts")
	want := []model.ReassignmentTarget{moveTo(t0, 1, 2, 3), moveTo(t1, 1, 2)}
	wantEqual(t, "assignments to restore", held.Withdrawal.Reassignments, want)
}

func TestReassignmentOfHealthyPartitionLeavesUncleanElectionOn(t *testing.T) {
	r := newRig(t)
	r.configure(model.UncleanSetting, "true")
	r.clientReassignsT0To(4, 2)

	r.pauseBefore(responseToClient)

	wantEqual(t, "ForbidUnclean", r.heldRequest().Withdrawal.ForbidUnclean, nil)
}

func TestReassignmentThatOnlyRemovesReplicasLeavesUncleanElectionOn(t *testing.T) {
	r := newOfflineUncleanRig(t)
	r.clientReassignsT0To(2, 3)

	r.pauseBefore(responseToClient)

	wantEqual(t, "ForbidUnclean", r.heldRequest().Withdrawal.ForbidUnclean, nil)
}

func TestReassignmentByZnodeCanBeAbandonedWithoutMirror(t *testing.T) {
	r := newRig(t, withoutMirror)
	r.clientReassignsT0ByZnodeTo(4, 2)
	r.pauseBefore(leaderAndISRWrite)

	r.operatorAbandonsRequest()

	r.wantReplicas(1, 2, 3)
}

// A Hold that adopts a controller in the middle of an event must describe the same request as one that
// has followed it all along.
func TestAdoptRecoversReassignmentInProgress(t *testing.T) {
	r := newRig(t)
	adoptedRequest := func(viewAtStart *model.View) *model.HeldRequest {
		h := hold.New(hold.Options{Engine: r.engine, IsHeld: func() bool { return true }})
		h.Adopt(viewAtStart, r.engine.View().Brokers())
		return h.Request()
	}
	wantEqual(t, "while idle", adoptedRequest(nil), nil)

	r.killBroker(3)
	r.pauseBefore(nextZooKeeperCall)
	wantEqual(t, "in another event", adoptedRequest(r.hold.ViewAtEventStart()), nil)

	r.run()
	r.clientReassignsT0To(4, 2)
	r.pauseBefore(nextZooKeeperCall)
	wantEqual(t, "before the write, without the earlier state", adoptedRequest(nil), r.heldRequest())

	r.pauseBefore(leaderAndISRWrite)
	wantEqual(t, "after the write", adoptedRequest(r.hold.ViewAtEventStart()), r.heldRequest())
}

func TestReassignmentIgnoresErrorsAndResponsesToOtherRequests(t *testing.T) {
	r := newRig(t)
	request := r.clientReassignsT0To(4, 2)
	r.pauseBefore(responseToClient)
	respond := func(requestID uint64, code model.KafkaError) {
		results := []model.PartitionError{{TopicPartition: t0, Error: code}}
		response := &model.AlterPartitionReassignmentsResponse{Partitions: results}
		r.hold.Replied(&model.Reply{RequestID: requestID, Response: response})
	}

	respond(request, model.ErrUnknownServerError)
	respond(request+1, model.ErrNone)

	wantNoPhrase(t, "Done", r.heldRequest().Done, saysClientGotSuccess)
}

func TestChangeOfTargetIsNotOutdatedByFollowerDeath(t *testing.T) {
	r := newRig(t)
	r.startBroker(5)
	r.run()
	r.clientReassignsT0To(1, 2, 4)
	r.run()
	r.clientReassignsT0To(1, 2, 5)
	r.pauseBefore(leaderAndISRWrite)

	r.killBroker(3)

	if !r.runUpTo(responseToClient) {
		t.Errorf("the controller stopped at %v, want it to write all states", r.engine.At())
	}
}
