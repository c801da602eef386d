package hold_test

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests check when the Hold offers a topic deletion for abandoning, and how it describes that.
// "Offered" means that it is the held request, whose fields tell the operator what abandoning would restore
// (Returns), what is already gone (Lost), or why it is no longer possible (TooLate).
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

func TestDeletionCanBeAbandonedUntilFirstLogIsDeleted(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")

	for _, step := range []string{startOfEvent, nextPartitionTransition, startOfLogDeletion, requestToBroker(1, "StopReplica")} {
		r.pauseBefore(step)
		held := r.heldRequest()
		wantEqual(t, "Deletions at "+step, held.Withdrawal.Deletions, []string{"t"})
		wantPhrase(t, "Returns at "+step, held.Returns, "Abandoning removes the request")
		wantEqual(t, "Own at "+step, held.Own, false)
	}

	for _, step := range []string{requestToBroker(2, "StopReplica"), startOf("TopicDeletionStopReplica")} {
		r.pauseBefore(step)
		wantPhrase(t, "TooLate at "+step, r.heldRequest().TooLate, "brokers have been told to delete the logs")
	}
}

func TestDeletionOfManyTopicsNamesThem(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.createTopic("v", onBrokers(1))
	r.clientMarksForDeletion("t", "typo", "u", "v")

	r.pauseBefore(startOfLogDeletion)
	wantEqual(t, "What", r.heldRequest().What, "the deletion of 3 topics")
	wantPhrase(t, "Returns", r.heldRequest().Returns, "t, u, v")

	r.killBroker(1)
	r.noticeChanges()
	wantPhrase(t, "Cost", r.hold.Outdated().Cost, "some of the logs for 3 topics")
}

func TestDeletionOfOfflineTopicCanBeAbandoned(t *testing.T) {
	r := newRig(t)
	r.takeOffline()
	r.clientMarksForDeletion("t")

	r.pauseBefore(nextPartitionTransition)

	wantEqual(t, "TooLate", r.heldRequest().TooLate, "")
}

func TestAbandoningPromisesPreviousLeadersUnlessBrokerWentDown(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	wantPhrase(t, "Returns", r.heldRequest().Returns, "previous leaders")

	r.restartBroker(1)
	wantNoPhrase(t, "Returns after a restart", r.heldRequest().Returns, "previous leaders")

	r.operatorAbandonsRequest()
	r.wantLeaderAndISR(2, []int32{2, 3})
}

func TestAbandoningRestoresStateBeforeFirstSuccessfulWrite(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.leaderWritesISRToZooKeeper(1, 3) // makes the pending write fail
	r.pauseBefore(startOfLogDeletion)

	r.operatorAbandonsRequest()

	r.wantLeaderAndISR(1, []int32{1, 3})
}

func TestResumedDeletionComesBeforeQueuedRequests(t *testing.T) {
	// The deletion waits for broker 3, and resumes when that returns.
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.killBroker(3)
	r.clientMarksForDeletion("t")
	r.run()
	r.startBroker(3)
	r.pauseBefore(logDeletionOnBroker(3, t0))

	r.clientSends(reassignment(moveTo(u0, 2)))
	wantEqual(t, "What", r.heldRequest().What, "the deletion of t")

	// Withdrawing it can't save the topic, because the other brokers have deleted their logs.
	r.deleteZnode(model.DeleteTopicPath("t"))
	r.wantStepNotOutdated()
}

func TestDeletionAfterAbandonedOneStartsAfresh(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.operatorAbandonsRequest()

	r.clientMarksForDeletion("t")
	r.pauseBefore(nextPartitionTransition)

	wantEqual(t, "Lost", r.heldRequest().Lost, "")
}

func TestDeletionIgnoresErrorsAndResponsesForOtherTopics(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(nextPartitionTransition)

	r.hold.Replied(&model.Reply{Response: &model.DeleteTopicsResponse{Topics: []model.DeletedTopic{
		{TopicOrID: model.TopicOrID{Topic: "t"}, Error: model.ErrRequestTimedOut},
		{TopicOrID: model.TopicOrID{Topic: "u"}},
	}}})

	wantNoPhrase(t, "Done", r.heldRequest().Done, saysClientGotSuccess)
}

func TestDeletionIsNotOfferedInEventThatHaltsIt(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.runUpTo(nextPartitionTransition)

	r.killBroker(3)
	r.runUpTo(endOf("BrokerChange"))

	r.wantNoHeldRequest()
}

func TestDeletionInThisEpochHasCertainlyErasedOffsets(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)

	wantPhrase(t, "Lost", r.heldRequest().Lost, "offsets for t have been deleted")
}

func TestDeletionIsNeitherOfferedNorOutdatedOnceItsTopicIsGone(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(zkDelete("/admin/delete_topics/t"))
	r.killBroker(1)

	// Check before each remaining step of the event.
	for step := r.engine.At(); !strings.HasPrefix(step.String(), startOfEvent); step = r.engine.At() {
		r.wantStepNotOutdated()
		if !r.engine.View().KnowsTopic("t") {
			r.wantNoHeldRequest()
		}
		r.hold.Take(step, r.perform(step))
	}
}

func TestDeletionIsNotOutdatedByLeaderRestart(t *testing.T) {
	r := newRig(t)
	r.makeBroker2Preferred()
	r.clientMarksForDeletion("t")
	r.pauseBefore(leaderAndISRWrite)

	r.restartBroker(1)

	if !r.runUpTo(nextRequestToBroker) {
		t.Errorf("the controller stopped at %v, want it to write all states", r.engine.At())
	}
}

// newBlockedDeletionRig returns a rig in which the deletion of t waits for broker 3, which is down.
// Brokers 1 and 2 have deleted their logs. There is also a healthy topic u.
func newBlockedDeletionRig(t *testing.T) *rig {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.killBroker(3)
	r.run()
	r.clientMarksForDeletion("t")
	r.run()
	return r
}

func TestDeletionAfterCancelledOneStartsAfresh(t *testing.T) {
	// Cancel the first deletion by hand. The failover makes the controller forget it.
	r := newBlockedDeletionRig(t)
	r.deleteZnode(model.DeleteTopicPath("t"))
	r.triggerFailover()
	r.run()

	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(nextPartitionTransition)
	wantEqual(t, "HasStepped", r.hold.HasStepped(), true)
	wantEqual(t, "Lost", r.heldRequest().Lost, "")

	r.pauseBefore(startOf("TopicDeletionStopReplica"))
	wantEqual(t, "HasStepped after the logs are deleted", r.hold.HasStepped(), false)
	wantPhrase(t, "TooLate", r.heldRequest().TooLate, "told to delete the logs")
}

func TestDeletionWhoseLogsAreGoneCannotBeSteppedAgain(t *testing.T) {
	r := newBlockedDeletionRig(t)
	r.deleteZnode(model.DeleteTopicPath("t"))
	r.run()

	r.operatorRequestsSteppedDeletion("t")

	wantEqual(t, "HasStepped", r.hold.HasStepped(), false)
}
