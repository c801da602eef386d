package hold_test

import (
	"testing"

	"kstate/model"
)

// These tests check how the Hold describes a reassignment, and whether the operator can still abandon it.
// The description is the held request: Done says how far it has got, Returns what abandoning would restore,
// and TooLate why that is no longer possible. Withdrawal lists the changes that would undo it.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there.

func TestReassignmentIsDescribedAtEachStage(t *testing.T) {
	const (
		unwritten = "Nothing has been written"
		written   = "new assignment is in ZooKeeper"
	)
	requestByAPI := func(r *rig) { r.clientReassignsT0To(4, 2) }
	requestByZnode := func(r *rig) { r.clientReassignsT0ByZnodeTo(4, 2) }
	tests := []struct {
		name           string
		cause          func(*rig)
		pauseBefore    string
		wantDone       string
		wantInMemory   bool // the request is not in ZooKeeper, so it ends with the controller epoch
		wantWithdrawal bool // abandoning it takes changes in ZooKeeper
	}{
		{
			name:         "queued",
			cause:        requestByAPI,
			pauseBefore:  startOfEvent,
			wantDone:     unwritten,
			wantInMemory: true,
		},
		{
			name:           "written",
			cause:          requestByAPI,
			pauseBefore:    leaderAndISRWrite, // follows the write of the assignment
			wantDone:       written,
			wantWithdrawal: true,
		},
		{
			name:           "between its events",
			cause:          requestByAPI,
			pauseBefore:    startOf("LeaderAndIsrResponse"),
			wantDone:       written,
			wantWithdrawal: true,
		},
		{
			name:           "by znode, queued",
			cause:          requestByZnode,
			pauseBefore:    startOfEvent,
			wantDone:       unwritten,
			wantWithdrawal: true,
		},
		{
			name:           "by znode, written",
			cause:          requestByZnode,
			pauseBefore:    leaderAndISRWrite,
			wantDone:       written,
			wantWithdrawal: true,
		},
		{
			name: "replacing another",
			cause: func(r *rig) {
				r.clientReassignsT0To(1, 2, 3, 4)
				r.run()
				r.clientReassignsT0To(4, 2)
			},
			pauseBefore:  startOfEvent,
			wantDone:     unwritten,
			wantInMemory: true,
		},
		{
			name: "about to complete",
			cause: func(r *rig) {
				r.clientReassignsT0To(1, 4)
				r.run()
				r.leaderProposesISR(1, 2, 3, 4) // broker 4 has caught up
			},
			pauseBefore:    "move replica t-0@2 OnlineReplica -> OfflineReplica", // stops the old replica on broker 2
			wantDone:       written,
			wantWithdrawal: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.addPartitionT1(onBrokers(1)) // a bystander, which the description must not include
			r.run()
			tt.cause(r)

			r.pauseBefore(tt.pauseBefore)

			held := r.heldRequest()
			wantEqual(t, "What", held.What, "the reassignment of t-0")
			wantPhrase(t, "Done", held.Done, tt.wantDone)
			wantNoPhrase(t, "Done", held.Done, "too late")
			wantEqual(t, "InMemory", held.InMemory, tt.wantInMemory)
			wantEqual(t, "there is something to withdraw", held.Withdrawal.Reassignments != nil, tt.wantWithdrawal)
		})
	}
}

func TestReassignmentIsTooLateOnceOldReplicasCannotReturn(t *testing.T) {
	t.Run("they are deleted", func(t *testing.T) {
		r := newRig(t)
		r.clientReassignsT0To(1, 4)
		r.run()
		r.leaderProposesISR(1, 2, 3, 4) // broker 4 has caught up

		r.pauseBefore(endOf("AlterPartition"))

		r.wantTooLateToAbandon("told to delete the old replicas")
	})

	t.Run("they have left the ISR", func(t *testing.T) {
		r := newRig(t)
		r.clientReassignsT0To(4)
		r.run()
		r.leaderProposesISR(1, 2, 3, 4) // broker 4 has caught up

		r.pauseBefore(logDeletionOnBroker(1, t0))

		r.wantTooLateToAbandon("none of the original replicas is in sync")
	})
}

