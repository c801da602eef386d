package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// A stepped deletion is a topic deletion that the operator requests during a pause, to watch it step by step.
// These tests check that it erases nothing without a keypress. A deletion has two erasures: first committed
// offsets, then logs. Hold.PermitErasure records the keypress for one of them.
//
// If the pause ends without a keypress, the Hold drops the controller's next step. That is, it starts a new
// controller epoch in the step's place, and abandons the deletion.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there.
// runUpTo also goes to a step, but without a pause by the operator.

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

	r.pauseBefore(startOfOffsetDeletion)
	wantEqual(t, "offsets: NeedsKeypress", r.hold.NeedsKeypress(atFullSpeed), true)
	wantEqual(t, "offsets: ErasesLogs", r.hold.ErasesLogs(), false)
	r.hold.PermitErasure()
	wantEqual(t, "offsets: NeedsKeypress after a keypress", r.hold.NeedsKeypress(stepByStep), false)

	r.pauseBefore(startOfLogDeletion)
	wantEqual(t, "logs: NeedsKeypress", r.hold.NeedsKeypress(atFullSpeed), true)
	wantEqual(t, "logs: ErasesLogs", r.hold.ErasesLogs(), true)
	r.hold.PermitErasure()
	wantEqual(t, "logs: NeedsKeypress after a keypress", r.hold.NeedsKeypress(stepByStep), false)
}

// One BrokerChange resumes deletions twice: for the new brokers, and then for those that have restarted.
// Kafka: KafkaController.processBrokerChange.
func TestSecondLogErasureInOneEventNeedsItsOwnKeypress(t *testing.T) {
	// The deletion of t waits for broker 3.
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.killBroker(3)
	r.clientMarksForDeletion("t")
	r.run()

	// The next BrokerChange finds broker 3 new, and broker 4 restarted.
	r.clientMarksForDeletion("u")
	r.startBroker(3)
	r.restartBroker(4)
	r.runUpTo(startOf("BrokerChange"))

	r.pauseBefore(logDeletionOnBroker(3, t0))
	wantEqual(t, "NeedsKeypress for t", r.hold.NeedsKeypress(stepByStep), true)
	r.hold.PermitErasure()

	r.pauseBefore(logDeletionOnBroker(4, u0))
	wantEqual(t, "NeedsKeypress for u", r.hold.NeedsKeypress(stepByStep), true)
}

// OperatorWrites announces the znodes that the operator is about to create.
func TestOnlyDeletionRequestedDuringPauseIsStepped(t *testing.T) {
	const whilePaused, whileRunning = true, false
	r := newRig(t)

	r.hold.OperatorWrites([]string{model.ReassignPartitionsPath}, whilePaused)
	r.hold.OperatorWrites([]string{model.DeleteTopicPath("t")}, whileRunning)
	wantEqual(t, "stepped deletion after other requests", r.hold.Stepped(), nil)

	r.hold.OperatorWrites([]string{model.DeleteTopicPath("t")}, whilePaused)
	r.wantSteppedDeletion()
}

// Disown takes such an announcement back, because the znode was never created or has been deleted.
func TestDeletionIsNotSteppedWithoutItsZnode(t *testing.T) {
	r := newRig(t)
	const whilePaused = true
	r.hold.OperatorWrites([]string{model.DeleteTopicPath("t")}, whilePaused)

	r.hold.Disown(model.TopicConfigPath("t")) // another znode of the topic must not count
	r.wantSteppedDeletion()

	r.hold.Disown(model.DeleteTopicPath("t"))
	wantEqual(t, "stepped deletion without its znode", r.hold.Stepped(), nil)
}

func (r *rig) wantSteppedDeletion() {
	r.t.Helper()
	deletion := r.hold.Stepped()
	if deletion == nil {
		r.t.Fatal("got no stepped deletion, want one")
	}
	wantEqual(r.t, "the deletion is attributed to the operator", deletion.Own, true)
}

// When the operator resumes at full speed, CarryOutStepped turns a stepped deletion into an ordinary one,
// which needs no more keypresses. It returns that deletion.
func TestSteppedDeletionIsCarriedOutUnlessDropIsDue(t *testing.T) {
	t.Run("no drop is due", func(t *testing.T) {
		r := newRig(t)
		r.operatorRequestsSteppedDeletion("t")
		r.pauseBefore(leaderAndISRWrite)

		carriedOut := r.hold.CarryOutStepped()

		wantEqual(t, "a deletion is carried out", carriedOut != nil, true)
		wantEqual(t, "it is still stepped", r.hold.HasStepped(), false)
	})

	t.Run("drop is due", func(t *testing.T) {
		r := newRig(t)
		r.operatorRequestsSteppedDeletion("t")
		r.pauseBefore(leaderAndISRWrite)
		r.announceTimeout()

		carriedOut := r.hold.CarryOutStepped()
		r.run()

		wantEqual(t, "a deletion is carried out", carriedOut != nil, false)
		r.wantLeaderAndISR(1, []int32{1, 2, 3})
	})
}

func TestSteppedDeletionComesBeforeLaterRequests(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfEvent)

	r.clientReassignsT0To(4, 2)

	wantEqual(t, "the request shown to the operator", r.heldRequest().What, "the deletion of t")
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
	r.clientReassignsT0To(1, 4)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4) // broker 4 has caught up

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
