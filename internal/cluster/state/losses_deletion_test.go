package state

import (
	"testing"
	"time"

	"kstate/model"
)

// If a deletion is interrupted, the last copies of the records are on the brokers that missed it: the
// holders. A LossTracker must remember them, and report a suspected loss once the marker is gone.
// These tests use a testTree (fixture_test.go) or a half-deleted snapshot (half_deleted_fixture_test.go).

// firstLoss returns the first loss that tracker reports for s, or the zero Loss.
func firstLoss(tracker *LossTracker, s *Cluster) Loss {
	if losses := tracker.Losses(s, testNow); len(losses) > 0 {
		return losses[0]
	}
	return Loss{}
}

// newBegunDeletionSnapshot returns a cluster in controller epoch 1 that has no deletion marker yet. t-0
// has no leader and only broker 2 in its ISR. Broker 1 is up too, and broker 3 is down.
func newBegunDeletionSnapshot() *Snapshot {
	leaderless := stateZnode{leader: model.NoLeader, isr: []int32{2}, controllerEpoch: 1, leaderEpoch: 1, version: 1}
	return snapshotAfter(newHalfDeletedSnapshot(), forgetAnswers, electInEpoch(1), writeState(leaderless))
}

func TestLossTrackerFollowsInterruptedDeletion(t *testing.T) {
	// A step is a group of changes. The tracker sees the cluster after each step.
	type step = []snapshotChange
	noChange := step{}
	failOver := electInEpoch(2)
	removeTopic := func(snap *Snapshot) { snap.Znodes.Remove(model.TopicPath("t")) }
	duringFirstTakeover := func(snap *Snapshot) {
		snap.Timing = Timing{Timeouts: DefaultTimeouts, Now: 3} // 2ms after the election
	}

	// These are later states of t-0. The version exceeds the leader epoch once the leader has written one.
	writeInEpoch2 := func(state stateZnode) snapshotChange {
		state.controllerEpoch = 2
		state.leaderEpoch = 2
		return writeState(state)
	}
	electBroker2 := writeInEpoch2(stateZnode{leader: 2, isr: []int32{2}, version: 2})
	broker1Rejoins := writeInEpoch2(stateZnode{leader: 2, isr: []int32{2, 1}, version: 3})
	broker3Rejoins := writeInEpoch2(stateZnode{leader: 2, isr: []int32{2, 3}, version: 3})
	restoreISR := writeInEpoch2(stateZnode{leader: 1, isr: []int32{1, 2}, version: 2})
	shrinkToHolder := writeState(stateZnode{
		leader: model.NoLeader, isr: []int32{3}, controllerEpoch: 1, leaderEpoch: 1, version: 2,
	})

	tests := []struct {
		name        string
		steps       []step
		wantFate    DeletionFate
		wantHolders []int32
	}{
		{
			name:  "deletion is merely blocked",
			steps: []step{{addMarker}},
		},
		{
			name:        "marker is removed",
			steps:       []step{{addMarker}, {removeMarker}},
			wantFate:    StillQueued,
			wantHolders: []int32{3},
		},
		{
			name:        "new controller elects an emptied replica",
			steps:       []step{{addMarker}, {removeMarker, failOver, electBroker2}},
			wantFate:    Forgotten,
			wantHolders: []int32{3},
		},
		{
			name:        "marker was never seen",
			steps:       []step{noChange, {failOver}, {electBroker2}},
			wantFate:    Forgotten,
			wantHolders: []int32{3},
		},
		{
			name:        "emptied replica goes down later",
			steps:       []step{{addMarker}, {stopBroker(2)}, {removeMarker, failOver}},
			wantFate:    Forgotten,
			wantHolders: []int32{3},
		},
		{
			name:        "emptied follower has rejoined",
			steps:       []step{{addMarker}, {removeMarker, failOver, broker1Rejoins}},
			wantFate:    Forgotten,
			wantHolders: []int32{3},
		},
		{
			name:  "holder has rejoined",
			steps: []step{{addMarker}, {removeMarker, failOver, electBroker2}, {broker3Rejoins}},
		},
		{
			name:  "deletion is cancelled, with only the holder in the ISR",
			steps: []step{{addMarker}, {removeMarker, failOver, shrinkToHolder}},
		},
		{
			name:  "deletion is abandoned in time",
			steps: []step{{addMarker}, {removeMarker, failOver, restoreISR}},
		},
		{
			name:  "deletion finishes",
			steps: []step{{addMarker}, {removeTopic}},
		},
		{
			name:  "takeover explains the missing leader",
			steps: []step{{duringFirstTakeover}, {failOver, electBroker2}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var tracker LossTracker
			var got Loss
			snap := newBegunDeletionSnapshot()
			for _, changes := range tt.steps {
				snap = snapshotAfter(snap, changes...)
				s := ClusterOf(snap)
				tracker.NoteDeletions(s, nil, testNow)
				got = firstLoss(&tracker, s)
			}

			checkEqual(t, "fate", got.Deletion, tt.wantFate)
			checkEqual(t, "holders", got.Holders, tt.wantHolders)
		})
	}
}

