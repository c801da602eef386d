package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// These tests cover topic deletions that continue in a new controller epoch, after a failover or a drop.
// A drop starts a new epoch instead of taking the pending step. A deletion is "offered" if it is the held
// request, which the operator may abandon, and "inherited" if an earlier controller may have begun it.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// A new controller can't know how far an earlier one got, so the Hold goes by the partition states.
func TestInheritedDeletionIsTooLateIfItsStatesHaveChanged(t *testing.T) {
	tests := []struct{ name, roleLostAt, wantTooLate string }{
		{name: "states are untouched", roleLostAt: startOfEvent},
		{name: "ISR has shrunk", roleLostAt: startOfLogDeletion, wantTooLate: "an earlier controller may have"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.clientMarksForDeletion("t")
			r.pauseBefore(tt.roleLostAt)

			r.loseRoleAndResumeDeletion()

			wantPhrase(t, "TooLate", r.heldRequest().TooLate, tt.wantTooLate)
		})
	}
}

func TestInheritedDeletionIsTooLateIfItsStatesAreGone(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(zkDelete("/brokers/topics/t/partitions/0/state"))
	r.deleteZnode(model.TopicPartitionStatePath(t0))

	r.loseRoleAndResumeDeletion()

	wantEqual(t, "TooLate", r.heldRequest().TooLate, "an earlier controller may have deleted the logs")
}

// loseRoleAndResumeDeletion makes the paused controller lose its role and win it back. It pauses again at
// the new epoch's first replica transition.
func (r *rig) loseRoleAndResumeDeletion() {
	r.t.Helper()
	r.triggerFailover()
	r.noticeChanges()
	r.hold.Release(hold.ByLosingRole)
	r.pauseBefore(startOf("Reelect"))
	r.pauseBefore(nextReplicaTransition)
}

func TestInheritedDeletionMayHaveErasedOffsets(t *testing.T) {
	r := newRig(t)
	r.triggerFailover()
	r.clientMarksForDeletion("t")

	r.pauseBefore(nextReplicaTransition)

	wantPhrase(t, "Lost", r.heldRequest().Lost, "offsets for t may have been deleted")
	wantEqual(t, "Returns", r.heldRequest().Returns, "Abandoning removes the request, and the logs stay intact.")
}

func TestDeletionRequestedDuringFailoverIsNotInherited(t *testing.T) {
	r := newRig(t)
	r.triggerFailover()
	r.pauseBefore(zkGetChildren("/brokers/topics"))

	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(nextReplicaTransition)

	wantEqual(t, "Lost", r.heldRequest().Lost, "")
}

func TestFailoverOffersItsElectionBeforeItsDeletion(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.triggerFailover()
	r.clientMarksForDeletion("u")
	r.killBroker(1)

	r.pauseBefore(electionOf(t0))
	r.pauseBefore(leaderAndISRWrite)
	r.wantUnwrittenRequest("the offline election of t-0")

	// Abandoning the deletion of u must not undo that election.
	r.pauseBefore(transitionOf(u0))
	wantEqual(t, "states to restore", r.heldRequest().Withdrawal.Leaders, nil)
}

// The failover has elected a leader for t-0 by the time that the operator asks to delete t.
func TestAbandoningDeletionKeepsElectionOfSameEvent(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.triggerFailover()
	r.clientMarksForDeletion("u")
	r.killBroker(1)
	r.pauseBefore(transitionOf(u0))

	r.operatorRequestsSteppedDeletion("t")

	wantEqual(t, "states to restore", r.hold.Stepped().Withdrawal.Leaders, nil)
}

func TestDeletionThatFailoverHasNotQueuedIsNotOffered(t *testing.T) {
	r := newBlockedDeletionRig(t)
	r.triggerFailover()
	r.pauseBefore("mark") // the new controller has already read the pending deletions

	r.clientMarksForDeletion("u")

	r.wantNoHeldRequest()
}

// The new controller deletes both topics, but some logs of t are already gone.
func TestDeletionOffersOnlyIntactTopics(t *testing.T) {
	r := newBlockedDeletionRig(t)
	r.triggerFailover()
	r.clientMarksForDeletion("u")

	r.pauseBefore(nextReplicaTransition)

	held := r.heldRequest()
	wantEqual(t, "TooLate", held.TooLate, "")
	wantEqual(t, "deletions to withdraw", held.Withdrawal.Deletions, []string{"u"})
}

// The states of t look as if its logs were gone, but the Hold has seen that no broker was told to delete them.
func TestDeletionHaltedByDropCanStillBeAbandoned(t *testing.T) {
	r := newRig(t)
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.killBroker(3)
	r.resumeByTimer()

	r.startBroker(3)
	r.pauseBefore(startOfLogDeletion)

	wantEqual(t, "TooLate", r.heldRequest().TooLate, "")
}

// The timer drops the step to abandon the operator's deletion of u. The new epoch goes on to delete t.
func TestDeletionResumedByDropIsNotOffered(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfEvent)
	r.operatorRequestsSteppedDeletion("u")
	r.noticeChanges()
	r.hold.Release(hold.Unattended)

	r.pauseBefore(transitionOf(t0))

	r.wantNoHeldRequest()
}
