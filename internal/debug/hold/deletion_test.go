package hold_test

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// The operator can abandon a topic deletion until the brokers are told to delete its logs. These tests check
// when the Hold offers that, and how it describes the consequences.
//
//	offered    The deletion is the held request: the one that the operator is shown, and may abandon.
//	stepped    The operator requested the deletion during a pause, and it has deleted no logs yet.
//	outdated   The cluster has changed during the pause, so that the controller's next step would do harm.
//
// A deletion takes these steps, in this order:
//
//	startOfEvent                          The TopicDeletion event begins.
//	nextPartitionTransition               The partitions go offline. No broker has been told yet.
//	(UpdateMetadata requests)             The brokers forget the topic, and delete its committed offsets.
//	leaderAndISRWrite                     The replicas leave the ISR, and are stopped.
//	startOfLogDeletion                    StopReplica requests follow, which delete the logs.
//	startOf("TopicDeletionStopReplica")   The brokers' responses arrive. After the last, the znodes are deleted.
//
// In the held request, Done says what has happened so far, Lost what abandoning can't undo, and Returns
// what it would restore.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.
// runUpTo also goes to a step, but without a pause by the operator.

func TestDeletionCanBeAbandonedUntilFirstLogIsDeleted(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")

	// The StopReplica request to broker 1 is the first that deletes a log.
	earlySteps := []string{startOfEvent, nextPartitionTransition, startOfLogDeletion, requestToBroker(1, "StopReplica")}
	for _, step := range earlySteps {
		r.pauseBefore(step)
		held := r.heldRequest()
		wantEqual(t, step+": topics that abandoning would save", held.Withdrawal.Deletions, []string{"t"})
		wantPhrase(t, step+": effect of abandoning", held.Returns, "Abandoning removes the request")
		wantEqual(t, step+": requested by the operator", held.Own, false)
	}

	lateSteps := []string{requestToBroker(2, "StopReplica"), startOf("TopicDeletionStopReplica")}
	for _, step := range lateSteps {
		r.pauseBefore(step)
		held := r.heldRequest()
		wantPhrase(t, step+": reason why it is too late", held.TooLate, "brokers have been told to delete the logs")
	}
}

func TestDeletionOfManyTopicsNamesThem(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.createTopic("v", onBrokers(1))
	r.clientMarksForDeletion("t", "typo", "u", "v") // there is no topic "typo"

	r.pauseBefore(startOfLogDeletion)
	wantEqual(t, "held request", r.heldRequest().What, "the deletion of 3 topics")
	wantPhrase(t, "effect of abandoning", r.heldRequest().Returns, "t, u, v")

	// The warning about an outdated step counts them too.
	r.killBroker(1)
	r.noticeChanges()
	wantPhrase(t, "harm of the outdated step", r.hold.Outdated().Cost, "some of the logs for 3 topics")
}

func TestDeletionOfOfflineTopicCanBeAbandoned(t *testing.T) {
	r := newRig(t)
	r.takeOffline() // t-0 has no leader
	r.clientMarksForDeletion("t")

	r.pauseBefore(nextPartitionTransition)

	r.wantCanBeAbandoned()
}

func TestAbandoningPromisesPreviousLeadersUnlessBrokerWentDown(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	wantPhrase(t, "effect of abandoning", r.heldRequest().Returns, "previous leaders")

	r.restartBroker(1)
	wantNoPhrase(t, "effect of abandoning after a restart", r.heldRequest().Returns, "previous leaders")

	r.operatorAbandonsRequest()
	r.wantLeaderAndISR(2, []int32{2, 3})
}

func TestAbandoningRestoresStateBeforeFirstSuccessfulWrite(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.leaderWritesISRToZooKeeper(1, 3) // bumps the znode's version, so that the pending write fails and is retried
	r.pauseBefore(startOfLogDeletion)

	r.operatorAbandonsRequest()

	r.wantLeaderAndISR(1, []int32{1, 3})
}

// newResumedDeletionRig returns a rig in which brokers 1 and 2 have deleted their logs of t. Broker 3 was down
// and is back, and the controller is paused before it deletes that last log. A reassignment of u-0 is queued.
func newResumedDeletionRig(t *testing.T) *rig {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.killBroker(3)
	r.clientMarksForDeletion("t")
	r.run()
	r.startBroker(3)
	r.pauseBefore(logDeletionOnBroker(3, t0))
	r.clientSends(reassignment(moveTo(u0, 2)))
	r.noticeChanges()
	return r
}

