package state

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// If a topic deletion is interrupted, the last copies of the records are on the brokers that missed it:
// the holders. Here that is broker 3, which is down. A LossTracker must remember it, and report a
// suspected loss once the deletion marker is gone. The changes come from half_deleted_fixture_test.go.
//
// Brokers 1 and 2 are up, so the deletion is taken to have emptied their logs. The loss's fate is
// StillQueued while the controller that began the deletion is in office, and Forgotten after a failover.

// newBegunDeletionSnapshot returns a cluster in controller epoch 1 that has no deletion marker yet. t-0
// has no leader and only broker 2 in its ISR. Broker 1 is up too, and broker 3 is down.
func newBegunDeletionSnapshot() *Snapshot {
	leaderless := stateZnode{leader: model.NoLeader, isr: []int32{2}, controllerEpoch: 1, leaderEpoch: 1, version: 1}
	return snapshotAfter(newHalfDeletedSnapshot(), forgetAnswers, electInEpoch(1), writeState(leaderless))
}

// A changeGroup is what happens between two of the tracker's looks at the cluster. So in the history
// {{addMarker}, {removeMarker}} it sees the marker, and in {{addMarker, removeMarker}} it doesn't.
type changeGroup []snapshotChange

// lossesAfter starts from a begun deletion, and shows the cluster to a LossTracker after each group of
// changes. It returns the losses that the tracker reports in the end.
func lossesAfter(history []changeGroup) []Loss {
	snap := newBegunDeletionSnapshot()
	var tracker LossTracker
	var losses []Loss
	for _, changes := range history {
		snap = snapshotAfter(snap, changes...)
		cluster := ClusterOf(snap)
		showToTracker(&tracker, cluster)
		losses = tracker.Losses(cluster, testNow)
	}
	return losses
}

var electNextController = electInEpoch(2)

// nextControllerElects writes the state with which the next controller gives t-0 a leader.
func nextControllerElects(leader int32, isr []int32) snapshotChange {
	return writeState(stateZnode{leader: leader, isr: isr, controllerEpoch: 2, leaderEpoch: 2, version: 2})
}

// electBroker2 is an ordinary election, which leaves the emptied broker 2 alone in the ISR.
var electBroker2 = nextControllerElects(2, []int32{2})

// rejoinISR writes the state with which broker 2, once elected, adds a follower to the ISR. A leader's
// write raises the znode's version but not the leader epoch, which is how the tracker recognizes it.
func rejoinISR(follower int32) snapshotChange {
	return writeState(stateZnode{leader: 2, isr: []int32{2, follower}, controllerEpoch: 2, leaderEpoch: 2, version: 3})
}

func TestLossTrackerFollowsInterruptedDeletion(t *testing.T) {
	noChange := func(*Snapshot) {}

	tests := []struct {
		name     string
		history  []changeGroup
		wantFate DeletionFate
	}{
		{
			name:     "marker is removed",
			history:  []changeGroup{{addMarker}, {removeMarker}},
			wantFate: StillQueued,
		},
		{
			name:     "new controller elects an emptied replica",
			history:  []changeGroup{{addMarker}, {removeMarker, electNextController, electBroker2}},
			wantFate: Forgotten,
		},
		{
			name:     "marker was never seen",
			history:  []changeGroup{{noChange}, {electNextController}, {electBroker2}},
			wantFate: Forgotten,
		},
		{
			name:     "emptied replica goes down later",
			history:  []changeGroup{{addMarker}, {stopBroker(2)}, {removeMarker, electNextController}},
			wantFate: Forgotten,
		},
		{
			name:     "emptied follower has rejoined",
			history:  []changeGroup{{addMarker}, {removeMarker, electNextController, rejoinISR(1)}},
			wantFate: Forgotten,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			losses := lossesAfter(tt.history)

			if len(losses) == 0 {
				t.Fatal("got no loss, want one")
			}
			checkEqual(t, "fate", losses[0].Deletion, tt.wantFate)
			checkEqual(t, "holders", losses[0].Holders, []int32{3})
		})
	}
}

func TestLossTrackerReportsNothingIfNoRecordsAreAtRisk(t *testing.T) {
	removeTopic := func(snap *Snapshot) { snap.Znodes.Remove(znode.TopicPath("t")) }
	restoreFormerISR := nextControllerElects(1, []int32{1, 2})
	leaveOnlyHolderInISR := writeState(stateZnode{
		leader: model.NoLeader, isr: []int32{3}, controllerEpoch: 1, leaderEpoch: 1, version: 2,
	})
	setClockToFirstTakeover := func(snap *Snapshot) {
		const justAfterElection = 3 // in Unix milliseconds; electInEpoch(1) dates the election at 1
		snap.Timing = Timing{Timeouts: DefaultTimeouts, Now: justAfterElection}
	}

	tests := []struct {
		name    string
		history []changeGroup
	}{
		{
			name:    "deletion is merely blocked",
			history: []changeGroup{{addMarker}},
		},
		{
			// Its log now matches the leader's, so there is nothing left to save.
			name:    "holder has rejoined",
			history: []changeGroup{{addMarker}, {removeMarker, electNextController, electBroker2}, {rejoinISR(3)}},
		},
		{
			// Only the holder can be elected.
			name:    "deletion is cancelled, with only the holder in the ISR",
			history: []changeGroup{{addMarker}, {removeMarker, electNextController, leaveOnlyHolderInISR}},
		},
		{
			// An election would leave the leader alone in the ISR, so the former ISR was restored.
			name:    "deletion is abandoned in time",
			history: []changeGroup{{addMarker}, {removeMarker, electNextController, restoreFormerISR}},
		},
		{
			name:    "deletion finishes",
			history: []changeGroup{{addMarker}, {removeTopic}},
		},
		{
			name:    "takeover explains the missing leader",
			history: []changeGroup{{setClockToFirstTakeover}, {electNextController, electBroker2}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "losses", lossesAfter(tt.history), nil)
		})
	}
}

// If kstate is the controller, its in-memory state shows whether any broker has deleted a log.
func TestLossTrackerTrustsOwnControllerThatDeletedNothing(t *testing.T) {
	marked := snapshotAfter(newBegunDeletionSnapshot(), addMarker)
	controllerState := ClusterOf(marked).View() // no replica is in ReplicaDeletionSuccessful

	var tracker LossTracker
	tracker.NoteDeletions(ClusterOf(marked), controllerState, testNow)
	unmarked := snapshotAfter(marked, removeMarker)

	checkEqual(t, "losses", tracker.Losses(ClusterOf(unmarked), testNow), nil)
}