func TestUnwrittenReassignmentIsNotTooLate(t *testing.T) {
	// An earlier reassignment is still running, and all the original replicas are down.
	r := newRig(t)
	r.startBroker(5)
	r.run()
	r.clientReassignsT0To(4, 5)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4) // broker 5 still lags
	r.run()
	r.killBroker(1, 2, 3)
	r.run()

	r.clientReassignsT0To(4)
	r.pauseBefore(startOfEvent)

	r.wantUnwrittenRequest("the reassignment of t-0")
	r.wantCanBeAbandoned()
}

func TestReassignmentOfSeveralPartitionsIsAbandonedAsFarAsPossible(t *testing.T) {
	r := newRig(t)
	r.addPartitionT1(onBrokers(1, 2))
	r.createTopic("u", onBrokers(1, 2))
	r.createTopic("v", onBrokers(1, 2))

	// u-0 and v-0 only lose a replica, so they finish at once.
	v0 := model.TP("v", 0)
	r.clientSends(reassignment(moveTo(t0, 4), moveTo(t1, 4), moveTo(u0, 1), moveTo(v0, 1)))
	r.pauseBefore(responseToClient)

	held := r.heldRequest()
	wantPhrase(t, "Done", held.Done, "too late for u-0 and v-0")
	wantPhrase(t, "Returns", held.Returns, "Each partition reverts")
	want := []model.ReassignmentTarget{moveTo(t0, 1, 2, 3), moveTo(t1, 1, 2)}
	wantEqual(t, "assignments to restore", held.Withdrawal.Reassignments, want)
}

// Abandoning a reassignment turns unclean elections off for a topic if one could make a new, empty replica
// the leader. There is no such risk in this test or the next.
func TestReassignmentOfHealthyPartitionLeavesUncleanElectionOn(t *testing.T) {
	r := newRig(t)
	r.configure(model.UncleanSetting, "true")
	r.clientReassignsT0To(4, 2)

	r.pauseBefore(responseToClient)

	wantEqual(t, "topics whose unclean elections would be turned off", r.heldRequest().Withdrawal.ForbidUnclean, nil)
}

func TestReassignmentThatOnlyRemovesReplicasLeavesUncleanElectionOn(t *testing.T) {
	r := newOfflineUncleanRig(t) // all replicas of t-0 are down, and t allows unclean elections
	r.clientReassignsT0To(2, 3)

	r.pauseBefore(responseToClient)

	wantEqual(t, "topics whose unclean elections would be turned off", r.heldRequest().Withdrawal.ForbidUnclean, nil)
}

// The mirror is the Hold's local copy of the znodes. Without it, the Hold knows only what the controller reads.
func TestReassignmentByZnodeCanBeAbandonedWithoutMirror(t *testing.T) {
	r := newRig(t, withoutMirror)
	r.clientReassignsT0ByZnodeTo(4, 2)
	r.pauseBefore(leaderAndISRWrite)

	r.operatorAbandonsRequest()

	r.wantReplicas(1, 2, 3)
}

// Neither an error nor another request's success may count as telling the client that its reassignment succeeded.
func TestReassignmentIgnoresErrorsAndResponsesToOtherRequests(t *testing.T) {
	r := newRig(t)
	requestID := r.clientReassignsT0To(4, 2)
	otherRequestID := requestID + 1
	r.pauseBefore(responseToClient)

	r.hold.Replied(reassignmentReply(requestID, model.ErrUnknownServerError))
	r.hold.Replied(reassignmentReply(otherRequestID, model.ErrNone))

	wantNoPhrase(t, "Done", r.heldRequest().Done, saysClientGotSuccess)
}

func reassignmentReply(requestID uint64, code model.KafkaError) *model.Reply {
	results := []model.PartitionError{{TopicPartition: t0, Error: code}}
	return &model.Reply{RequestID: requestID, Response: &model.AlterPartitionReassignmentsResponse{Partitions: results}}
}

// The Hold stops the controller at an outdated step: one that a change during the pause has made harmful.
func TestChangeOfTargetIsNotOutdatedByFollowerDeath(t *testing.T) {
	r := newRig(t)
	r.startBroker(5)
	r.run()
	r.clientReassignsT0To(1, 2, 4)
	r.run()
	r.clientReassignsT0To(1, 2, 5)
	r.pauseBefore(leaderAndISRWrite)

	r.killBroker(3)

	// Let the controller run up to its response. It gets there only if no step on the way is outdated.
	reached := r.runUpTo(responseToClient)
	if !reached {
		t.Errorf("the controller stopped at %v, want it to write all states", r.engine.At())
	}
}
