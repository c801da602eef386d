package state

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/znode"
)

// A working controller moves leadership off a broker that restarts. If the broker has returned and
// still leads, the controller has missed that return, and the backlog gets a HandleReturn task.
// These tests restart broker 3 in a testTree (see fixture_test.go) while it leads t-0.
//
// The task is InProgress at first. It is Neglected once the controller has been idle for 3 seconds, and
// Stuck after 90. Without a task, the status is NotPending.

var handleReturnOf3 = TaskID{Kind: HandleReturn, Broker: 3}

// Whatever its status, the task is a reason to suspect that the controller has stopped.
func TestMissedReturnCastsDoubtAtEveryAge(t *testing.T) {
	tests := []struct {
		age  time.Duration // of the broker's new registration
		want TaskStatus
	}{
		{time.Second, InProgress},
		{5 * time.Second, Neglected},
		{2 * time.Minute, Stuck},
	}
	for _, tt := range tests {
		t.Run(tt.age.String(), func(t *testing.T) {
			tree := newTestTree()
			tree.Config.Inferred.Releases = model.ReleaseRange{}.Since(model.IBP_2_8_IV0)
			tree.setLeaderAndISR("t", 3, "3,1")
			tree.writeTime = ago(tt.age)
			tree.registerBroker(3)

			backlog := tree.cluster().Backlog()

			checkEqual(t, "status", backlog.Status(handleReturnOf3), tt.want)
			doubtfulTask, _ := backlog.ControllerInDoubt()
			checkEqual(t, "ControllerInDoubt", doubtfulTask, handleReturnOf3)
		})
	}
}

// Before protocol 2.7, leaders write state znodes themselves. Such a write for another broker's
// partition doesn't show that the controller has noticed the return.
func TestMissedReturnOutlastsISRWritesOfOtherLeaders(t *testing.T) {
	shrinkISROfU := func(tree *testTree) { tree.setLeaderAndISR("u", 1, "1,2") }
	electBroker3Again := func(tree *testTree) { tree.setLeaderAndISR("t", 3, "3") }

	tests := []struct {
		name        string
		afterReturn treeChange
		want        TaskStatus
	}{
		{
			// The write may be the controller's, so it doesn't count as idle.
			name:        "another leader has shrunk its ISR",
			afterReturn: shrinkISROfU,
			want:        InProgress,
		},
		{
			// The notification shows that the write was the leader's.
			name: "another leader's notification is unread",
			afterReturn: func(tree *testTree) {
				shrinkISROfU(tree)
				tree.notifyISRChange("u")
			},
			want: Neglected,
		},
		{
			name: "controller has elected the broker again",
			afterReturn: func(tree *testTree) {
				electBroker3Again(tree)
				tree.notifyISRChange("t")
			},
			want: NotPending,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.Config.Inferred = Inferred{Releases: model.ReleaseRange{}.Since(model.IBP_2_4_IV0), Protocol: "2.6"}
			tree.setLeaderAndISR("t", 3, "3,1")
			tree.writeTime = ago(30 * time.Second)
			tree.registerBroker(3)

			tree.writeTime = ago(time.Second)
			tt.afterReturn(tree)

			checkEqual(t, "status", tree.cluster().Backlog().Status(handleReturnOf3), tt.want)
		})
	}
}

// A broker that returns while a new controller is starting up keeps its partitions. So a return
// counts as missed only if something shows that the controller had finished starting by then:
// either it had written a partition state, or it had been elected long before.
func TestMissedReturnRequiresSignThatControllerHadStarted(t *testing.T) {
	// The events take place an hour ago, unless they follow a wait.
	waitUntilMinuteAgo := func(tree *testTree) { tree.writeTime = ago(time.Minute) }
	electInEpoch1 := func(tree *testTree) { tree.setController(1) }
	electInEpoch2 := func(tree *testTree) { tree.failOver() }
	restartBroker := func(tree *testTree) { tree.registerBroker(3) }

	// Both writes are to u-0, and carry controller epoch 1. A leader leaves that epoch as it was.
	controllerWritesState := func(tree *testTree) { tree.setLeaderAndISR("u", 1, "1,2,3") }
	leaderWritesState := controllerWritesState

	denyReadingState := func(tree *testTree) { tree.denyRead(znode.TopicPartitionStatePath(model.TP("u", 0))) }
	addTopicWithoutState := func(tree *testTree) { tree.assign("a", `"0":[4]`) }
	letLeadersWriteStates := func(tree *testTree) { tree.Config.Inferred.Protocol = "2.6" }
	useKafka21 := func(tree *testTree) { tree.Config.Inferred.Releases = model.ReleaseRange{}.Until(model.IBP_2_1_IV0) }

	tests := []struct {
		name       string
		events     []treeChange
		wantMissed bool
	}{
		{
			name:   "broker returns during the takeover",
			events: []treeChange{electInEpoch1, restartBroker},
		},
		{
			name:       "broker returns long after the election",
			events:     []treeChange{electInEpoch1, waitUntilMinuteAgo, restartBroker},
			wantMissed: true,
		},
		{
			// The search for the controller's write must get past a partition that has no state.
			name:       "controller wrote a state before the return",
			events:     []treeChange{addTopicWithoutState, electInEpoch1, controllerWritesState, restartBroker},
			wantMissed: true,
		},
		{
			name:   "only a leader wrote a state before the return",
			events: []treeChange{electInEpoch2, leaderWritesState, restartBroker},
		},
		{
			name:   "state was written only after the return",
			events: []treeChange{letLeadersWriteStates, electInEpoch1, restartBroker, leaderWritesState},
		},
		{
			name:   "unreadable state may have been written since",
			events: []treeChange{electInEpoch1, waitUntilMinuteAgo, restartBroker, denyReadingState},
		},
		{
			name:   "old release overlooks quick restarts",
			events: []treeChange{useKafka21, electInEpoch1, waitUntilMinuteAgo, restartBroker},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.setLeaderAndISR("t", 3, "3,1")
			for _, event := range tt.events {
				event(tree)
			}

			status := tree.cluster().Backlog().Status(handleReturnOf3)

			checkEqual(t, "return was missed", status != NotPending, tt.wantMissed)
		})
	}
}
