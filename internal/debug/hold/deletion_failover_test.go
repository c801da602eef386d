package hold_test

import (
	"testing"

	"kstate/model/frame"
	"kstate/model/znode"
)

// The operator can abandon a topic deletion until the brokers are told to delete its logs. These tests cover
// deletions that continue in a new controller epoch. That follows a failover or a drop.
//
//	offered     The deletion is the held request: the one that the operator is shown, and may abandon.
//	inherited   An earlier controller may have begun the deletion.
//	stepped     The operator requested the deletion during a pause. It is abandoned if the pause times out.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.

// These name two moments of a failover.
const (
	// It has read /admin/delete_topics, and is about to queue the topics that it found there.
	failoverQueuesDeletions = nextDeletionMark
	// It has queued them, and is about to start its replica state machine.
	failoverHasQueuedDeletions = nextReplicaTransition
)

// A new controller can't know how far an earlier one got, so the Hold goes by the partitions' state znodes.
// A deletion shrinks their ISRs before it deletes the logs.
func TestInheritedDeletionIsTooLateIfItsStatesHaveChanged(t *testing.T) {
	t.Run("states are untouched", func(t *testing.T) {
		r := newRig(t)
		r.clientMarksForDeletion("t")
		r.pauseBefore(startOfEvent)

		r.loseAndRegainRole()

		r.wantCanBeAbandoned()
	})

	t.Run("ISR has shrunk", func(t *testing.T) {
		r := newRig(t)
		r.clientMarksForDeletion("t")
		r.pauseBefore(startOfLogDeletion)

		r.loseAndRegainRole()

		r.wantTooLateToAbandon("an earlier controller may have")
	})
}

func TestInheritedDeletionIsTooLateIfItsStatesAreGone(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(zkDelete("/brokers/topics/t/partitions/0/state"))
	r.deleteZnode(znode.TopicPartitionStatePath(t0))

	r.loseAndRegainRole()

	wantEqual(t, "reason why it is too late", r.heldRequest().TooLate, "an earlier controller may have deleted the logs")
}

// loseAndRegainRole makes the paused controller lose its role and win it back. It pauses again in the
// middle of that failover.
func (r *rig) loseAndRegainRole() {
	r.t.Helper()
	r.triggerFailover()
	r.noticeChanges()
	r.announceRoleLoss()
	r.pauseBefore(startOf("Reelect")) // the pending step has been dropped, and the failover is next
	r.pauseBefore(failoverHasQueuedDeletions)
}

func TestInheritedDeletionMayHaveErasedOffsets(t *testing.T) {
	r := newRig(t)
	r.triggerFailover()
	r.clientMarksForDeletion("t")

	r.pauseBefore(failoverHasQueuedDeletions)

	wantPhrase(t, "what is already lost", r.heldRequest().Lost, "offsets for t may have been deleted")
	wantEqual(t, "effect of abandoning", r.heldRequest().Returns, "Abandoning removes the request, and the logs stay intact.")
}

// The failover finds the operator's request in ZooKeeper, but no earlier controller can have acted on it.
func TestDeletionRequestedDuringFailoverIsNotInherited(t *testing.T) {
	r := newRig(t)
	r.triggerFailover()
	r.pauseBefore(zkGetChildren("/brokers/topics"))

	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(failoverHasQueuedDeletions)

	wantEqual(t, "what is already lost", r.heldRequest().Lost, "")
}

// newBusyFailoverRig returns a rig whose next failover has two jobs. It elects a leader for t-0, because
// broker 1 is dead, and then deletes topic u.
func newBusyFailoverRig(t *testing.T) *rig {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.triggerFailover()
	r.clientMarksForDeletion("u")
	r.killBroker(1)
	return r
}

// wantNoLeadersReverted checks that abandoning a deletion would not write back any earlier leader and ISR.
func wantNoLeadersReverted(t *testing.T, deletion *frame.HeldRequest) {
	t.Helper()
	wantEqual(t, "leaders that abandoning would revert", deletion.Withdrawal.Leaders, nil)
}

func TestFailoverOffersItsElectionBeforeItsDeletion(t *testing.T) {
	r := newBusyFailoverRig(t)

	// The election is offered until it is written.
	r.pauseBefore(electionOf(t0))
	r.pauseBefore(leaderAndISRWrite)
	r.wantUnwrittenRequest("the offline election of t-0")

	// Next comes the deletion of u. Abandoning that must not undo the election.
	r.pauseBefore(transitionOf(u0))
	wantNoLeadersReverted(t, r.heldRequest())
}

func TestAbandoningDeletionKeepsElectionOfSameEvent(t *testing.T) {
	r := newBusyFailoverRig(t)
	r.pauseBefore(transitionOf(u0)) // t-0 has its new leader by now

	r.operatorRequestsSteppedDeletion("t")

	deletionOfT := r.hold.Stepped()
	wantNoLeadersReverted(t, deletionOfT)
}

// newHalfDeletedTopicRig returns a rig in which the deletion of t waits for broker 3, which is down.
// Brokers 1 and 2 have deleted their logs. There is also a healthy topic u.
func newHalfDeletedTopicRig(t *testing.T) *rig {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.killBroker(3)
	r.run()
	r.clientMarksForDeletion("t")
	r.run()
	return r
}

func TestDeletionThatFailoverHasNotQueuedIsNotOffered(t *testing.T) {
	r := newHalfDeletedTopicRig(t)
	r.triggerFailover()
	r.pauseBefore(failoverQueuesDeletions) // it has found only t

	r.clientMarksForDeletion("u")

	r.wantNoHeldRequest()
}

// The new controller deletes both topics, but some logs of t are already gone.
func TestDeletionOffersOnlyIntactTopics(t *testing.T) {
	r := newHalfDeletedTopicRig(t)
	r.triggerFailover()
	r.clientMarksForDeletion("u")

	r.pauseBefore(failoverHasQueuedDeletions)

	r.wantCanBeAbandoned()
	wantEqual(t, "topics that abandoning would save", r.heldRequest().Withdrawal.Deletions, []string{"u"})
}

// The shrunken ISR of t-0 suggests that its logs may be gone, but the Hold has seen that no broker was told
// to delete them.
func TestDeletionHaltedByDropCanStillBeAbandoned(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.killBroker(3)
	r.resumeByTimer() // drops the step, which would now delete only some of the logs

	r.startBroker(3) // resumes the deletion
	r.pauseBefore(startOfLogDeletion)

	r.wantCanBeAbandoned()
}

// The timer drops the step to abandon the operator's deletion of u. The new epoch goes on to delete t.
// That work is part of the drop itself, during which the Hold offers nothing.
func TestDeletionResumedByDropIsNotOffered(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfEvent)
	r.operatorRequestsSteppedDeletion("u")
	r.noticeChanges()
	r.announceTimeout()

	r.pauseBefore(transitionOf(t0))

	r.wantNoHeldRequest()
}
