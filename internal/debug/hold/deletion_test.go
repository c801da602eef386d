package hold_test

import (
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

func TestDeletionCanBeAbandonedUntilALogIsDeleted(t *testing.T) {
	r := newRig(t)
	r.mark("t")
	for _, next := range []string{"begin", "move partition", beforeLogsGo, "send to broker 1 StopReplica"} {
		r.holdAt(next)
		held := r.request()
		wantEqual(t, next, held.Withdrawal.Deletions, []string{"t"})
		wantPhrase(t, next, held.Returns, "Abandoning removes the request")
		wantEqual(t, next+": own", held.Own, false)
	}
	for _, next := range []string{"send to broker 2 StopReplica", "begin TopicDeletionStopReplica"} {
		r.holdAt(next)
		wantPhrase(t, next, r.request().TooLate, "brokers have been told to delete the logs")
	}
}

func TestDeletionOfManyTopicsNamesThem(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	r.create("v", 1)
	r.mark("t", "typo", "u", "v")
	r.holdAt(beforeLogsGo)
	wantEqual(t, "what", r.request().What, "the deletion of 3 topics")
	wantPhrase(t, "returns", r.request().Returns, "t, u, v")
	r.kill(1)
	r.notice()
	wantPhrase(t, "cost", r.Outdated().Cost, "some of the logs for 3 topics")
}

func TestDeletionOfAnOfflineTopicCanBeAbandoned(t *testing.T) {
	r := newRig(t)
	r.loseISR()
	r.mark("t")
	r.holdAt("move partition")
	wantPhrase(t, "too late", r.request().TooLate, "")
}

func TestDeletionOfAnEarlierTermIsJudgedByItsStates(t *testing.T) {
	for lostAt, tooLate := range map[string]string{"begin": "", beforeLogsGo: "an earlier controller may have"} {
		r := newRig(t)
		r.mark("t")
		r.holdAt(lostAt)
		r.remove(model.ControllerPath)
		r.notice()
		r.Release(hold.ByLosingRole)
		r.holdAt("begin Reelect")
		r.holdAt("move replica")
		wantPhrase(t, lostAt, r.request().TooLate, tooLate)
	}
}

func TestRescuePromisesTheFormerLeadersOnlyIfNoBrokerHasGone(t *testing.T) {
	r := steppedUpTo(t, beforeLogsGo)
	wantPhrase(t, "returns", r.request().Returns, "previous leaders")
	r.restart(1)
	wantEqual(t, "promised after a restart", strings.Contains(r.request().Returns, "previous leaders"), false)
	r.abandon()
	r.wantState(2, 2, 3)
}

func TestRescueRestoresWhatTheFirstSuccessfulWriteReplaced(t *testing.T) {
	r := steppedUpTo(t, stateWrite)
	shrunk := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 3}}, ControllerEpoch: 1}
	r.put(model.TopicPartitionStatePath(t0), model.EncodePartitionState(shrunk)) // so the held write fails
	r.holdAt(beforeLogsGo)
	r.abandon()
	r.wantState(1, 1, 3)
}

func TestDeletionThatResumesComesBeforeQueuedRequests(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	r.kill(3)
	r.mark("t")
	r.run()
	r.start(3)
	r.holdAt("move replica t-0@3 OfflineReplica -> ReplicaDeletionStarted")
	r.moveAll(1, moveTo(u0, 2))
	wantEqual(t, "what", r.request().What, "the deletion of t")
	r.remove(model.DeleteTopicPath("t"))
	r.wantCurrent() // the other brokers have deleted their logs
}

func TestDeletionAfterARescueStartsAfresh(t *testing.T) {
	r := steppedUpTo(t, beforeLogsGo)
	r.abandon()
	r.mark("t")
	r.holdAt("move partition")
	wantPhrase(t, "lost", r.request().Lost, "")
}

func TestDeletionIsAcceptedOnlyByASuccessForItsTopic(t *testing.T) {
	r := newRig(t)
	r.mark("t")
	r.holdAt("move partition")
	r.Replied(&model.Reply{Response: &model.DeleteTopicsResponse{Topics: []model.DeletedTopic{
		{TopicOrID: model.TopicOrID{Topic: "t"}, Error: model.ErrRequestTimedOut},
		{TopicOrID: model.TopicOrID{Topic: "u"}},
	}}})
	wantEqual(t, "told yes", strings.Contains(r.request().Done, saysToldYes), false)
}

func TestDeletionIsNotHeldByTheEventThatHaltsIt(t *testing.T) {
	r := newRig(t)
	r.mark("t")
	r.runTo("move partition")
	r.kill(3)
	r.runTo("end BrokerChange")
	r.wantNoRequest()
}

func TestDeletionInAFailoverComesAfterItsElections(t *testing.T) {
	r := newRig(t)
	r.create("u", 4)
	r.remove(model.ControllerPath)
	r.mark("u")
	r.kill(1)
	r.holdAt("elect t-0")
	r.holdAt(stateWrite)
	r.wantUnwritten("the offline election of t-0")
	r.holdAt("move partition u-0")
	wantEqual(t, "states to restore", r.request().Withdrawal.Leaders, nil)
}

