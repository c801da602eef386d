package state

import (
	"testing"

	"kstate/model"
)

// If a topic deletion is interrupted, the last copies of the records are on the brokers that missed it:
// the holders. Here that is broker 3, which is down. A LossTracker must remember it, and report a
// suspected loss once the deletion marker is gone. The changes come from half_deleted_fixture_test.go.

// newBegunDeletionSnapshot returns a cluster in controller epoch 1 that has no deletion marker yet. t-0
// has no leader and only broker 2 in its ISR. Broker 1 is up too, and broker 3 is down.
func newBegunDeletionSnapshot() *Snapshot {
	leaderless := stateZnode{leader: model.NoLeader, isr: []int32{2}, controllerEpoch: 1, leaderEpoch: 1, version: 1}
	return snapshotAfter(newHalfDeletedSnapshot(), forgetAnswers, electInEpoch(1), writeState(leaderless))
}

// A trackedDeletion is a begun deletion that a LossTracker watches.
type trackedDeletion struct {
	snap    *Snapshot
	tracker LossTracker
	losses  []Loss // as of the last observation
}

func newTrackedDeletion() *trackedDeletion { return &trackedDeletion{snap: newBegunDeletionSnapshot()} }

// observeAfter makes the changes, and then shows the cluster to the tracker.
func (d *trackedDeletion) observeAfter(changes ...snapshotChange) {
	d.snap = snapshotAfter(d.snap, changes...)
	cluster := ClusterOf(d.snap)
	d.tracker.NoteDeletions(cluster, nil, testNow)
	d.losses = d.tracker.Losses(cluster, testNow)
}

func TestLossTrackerFollowsInterruptedDeletion(t *testing.T) {
	failOver := electInEpoch(2)

	// These are later states of t-0. The version exceeds the leader epoch once the leader has written one.
	electBroker2 := writeStateInEpoch2(stateZnode{leader: 2, isr: []int32{2}, version: 2})
	broker1Rejoins := writeStateInEpoch2(stateZnode{leader: 2, isr: []int32{2, 1}, version: 3})
	broker3Rejoins := writeStateInEpoch2(stateZnode{leader: 2, isr: []int32{2, 3}, version: 3})
	restoreISR := writeStateInEpoch2(stateZnode{leader: 1, isr: []int32{1, 2}, version: 2})
	shrinkToHolder := writeState(stateZnode{
		leader: model.NoLeader, isr: []int32{3}, controllerEpoch: 1, leaderEpoch: 1, version: 2,
	})

	t.Run("deletion is merely blocked", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)

		checkNoSuspectedLoss(t, deletion.losses)
	})

	t.Run("marker is removed", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeMarker)

		checkSuspectedLoss(t, deletion.losses, StillQueued, []int32{3})
	})

	t.Run("new controller elects an emptied replica", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeMarker, failOver, electBroker2)

		checkSuspectedLoss(t, deletion.losses, Forgotten, []int32{3})
	})

	t.Run("marker was never seen", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter() // no change
		deletion.observeAfter(failOver)
		deletion.observeAfter(electBroker2)

		checkSuspectedLoss(t, deletion.losses, Forgotten, []int32{3})
	})

	t.Run("emptied replica goes down later", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(stopBroker(2))
		deletion.observeAfter(removeMarker, failOver)

		checkSuspectedLoss(t, deletion.losses, Forgotten, []int32{3})
	})

	t.Run("emptied follower has rejoined", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeMarker, failOver, broker1Rejoins)

		checkSuspectedLoss(t, deletion.losses, Forgotten, []int32{3})
	})

	t.Run("holder has rejoined", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeMarker, failOver, electBroker2)
		deletion.observeAfter(broker3Rejoins)

		checkNoSuspectedLoss(t, deletion.losses)
	})

	t.Run("deletion is cancelled, with only the holder in the ISR", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeMarker, failOver, shrinkToHolder)

		checkNoSuspectedLoss(t, deletion.losses)
	})

	t.Run("deletion is abandoned in time", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeMarker, failOver, restoreISR)

		checkNoSuspectedLoss(t, deletion.losses)
	})

	t.Run("deletion finishes", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(addMarker)
		deletion.observeAfter(removeTopicZnode)

		checkNoSuspectedLoss(t, deletion.losses)
	})

	t.Run("takeover explains the missing leader", func(t *testing.T) {
		deletion := newTrackedDeletion()

		deletion.observeAfter(setClockJustAfterFirstElection)
		deletion.observeAfter(failOver, electBroker2)

		checkNoSuspectedLoss(t, deletion.losses)
	})
}

func TestLossTrackerTrustsOwnControllerThatDeletedNothing(t *testing.T) {
	marked := snapshotAfter(newBegunDeletionSnapshot(), addMarker)
	controllerState := ClusterOf(marked).View() // no replica is in ReplicaDeletionSuccessful

	var tracker LossTracker
	tracker.NoteDeletions(ClusterOf(marked), controllerState, testNow)
	unmarked := snapshotAfter(marked, removeMarker)

	checkEqual(t, "losses", tracker.Losses(ClusterOf(unmarked), testNow), nil)
}

func writeStateInEpoch2(state stateZnode) snapshotChange {
	state.controllerEpoch = 2
	state.leaderEpoch = 2
	return writeState(state)
}

func removeTopicZnode(snap *Snapshot) { snap.Znodes.Remove(model.TopicPath("t")) }

func setClockJustAfterFirstElection(snap *Snapshot) {
	const firstElectionMillis = 1
	snap.Timing = Timing{Timeouts: DefaultTimeouts, Now: firstElectionMillis + 2}
}

func checkSuspectedLoss(t *testing.T, losses []Loss, wantFate DeletionFate, wantHolders []int32) {
	t.Helper()
	if len(losses) == 0 {
		t.Fatal("got no loss, want one")
	}
	checkEqual(t, "fate", losses[0].Deletion, wantFate)
	checkEqual(t, "holders", losses[0].Holders, wantHolders)
}

func checkNoSuspectedLoss(t *testing.T, losses []Loss) {
	t.Helper()
	checkEqual(t, "losses", losses, nil)
}
