package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/internal/zk/znodes"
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
	for _, step := range []string{startOf("TopicDeletion"), nextRequestToBroker, leaderAndISRWrite} {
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

	r.pauseBefore(leaderAndISRWrite)
	wantEqual(t, "logs: NeedsKeypress", r.hold.NeedsKeypress(atFullSpeed), true)
	wantEqual(t, "logs: ErasesLogs", r.hold.ErasesLogs(), true)
	r.hold.PermitErasure()
	wantEqual(t, "logs: NeedsKeypress without a marker", r.hold.NeedsKeypress(atFullSpeed), true)
	r.operatorConfirms()
	wantEqual(t, "logs: NeedsKeypress with the marker", r.hold.NeedsKeypress(stepByStep), false)
}

func TestSteppedDeletionChangesNoZnodeBeforeConfirmation(t *testing.T) {
	noReplicas := func(r *rig) { r.createTopic("u", onBrokers()) }
	deadISR := func(r *rig) {
		r.createTopic("u", onBrokers(3, 4))
		r.killBroker(4)
		r.run()
		r.killBroker(3)
		r.run()
		r.startBroker(4)
	}
	healthy := func(r *rig) { r.createTopic("u", onBrokers(3, 4)) }

	for name, prepare := range map[string]func(*rig){"healthy": healthy, "dead ISR": deadISR, "no replicas": noReplicas} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			prepare(r)
			r.run()
			before := r.store.Znodes()

			r.operatorRequestsSteppedDeletion("u")
			r.pause()
			r.runUntil(r.hold.ErasesLogs)

			after := r.store.Znodes()
			znodes.Diff(&before, &after, func(z model.Znode) { t.Errorf("%s has changed", z.Path) })
			wantEqual(t, "the topics to confirm", r.hold.Unconfirmed(), []string{"u"})
		})
	}
}

// Kafka's controller takes back the partitions that are added to a topic that is being deleted.
// Kafka: KafkaController.processPartitionModifications.
func TestBlockedSteppedDeletionRemovesNoNewPartitionUnasked(t *testing.T) {
	r := newRig(t)
	r.killBroker(1, 2, 3)
	r.run()
	r.operatorRequestsSteppedDeletion("t")
	r.stepThrough()

	r.writeTopicT(onBrokers(1, 2, 3), onBrokers(4))
	r.pauseBefore("call set /brokers/topics/t")

	wantEqual(t, "the topics to confirm", r.hold.Unconfirmed(), []string{"t"})
}

// The confirmation names t, whose deletion is under way. It must not cover u, which still waits in the queue.
func TestConfirmationCoversOnlyTheTopicsOfItsStep(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.operatorRequestsSteppedDeletion("u")

	wantEqual(t, "the topics to confirm", r.hold.Unconfirmed(), []string{"t"})
	r.operatorConfirms()
	wantEqual(t, "the stepped deletions", r.hold.SteppedTopics(), []string{"u"})
}

// A request that outlived its controller epoch would be carried out by the next, without a question.
func TestSteppedDeletionEndsWithItsEpoch(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(leaderAndISRWrite)

	r.operatorAbandonsRequest()

	wantEqual(t, "a deletion is stepped", r.hold.HasStepped(), false)
	wantEqual(t, "t is queued", r.engine.View().IsQueued("t"), false)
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
func TestOneConfirmationErasesAllLogs(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.operatorConfirms()

	r.pauseBefore(startOfLogDeletion)
	wantEqual(t, "NeedsKeypress at the first log", r.hold.NeedsKeypress(stepByStep), false)
	r.pauseBefore(nextRequestToBroker)
	wantEqual(t, "NeedsKeypress at the first request", r.hold.NeedsKeypress(stepByStep), false)
}
