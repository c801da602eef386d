package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// A stepped deletion is a topic deletion that the operator requests during a pause. These tests check that it
// erases nothing without a keypress. A deletion has two erasures: first committed offsets, then logs.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// The argument of NeedsKeypress says how the controller is running.
const (
	stepByStep  = true
	atFullSpeed = false
)

func TestSteppedDeletionIsAbandonedWithoutKeypress(t *testing.T) {
	exits := map[string]hold.Exit{"timer": hold.Unattended, "quitting": hold.ByResigning}
	for _, step := range []string{startOf("TopicDeletion"), leaderAndISRWrite, startOfLogDeletion} {
		for name, exit := range exits {
			t.Run(name+" at "+step, func(t *testing.T) {
				r := newRig(t)
				r.operatorRequestsSteppedDeletion("t")
				r.pauseBefore(step)

				r.endPause(exit)

				r.wantLeaderAndISR(1, []int32{1, 2, 3})
				r.wantDropMessage("the deletion of t is abandoned because", "the logs stay")
			})
		}
	}
}

func TestSteppedDeletionNeedsKeypressForEachErasure(t *testing.T) {
	const startOfOffsetDeletion = "move partition t-0 OfflinePartition -> NonExistentPartition"
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(nextPartitionTransition)
	r.hold.PermitErasure() // too early to count

	for _, step := range []string{startOfOffsetDeletion, startOfLogDeletion} {
		r.pauseBefore(step)
		wantEqual(t, "NeedsKeypress at "+step, r.hold.NeedsKeypress(atFullSpeed), true)
		wantEqual(t, "ErasesLogs at "+step, r.hold.ErasesLogs(), step == startOfLogDeletion)

		r.hold.PermitErasure()
		wantEqual(t, "NeedsKeypress after a keypress at "+step, r.hold.NeedsKeypress(stepByStep), false)
	}
}

// One BrokerChange resumes deletions twice: for the new brokers, and then for those that have restarted.
// Kafka: KafkaController.processBrokerChange.
func TestSecondLogErasureInOneEventNeedsItsOwnKeypress(t *testing.T) {
	// Topic u is on broker 4. The deletion of t waits for broker 3.
	r := newRig(t)
	r.putZnode(model.TopicPath("u"), encodeTopic(model.Uuid{2}, []int32{4}))
	r.killBroker(3)
	r.clientMarksForDeletion("t")
	r.run()

	r.clientMarksForDeletion("u")
	r.startBroker(3)
	r.restartBroker(4)
	r.runUpTo(startOf("BrokerChange"))

	for _, replica := range []string{"t-0@3", "u-0@4"} {
		r.pauseBefore("move replica " + replica + " OfflineReplica -> ReplicaDeletionStarted")
		wantEqual(t, "NeedsKeypress for "+replica, r.hold.NeedsKeypress(stepByStep), true)
		r.hold.PermitErasure()
	}
}

func TestOnlyDeletionRequestedDuringPauseIsStepped(t *testing.T) {
	const paused, running = true, false
	marker := model.DeleteTopicPath("t")
	r := newRig(t)

	r.hold.OperatorWrites([]string{model.ReassignPartitionsPath}, paused)
	r.hold.OperatorWrites([]string{marker}, running)
	wantEqual(t, "Stepped after other requests", r.hold.Stepped(), nil)

	r.hold.OperatorWrites([]string{marker}, paused)
	r.hold.Disown(model.TopicConfigPath("t")) // another znode of the topic must not count
	if got := r.hold.Stepped(); got == nil || !got.Own {
		t.Errorf("Stepped: got %+v, want the operator's own deletion", got)
	}

	r.hold.Disown(marker)
	wantEqual(t, "Stepped without its marker", r.hold.Stepped(), nil)
}

func TestSteppedDeletionIsCarriedOutUnlessDropIsDue(t *testing.T) {
	t.Run("no drop is due", func(t *testing.T) {
		r := newRig(t)
		r.operatorRequestsSteppedDeletion("t")
		r.pauseBefore(leaderAndISRWrite)

		carriedOut := r.hold.CarryOutStepped()

		wantEqual(t, "a deletion is carried out", carriedOut != nil, true)
		wantEqual(t, "HasStepped", r.hold.HasStepped(), false)
	})

	t.Run("drop is due", func(t *testing.T) {
		r := newRig(t)
		r.operatorRequestsSteppedDeletion("t")
		r.pauseBefore(leaderAndISRWrite)
		r.hold.Release(hold.Unattended)

		carriedOut := r.hold.CarryOutStepped()
		r.run()

		wantEqual(t, "deletion carried out", carriedOut, nil)
		r.wantLeaderAndISR(1, []int32{1, 2, 3})
	})
}

func TestSteppedDeletionComesBeforeLaterRequests(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfEvent)

	r.clientReassignsT0To(4, 2)

	wantEqual(t, "What", r.heldRequest().What, "the deletion of t")
}

func TestClientsDeletionNeedsKeypressOnlyWhenStepping(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.clientMarksForDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	wantEqual(t, "between the erasures", r.hold.NeedsKeypress(stepByStep), false)

	r.operatorRequestsSteppedDeletion("u") // must make no difference to t
	r.pauseBefore(startOfLogDeletion)
	wantEqual(t, "at full speed", r.hold.NeedsKeypress(atFullSpeed), false)
	wantEqual(t, "step by step", r.hold.NeedsKeypress(stepByStep), true)

	r.pauseBefore(endOfEvent)
	wantEqual(t, "after the erasures", r.hold.NeedsKeypress(stepByStep), false)
}

func TestReassignmentDeletesOldReplicaWithoutKeypress(t *testing.T) {
	r := newRig(t)
	completeReassignment(r)

	r.pauseBefore(logDeletionOnBroker(2, t0))

	wantEqual(t, "NeedsKeypress", r.hold.NeedsKeypress(stepByStep), false)
}

// The permission lasts for the whole phase, which covers every replica.
func TestOneKeypressErasesAllLogs(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(nextReplicaTransition)
	wantEqual(t, "NeedsKeypress to stop a replica", r.hold.NeedsKeypress(stepByStep), false)

	r.pauseBefore(startOfLogDeletion)
	r.hold.PermitErasure()
	r.pauseBefore(nextRequestToBroker)
	wantEqual(t, "NeedsKeypress after the first keypress", r.hold.NeedsKeypress(stepByStep), false)
}
