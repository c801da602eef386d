package state

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// If a deletion is interrupted, the last copies of the records are on the brokers that missed it: the
// holders. A LossTracker must remember them, and report a suspected loss once the marker is gone.
// These tests check when it suspects a deletion. In a testTree (fixture_test.go), t-0 is on brokers 1 to 3.

// showToTracker lets tracker look for deletions in a cluster whose controller is not kstate's own.
func showToTracker(tracker *LossTracker, s *Cluster) {
	var unknownControllerState *model.View
	tracker.NoteDeletions(s, unknownControllerState, testNow)
}

// A deletion leaves each partition with no leader and one replica in its ISR. In each case, t-0 looks
// like that, with broker 2 in the ISR. After the tracker has seen it, any marker is removed and the
// controller changes.
//
// Without a marker, something else may explain the missing leader: broker 2 is down, has restarted or
// has a failed log directory, or the controller is still taking over. If nothing does, the holders are
// the brokers that are down.
func TestLossTrackerSuspectsDeletionOnlyWithoutAnotherExplanation(t *testing.T) {
	tests := []struct {
		name        string
		setUp       func(*testTree)
		wantHolders []int32 // nil if no loss must be suspected
	}{
		{
			name: "no explanation",
			setUp: func(tree *testTree) {
				tree.killBroker(3)
			},
			wantHolders: []int32{3},
		},
		{
			// Any broker outside the ISR may hang, and so have missed the deletion.
			name:        "no explanation, and no broker is down",
			setUp:       func(*testTree) {},
			wantHolders: []int32{1, 3},
		},
		{
			name: "in-sync broker is down",
			setUp: func(tree *testTree) {
				tree.killBroker(2)
			},
		},
		{
			name: "in-sync broker has restarted",
			setUp: func(tree *testTree) {
				tree.killBroker(3)
				tree.restartAfterLastWrite(2)
			},
		},
		{
			name: "in-sync broker has a failed log directory",
			setUp: func(tree *testTree) {
				tree.queryBrokers()
				tree.answer(2).Dirs[0].Failed = true
				tree.killBroker(3)
			},
		},
		{
			name: "controller is still taking over",
			setUp: func(tree *testTree) {
				tree.killBroker(3)
				tree.writeTime = ago(time.Second)
				tree.setController(1)
			},
		},
		{
			// The restart explains t-0, and broker 3's death explains t-1.
			name: "second partition's ISR is down",
			setUp: func(tree *testTree) {
				tree.addLeaderlessT1WithISR("3")
				tree.killBroker(3)
				tree.restartAfterLastWrite(2)
			},
		},
		{
			// The restart explains t-0, and t-1 doesn't look deleted.
			name: "second partition has a larger ISR",
			setUp: func(tree *testTree) {
				tree.addLeaderlessT1WithISR("1,3")
				tree.killBroker(3)
				tree.restartAfterLastWrite(2)
			},
		},
		{
			// The restart explains t-0, but broker 1 could lead t-1.
			name: "second partition has no explanation",
			setUp: func(tree *testTree) {
				tree.addLeaderlessT1WithISR("1")
				tree.killBroker(3)
				tree.restartAfterLastWrite(2)
			},
			wantHolders: []int32{3},
		},
		{
			name: "marker outweighs an explanation",
			setUp: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.killBroker(3)
				tree.restartAfterLastWrite(2)
			},
			wantHolders: []int32{3},
		},
		{
			// Any broker may be slow to delete its log.
			name: "marker, and no broker is down",
			setUp: func(tree *testTree) {
				tree.markForDeletion("t")
			},
			wantHolders: []int32{1, 2, 3},
		},
		{
			// So the deletion has not begun.
			name: "marker, but the ISR has not shrunk",
			setUp: func(tree *testTree) {
				tree.markForDeletion("t")
				tree.setLeaderAndISR("t", model.NoLeader, "1,2")
				tree.killBroker(3)
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.setLeaderAndISR("t", model.NoLeader, "2")
			tt.setUp(tree)
			var tracker LossTracker
			showToTracker(&tracker, tree.cluster())

			tree.unmarkForDeletion("t")
			tree.failOver()

			var holders []int32
			if losses := tracker.Losses(tree.cluster(), testNow); len(losses) > 0 {
				holders = losses[0].Holders
			}
			checkEqual(t, "holders", holders, tt.wantHolders)
		})
	}
}

// restartAfterLastWrite restarts a broker long after the partition states were written.
func (tree *testTree) restartAfterLastWrite(broker int32) {
	tree.writeTime = ago(time.Minute)
	tree.registerBroker(broker)
}

// addLeaderlessT1WithISR adds partition t-1, with replicas on brokers 1 and 3.
func (tree *testTree) addLeaderlessT1WithISR(isr string) {
	tree.assign("t", `"0":[1,2,3],"1":[1,3]`)
	tree.put(znode.TopicPartitionStatePath(model.TP("t", 1)),
		`{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[`+isr+`]}`)
}

// In each case, a deletion begins while broker 3 is down, and leaves broker 1 alone in the ISR. Then
// its marker is removed.
func TestLossTrackerForgetsDeletionThatPutsNothingAtRisk(t *testing.T) {
	const inSyncBroker = 1
	tests := []struct {
		name           string
		afterUnmarking treeChange
	}{
		{
			name: "replica to be elected has kept its log",
			afterUnmarking: func(tree *testTree) {
				tree.registerBroker(3)
				tree.queryBrokers()
				tree.reportLog("t", inSyncBroker)
				tree.Brokers.At++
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
			showToTracker(&tracker, tree.cluster())

			tree.unmarkForDeletion("t")
			tt.afterUnmarking(tree)
			showToTracker(&tracker, tree.cluster())

			checkEqual(t, "losses", tracker.Losses(tree.cluster(), testNow), nil)
		})
	}
}

func TestLossTrackerReportsUnseenDeletionOnlyUnderNewController(t *testing.T) {
	tree := newTestTree()
	tree.setLeaderAndISR("t", model.NoLeader, "2")
	var tracker LossTracker
	showToTracker(&tracker, tree.cluster())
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

// A round of queries waits for a hung broker, so the responses can be seconds older than the deletion.
func TestLossTrackerIgnoresLogsReportedBeforeTheDeletion(t *testing.T) {
	tree := newTestTree()
	tree.queryBrokers()
	tree.reportLog("t", 1, 2, 3)
	tree.beginDeletion("t")
	var tracker LossTracker
	showToTracker(&tracker, tree.cluster())

	tree.unmarkForDeletion("t")
	showToTracker(&tracker, tree.cluster())

	checkEqual(t, "losses", len(tracker.Losses(tree.cluster(), testNow)), 1)
}