// In each case, t-0 has no leader and only broker 2 in its ISR. After the tracker has seen that, any
// marker is removed and the controller changes.
func TestLossTrackerSuspectsDeletionOnlyWithoutAnotherExplanation(t *testing.T) {
	mark := func(tree *testTree) { tree.markForDeletion("t") }
	killBroker2 := func(tree *testTree) { tree.killBroker(2) }
	killBroker3 := func(tree *testTree) { tree.killBroker(3) }
	widenISR := func(tree *testTree) { tree.setLeaderAndISR("t", model.NoLeader, "1,2") }
	restartBroker2 := func(tree *testTree) {
		tree.writeTime = ago(time.Minute)
		tree.registerBroker(2)
	}
	failLogDir := func(tree *testTree) {
		tree.queryBrokers()
		tree.answer(2).Dirs[0].Failed = true
	}
	beginTakeover := func(tree *testTree) {
		tree.writeTime = ago(time.Second)
		tree.setController(1)
	}
	addLeaderlessT1 := func(isr string) treeChange {
		return func(tree *testTree) {
			tree.assign("t", `"0":[1,2,3],"1":[1,3]`)
			tree.put(model.TopicPartitionStatePath(model.TP("t", 1)),
				`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[`+isr+`]}`)
		}
	}

	tests := []struct {
		name        string
		changes     []treeChange
		wantHolders []int32 // nil if no loss must be suspected
	}{
		{
			name:        "no explanation",
			changes:     []treeChange{killBroker3},
			wantHolders: []int32{3},
		},
		{
			name:        "no explanation, and no broker is down",
			wantHolders: []int32{1, 3},
		},
		{
			name:    "in-sync broker is down",
			changes: []treeChange{killBroker2},
		},
		{
			name:    "in-sync broker has restarted",
			changes: []treeChange{killBroker3, restartBroker2},
		},
		{
			name:    "in-sync broker has a failed log directory",
			changes: []treeChange{failLogDir, killBroker3},
		},
		{
			name:    "controller is still taking over",
			changes: []treeChange{killBroker3, beginTakeover},
		},
		{
			name:    "second partition's ISR is down",
			changes: []treeChange{addLeaderlessT1("3"), killBroker3, restartBroker2},
		},
		{
			name:    "second partition has a larger ISR",
			changes: []treeChange{addLeaderlessT1("1,3"), killBroker3, restartBroker2},
		},
		{
			name:        "second partition has no explanation",
			changes:     []treeChange{addLeaderlessT1("1"), killBroker3, restartBroker2},
			wantHolders: []int32{3},
		},
		{
			name:        "marker outweighs an explanation",
			changes:     []treeChange{mark, killBroker3, restartBroker2},
			wantHolders: []int32{3},
		},
		{
			name:        "marker, and no broker is down",
			changes:     []treeChange{mark},
			wantHolders: []int32{1, 2, 3},
		},
		{
			name:    "marker, but the ISR has not shrunk",
			changes: []treeChange{mark, widenISR, killBroker3},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.setLeaderAndISR("t", model.NoLeader, "2")
			for _, change := range tt.changes {
				change(tree)
			}
			var tracker LossTracker
			tracker.NoteDeletions(tree.cluster(), nil, testNow)

			tree.unmarkForDeletion("t")
			tree.failOver()

			checkEqual(t, "holders", firstLoss(&tracker, tree.cluster()).Holders, tt.wantHolders)
		})
	}
}

func TestLossTrackerForgetsDeletionThatPutsNothingAtRisk(t *testing.T) {
	tests := []struct {
		name           string
		afterUnmarking treeChange
	}{
		{
			name: "replica to be elected has kept its log",
			afterUnmarking: func(tree *testTree) {
				tree.registerBroker(3)
				tree.queryBrokers()
				tree.reportLog("t", 1)
			},
		},
		{
			name: "topic is recreated",
			afterUnmarking: func(tree *testTree) {
				tree.recreateTopic("t")
				tree.setLeaderAndISR("t", 1, "1")
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.beginDeletion("t")
			tree.killBroker(3)
			var tracker LossTracker
			tracker.NoteDeletions(tree.cluster(), nil, testNow)

			tree.unmarkForDeletion("t")
			tt.afterUnmarking(tree)
			tracker.NoteDeletions(tree.cluster(), nil, testNow)

			checkEqual(t, "losses", tracker.Losses(tree.cluster(), testNow), nil)
		})
	}
}

func TestLossTrackerReportsUnseenDeletionOnlyUnderNewController(t *testing.T) {
	tree := newTestTree()
	tree.setLeaderAndISR("t", model.NoLeader, "2")
	var tracker LossTracker
	tracker.NoteDeletions(tree.cluster(), nil, testNow)
	checkEqual(t, "losses under the same controller", len(tracker.Losses(tree.cluster(), testNow)), 0)

	tree.failOver()
	checkEqual(t, "losses under a new controller", len(tracker.Losses(tree.cluster(), testNow)), 1)
}

// If kstate is the controller, its in-memory state shows whether any broker has deleted a log.
func TestLossTrackerTrustsOwnControllerThatDeletedLogs(t *testing.T) {
	tree := newTestTree()
	tree.beginDeletion("t")
	tree.killBroker(3)
	controllerState := tree.cluster().View()
	controllerState.Topic("t").ReplicaCounts[model.ReplicaDeletionSuccessful] = 2

	var tracker LossTracker
	tracker.NoteDeletions(tree.cluster(), controllerState, testNow)
	tree.unmarkForDeletion("t")

	checkEqual(t, "number of losses", len(tracker.Losses(tree.cluster(), testNow)), 1)
}

func TestLossTrackerTrustsOwnControllerThatDeletedNothing(t *testing.T) {
	marked := snapshotAfter(newBegunDeletionSnapshot(), addMarker)
	controllerState := ClusterOf(marked).View() // no replica is in ReplicaDeletionSuccessful

	var tracker LossTracker
	tracker.NoteDeletions(ClusterOf(marked), controllerState, testNow)
	unmarked := snapshotAfter(marked, removeMarker)

	checkEqual(t, "losses", tracker.Losses(ClusterOf(unmarked), testNow), nil)
}