// blockedDeletion returns a cluster in which brokers 1 and 2 have deleted their logs of t, and broker 3 is down.
func blockedDeletion(t *testing.T) *rig {
	r := newRig(t)
	r.create("u", 1)
	r.kill(3)
	r.run()
	r.mark("t")
	r.run()
	return r
}

func TestDeletionAfterACancelledOneStartsAfresh(t *testing.T) {
	r := blockedDeletion(t)
	r.remove(model.DeleteTopicPath("t"))
	r.remove(model.ControllerPath)
	r.run()
	r.markStepped("t")
	r.holdAt("move partition")
	wantEqual(t, "stepped", r.HasStepped(), true)
	wantPhrase(t, "lost", r.request().Lost, "")
	r.holdAt("begin TopicDeletionStopReplica")
	wantEqual(t, "stepped after the logs have gone", r.HasStepped(), false)
	wantPhrase(t, "too late", r.request().TooLate, "told to delete the logs")
}

func TestDeletionWhoseLogsAreGoneCannotBeSteppedAgain(t *testing.T) {
	r := blockedDeletion(t)
	r.remove(model.DeleteTopicPath("t"))
	r.run()
	r.markStepped("t")
	wantEqual(t, "stepped", r.HasStepped(), false)
}

func TestDeletionThatAFailoverHasNotQueuedIsNotOffered(t *testing.T) {
	r := blockedDeletion(t)
	r.remove(model.ControllerPath)
	r.holdAt("mark")
	r.mark("u")
	r.wantNoRequest()
}

func TestDeletionOfAnEarlierTermMayHaveErasedTheOffsets(t *testing.T) {
	r := newRig(t)
	r.remove(model.ControllerPath)
	r.mark("t")
	r.holdAt("move replica")
	wantPhrase(t, "lost", r.request().Lost, "offsets for t may have been deleted")
	wantEqual(t, "returns", r.request().Returns, "Abandoning removes the request, and the logs stay intact.")
}

func TestDeletionThatIsSteppedDuringAFailoverIsNotInherited(t *testing.T) {
	r := newRig(t)
	r.remove(model.ControllerPath)
	r.holdAt("call children /brokers/topics")
	r.markStepped("t")
	r.holdAt("move replica")
	wantPhrase(t, "lost", r.request().Lost, "")
}

func TestDeletionOffersOnlyTheTopicsThatAreIntact(t *testing.T) {
	r := blockedDeletion(t)
	r.remove(model.ControllerPath)
	r.mark("u")

	r.holdAt("move replica")

	held := r.request()
	wantPhrase(t, "too late", held.TooLate, "")
	wantEqual(t, "withdrawn", held.Withdrawal.Deletions, []string{"u"})
}

func TestDeletionOfThisTermHasCertainlyErasedTheOffsets(t *testing.T) {
	r := steppedUpTo(t, beforeLogsGo)

	wantPhrase(t, "lost", r.request().Lost, "offsets for t have been deleted")
}

func TestDeletionIsNeitherOfferedNorOutdatedOnceItsTopicIsGone(t *testing.T) {
	r := newRig(t)
	r.mark("t")
	r.holdAt("call delete /admin/delete_topics/t")
	r.kill(1)

	for step := r.engine.At(); !strings.HasPrefix(step.String(), "begin"); step = r.engine.At() {
		r.wantCurrent()
		if !r.engine.View().KnowsTopic("t") {
			r.wantNoRequest()
		}
		r.Take(step, r.perform(step))
	}
}

func TestDeletionIsNotOutdatedByARestartOfItsLeader(t *testing.T) {
	r := newRig(t)
	r.preferFollower()
	r.mark("t")
	r.holdAt(stateWrite)

	r.restart(1)

	wantEqual(t, "all states are written", r.runTo("send"), true)
}

// The states of t look as if its logs were gone, but the Hold has seen that no broker was told to delete them.
func TestDeletionThatADropHaltsIsStillKnownToBeIntact(t *testing.T) {
	r := newRig(t)
	r.mark("t")
	r.holdAt(beforeLogsGo)
	r.kill(3)
	r.end(hold.Unattended)

	r.start(3)
	r.holdAt(beforeLogsGo)

	wantPhrase(t, "too late", r.request().TooLate, "")
}

func TestDeletionThatADropResumesIsNotOffered(t *testing.T) {
	r := newRig(t)
	r.create("u", 4)
	r.mark("t")
	r.holdAt("begin")
	r.markStepped("u")
	r.notice()
	r.Release(hold.Unattended)

	r.holdAt("move partition t-0")

	r.wantNoRequest()
}

func TestRescueDoesNotUndoAnElectionInTheSameEvent(t *testing.T) {
	r := newRig(t)
	r.create("u", 4)
	r.remove(model.ControllerPath)
	r.mark("u")
	r.kill(1)
	r.holdAt("move partition u-0")

	r.markStepped("t")

	wantEqual(t, "states to restore", r.Stepped().Withdrawal.Leaders, nil)
}