func TestResumedDeletionComesBeforeQueuedRequests(t *testing.T) {
	r := newResumedDeletionRig(t)

	wantEqual(t, "held request", r.heldRequest().What, "the deletion of t")
}

// Removing a deletion's znode normally stops the controller, to save the logs. Here it is too late for that.
func TestResumedDeletionIsNotOutdatedByRemovalOfItsZnode(t *testing.T) {
	r := newResumedDeletionRig(t)
	r.heldRequest() // the operator has been shown the deletion

	r.deleteZnode(znode.DeleteTopicPath("t"))

	r.wantStepNotOutdated()
}

func TestDeletionAfterAbandonedOneStartsAfresh(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.operatorAbandonsRequest()

	r.clientMarksForDeletion("t")
	r.pauseBefore(nextPartitionTransition)

	wantEqual(t, "what is already lost", r.heldRequest().Lost, "")
}

// Neither an error for t nor a success for u may count as telling a client that t is deleted.
func TestDeletionIgnoresErrorsAndResponsesForOtherTopics(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(nextPartitionTransition)
	errorForT := model.DeletedTopic{TopicOrID: model.TopicOrID{Topic: "t"}, Error: model.ErrRequestTimedOut}
	successForU := model.DeletedTopic{TopicOrID: model.TopicOrID{Topic: "u"}}
	response := &model.DeleteTopicsResponse{Topics: []model.DeletedTopic{errorForT, successForU}}

	r.hold.Replied(&model.Reply{Response: response})

	wantNoPhrase(t, "progress so far", r.heldRequest().Done, saysClientGotSuccess)
}

func TestDeletionIsNotOfferedInEventThatHaltsIt(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.runUpTo(nextPartitionTransition)

	r.killBroker(3) // a deletion is halted while one of its replicas is down
	r.runUpTo(endOf("BrokerChange"))

	r.wantNoHeldRequest()
}

// Brokers delete a topic's committed offsets before its logs. If an earlier controller began the deletion,
// the Hold could say only that they may have been deleted.
func TestDeletionInThisEpochHasCertainlyErasedOffsets(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)

	wantPhrase(t, "what is already lost", r.heldRequest().Lost, "offsets for t have been deleted")
}

func TestDeletionIsNeitherOfferedNorOutdatedOnceItsTopicIsGone(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(zkDelete("/admin/delete_topics/t"))
	r.killBroker(1)

	// The controller takes its last steps for t, and forgets the topic.
	for r.engine.View().KnowsTopic("t") {
		r.wantStepNotOutdated()
		r.takeStep()
	}

	// It takes the remaining steps of this event.
	for !r.isBefore(startOfEvent) {
		r.wantStepNotOutdated()
		r.wantNoHeldRequest()
		r.takeStep()
	}
}

func TestDeletionIsNotOutdatedByLeaderRestart(t *testing.T) {
	r := newRig(t)
	r.makeBroker2Preferred() // the replicas are now 2, 1, 3, and broker 1 still leads
	r.clientMarksForDeletion("t")
	r.pauseBefore(leaderAndISRWrite)

	r.restartBroker(1)

	reached := r.runUpTo(nextRequestToBroker) // stops early at an outdated step
	if !reached {
		t.Errorf("the controller stopped at %v, want it to write all states", r.engine.At())
	}
}

func TestDeletionAfterCancelledOneStartsAfresh(t *testing.T) {
	r := newHalfDeletedTopicRig(t) // the deletion of t waits for broker 3; the others have deleted their logs

	// Cancel that deletion by hand. The failover makes the controller forget it.
	r.deleteZnode(znode.DeleteTopicPath("t"))
	r.triggerFailover()
	r.run()

	// A second deletion counts as having lost nothing, until it tells the brokers to delete logs itself.
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(nextPartitionTransition)
	wantEqual(t, "the deletion is stepped", r.hold.HasStepped(), true)
	wantEqual(t, "what is already lost", r.heldRequest().Lost, "")

	r.pauseBefore(startOf("TopicDeletionStopReplica"))
	wantEqual(t, "the deletion is stepped after the logs are deleted", r.hold.HasStepped(), false)
	r.wantTooLateToAbandon("told to delete the logs")
}

// Without a failover, the controller goes on with a deletion even though its znode has been removed.
func TestDeletionWhoseLogsAreGoneCannotBeSteppedAgain(t *testing.T) {
	r := newHalfDeletedTopicRig(t) // the deletion of t waits for broker 3; the others have deleted their logs
	r.deleteZnode(znode.DeleteTopicPath("t"))
	r.run()

	wantEqual(t, "the deletion can be stepped", r.hold.CanStep("t"), false)
}
