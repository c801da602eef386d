package hold_test

import (
	"testing"

	"kstate/model"
)

// These tests check that abandoning a request undoes it, and what its client and the operator are told.
// Beforehand, Hold.Request describes the request: Done says what has happened so far, and Lost what
// can't be undone.
//
// They run on the rig in rig_test.go, which starts with brokers 1 to 4 and partition t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// wantReassignmentRejected checks that the client got POLICY_VIOLATION, with the reason in its message.
func (r *rig) wantReassignmentRejected(requestID uint64, reason string) {
	r.t.Helper()
	response, _ := r.lastResponse(requestID).(*model.AlterPartitionReassignmentsResponse)
	if response == nil || len(response.Partitions) != 1 {
		r.t.Fatalf("got the response %+v, want one for a single partition", response)
	}
	wantEqual(r.t, "error", response.Partitions[0].Error, model.ErrPolicyViolation)
	wantPhrase(r.t, "message", response.Message, reason)
}

func TestAbandonedReassignmentIsRejectedAtAnyStep(t *testing.T) {
	for _, step := range []string{startOf("ApiPartitionReassignment"), leaderAndISRWrite, responseToClient} {
		t.Run(step, func(t *testing.T) {
			r := newRig(t)
			request := r.clientReassignsT0To(4, 2)
			r.pauseBefore(step)

			r.operatorAbandonsRequest()

			r.wantReassignmentRejected(request, "has abandoned the reassignment of t-0")
			r.wantReplicas(1, 2, 3)
		})
	}
}

// Java's client gives up its first attempt after 30 seconds, and sends the request again.
func TestAbandoningRetryUndoesFirstAttempt(t *testing.T) {
	for _, stepOfRetry := range []string{startOf("ApiPartitionReassignment"), leaderAndISRWrite} {
		t.Run(stepOfRetry, func(t *testing.T) {
			r := newRig(t)

			// The first attempt has written its assignment when the client gives up and retries.
			firstAttempt := r.clientReassignsT0To(4, 2)
			r.pauseBefore(leaderAndISRWrite)
			r.world.Push(&model.ClientLeft{ID: firstAttempt})
			retry := r.clientReassignsT0To(4, 2)

			// The controller finishes the first attempt, and goes on to the retry.
			r.pauseBefore(endOf("ApiPartitionReassignment"))
			r.pauseBefore(stepOfRetry)

			r.operatorAbandonsRequest()

			r.wantReassignmentRejected(retry, "has abandoned")
			r.wantReplicas(1, 2, 3)
		})
	}
}

func TestAbandoningWarnsIfClientGotSuccess(t *testing.T) {
	const warning = "A client has already been told that its request succeeded"

	t.Run("reassignment", func(t *testing.T) {
		r := newRig(t)
		r.clientReassignsT0To(4, 2)
		r.pauseBefore(responseToClient)
		wantNoPhrase(t, "Done before the response", r.hold.Request().Done, warning)

		r.pauseBefore(endOf("ApiPartitionReassignment"))
		r.operatorAbandonsRequest()
		r.wantDropMessage("the reassignment of t-0 is abandoned", "t-0 reverts to replicas 1,2,3", warning)
	})

	t.Run("deletion", func(t *testing.T) {
		r := newRig(t)
		r.clientSendsDeleteTopics("t")
		r.pauseBefore(startOfLogDeletion)

		r.operatorAbandonsRequest()

		r.wantDropMessage("the deletion of t is abandoned", warning)
	})
}

// All replicas of t-0 are down, and its topic allows unclean elections. Moving it to broker 4 would therefore
// elect a replica that has no records. Only the operator may allow that, so a pause that times out rejects it.
func TestTimerRejectsReassignmentThatNeedsConfirmation(t *testing.T) {
	r := newOfflineUncleanRig(t)
	request := r.clientReassignsT0To(4)
	r.pauseBefore(startOf("ApiPartitionReassignment"))

	r.resumeByTimer()

	r.wantReassignmentRejected(request, "needs your confirmation")
}

func TestAbandonedReassignmentDoesNotElectItsEmptyReplica(t *testing.T) {
	r := newOfflineUncleanRig(t) // t-0 has no leader, and only the dead broker 1 in its ISR
	r.clientReassignsT0To(4)
	r.pauseBefore(responseToClient)

	r.operatorAbandonsRequest()

	r.wantLeaderAndISR(model.NoLeader, []int32{1})
}

func TestReassignmentOfUnknownPartitionHasNothingToAbandon(t *testing.T) {
	r := newRig(t)
	r.clientSends(reassignment(moveTo(model.TP("typo", 0), 1)))

	r.pauseBefore(startOf("ApiPartitionReassignment"))

	wantEqual(t, "held request", r.hold.Request(), nil)
	wantEqual(t, "a timeout would drop the step", r.hold.DropsUnattended(), false)
}

// The controller still remembers the ISR 1,2,3, but broker 2 has left it.
func TestAbandonedDeletionRestoresISRThatZooKeeperHad(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOf("TopicDeletion"))
	r.leaderWritesISRToZooKeeper(1, 3)
	r.pauseBefore(startOfLogDeletion)

	r.operatorAbandonsRequest()

	r.wantLeaderAndISR(1, []int32{1, 3})
}

func TestAbandonedDeletionNamesWhatItCannotRestore(t *testing.T) {
	for _, tiered := range []string{"true", "false"} {
		t.Run("remote.storage.enable="+tiered, func(t *testing.T) {
			r := newRig(t)
			r.configure("remote.storage.enable", tiered)
			r.clientMarksForDeletion("t")

			r.pauseBefore(requestToBroker(1, "UpdateMetadata"))
			wantEqual(t, "Lost before any broker is told", r.hold.Request().Lost, "")

			r.pauseBefore(startOfLogDeletion)
			wantPhraseIf(t, "Lost", r.hold.Request().Lost, "tiered storage", tiered == "true")

			r.operatorAbandonsRequest()
			r.wantDropMessage(
				"the logs stay",
				"Not restored: the consumers' committed offsets",
				"transactions that ended during the deletion",
				"hanging-transaction",
			)
		})
	}
}

func TestTieredStorageWarningWaitsUntilReplicasStop(t *testing.T) {
	r := newRig(t)
	r.configure("remote.storage.enable", "true")
	r.clientMarksForDeletion("t")

	// The brokers have been told to forget the topic, but not to stop its replicas.
	r.pauseBefore(nextReplicaTransition)

	lost := r.hold.Request().Lost
	wantPhrase(t, "Lost", lost, "committed offsets")
	wantNoPhrase(t, "Lost", lost, "tiered storage")
}

func TestAbandoningElectionSparesQueuedCancellation(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(2, 4) // puts the target first: the replicas are now 2, 4, 1, 3
	r.run()
	election := r.clientRequestsElection(model.PreferredElection)
	r.clientSends(reassignment(model.ReassignmentTarget{TopicPartition: t0, Cancel: true}))
	r.pauseBefore(startOf("ReplicaLeaderElection"))

	r.operatorAbandonsRequest()

	r.wantReplicas(2, 1, 3) // the cancellation has removed broker 4, and kept the order
	response := r.lastResponse(election).(*model.ElectLeadersResponse)
	wantEqual(t, "the election's error", response.Results[0].Error, model.ErrPolicyViolation)
}
