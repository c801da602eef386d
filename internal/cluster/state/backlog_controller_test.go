package state

import (
	"testing"
	"time"

	"kstate/model"
)

// A working controller moves leadership off a broker that restarts. If the broker has returned and
// still leads, the controller has missed that return, and the backlog gets a HandleReturn task.
// These tests restart broker 3 in a testTree (see fixture_test.go) while it leads t-0.

var handleReturnOf3 = TaskID{Kind: HandleReturn, Broker: 3}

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
			tree.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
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
	tests := []struct {
		name        string
		afterReturn treeChange
		want        TaskStatus
	}{
		{
			name:        "another leader has shrunk its ISR",
			afterReturn: func(tree *testTree) { tree.setLeaderAndISR("u", 1, "1,2") },
			want:        InProgress,
		},
		{
			name: "another leader's notification is unread",
			afterReturn: func(tree *testTree) {
				tree.setLeaderAndISR("u", 1, "1,2")
				tree.notifyISRChange("u")
			},
			want: Neglected,
		},
		{
			name: "controller has elected the broker again",
			afterReturn: func(tree *testTree) {
				tree.setLeaderAndISR("t", 3, "3")
				tree.notifyISRChange("t")
			},
			want: NotPending,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			tree := newTestTree()
			tree.Config.Inferred = Inferred{Release: model.Release{}.Since(model.IBP_2_4_IV0), Protocol: "2.6"}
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
// counts as missed only if something shows that the controller had finished starting by then.
func TestMissedReturnRequiresSignThatControllerHadStarted(t *testing.T) {
	electController := func(tree *testTree) { tree.setController(1) }
	electInNewEpoch := func(tree *testTree) { tree.failOver() }
	restartBroker := func(tree *testTree) { tree.registerBroker(3) }
	waitLong := func(tree *testTree) { tree.writeTime = ago(time.Minute) }
	writeEpoch1State := func(tree *testTree) { tree.setLeaderAndISR("u", 1, "1,2,3") }
	denyReadingState := func(tree *testTree) { tree.denyRead(model.TopicPartitionStatePath(model.TP("u", 0))) }
	addTopicWithoutState := func(tree *testTree) { tree.assign("a", `"0":[4]`) }
	useProtocol26 := func(tree *testTree) { tree.Config.Inferred.Protocol = "2.6" }
	useKafka21 := func(tree *testTree) { tree.Config.Inferred.Release = model.Release{}.Until(model.IBP_2_1_IV0) }

	tests := []struct {
		name       string
		events     []treeChange
		wantMissed bool
	}{
		{
			name:   "broker returns during the takeover",
			events: []treeChange{electController, restartBroker},
		},
		{
			name:       "broker returns long after the election",
			events:     []treeChange{electController, waitLong, restartBroker},
			wantMissed: true,
		},
		{
			name:       "controller wrote a state before the return",
			events:     []treeChange{addTopicWithoutState, electController, writeEpoch1State, restartBroker},
			wantMissed: true,
		},
		{
			name:   "only a leader wrote a state before the return",
			events: []treeChange{electInNewEpoch, writeEpoch1State, restartBroker},
		},
		{
			name:   "state was written only after the return",
			events: []treeChange{useProtocol26, electController, restartBroker, writeEpoch1State},
		},
		{
			name:   "unreadable state may have been written since",
			events: []treeChange{electController, waitLong, restartBroker, denyReadingState},
		},
		{
			name:   "old release overlooks quick restarts",
			events: []treeChange{useKafka21, electController, waitLong, restartBroker},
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

// Broker 1 starts as the leader of t-0 and u-0. Each case must remove t-0 from its list.
func TestLedByOmitsPartitionsThatControllerWouldNotMove(t *testing.T) {
	newerState := stateZnode{leader: 1, isr: []int32{1}, controllerEpoch: 9}.encode()
	tests := []struct {
		name  string
		setup treeChange
	}{
		{"another broker leads", func(tree *testTree) { tree.setLeaderAndISR("t", 2, "1,2,3") }},
		{"leader is not a replica", func(tree *testTree) { tree.assign("t", `"0":[2,3]`) }},
		{"topic is being deleted", func(tree *testTree) { tree.markForDeletion("t") }},
		{"ACL protects the state", func(tree *testTree) { tree.denyWrite(t0StatePath) }},
		{"state has a newer controller epoch", func(tree *testTree) { tree.Apply(newerState) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "LedBy(1)", clusterAfter(tt.setup).LedBy(1), []model.TopicPartition{model.TP("u", 0)})
		})
	}
}
