package admin

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
)

// When kstate is the controller and is paused, the operator may drop the pending step. That starts a
// new controller epoch, so its plan simulates a failover. To abandon is to drop the step and also
// withdraw the request that caused it. For testCluster and its topics t and u, see cluster_test.go.

// planDropStep plans a drop while kstate is the controller and is paused at the given frame.
func planDropStep(t *testing.T, snap *state.Snapshot, frame model.Frame, drop model.DropStep) *model.Plan {
	frame.Controller = model.ControllerStatus{ID: 1000, Self: true}
	return PlanDrop(t.Context(), &frame, drop, snap, decodeSnapshot(t.Context(), snap).cluster)
}

// The controller has taken t offline to delete it, but the brokers still have its logs.
func TestAbandoningDeletionInTimeLosesNoData(t *testing.T) {
	const offline = `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":5,"isr":[2]}`
	tree := testCluster(markedForDeletion("t"), znodes{stateOfT0: offline, stateOfT1: offline})
	snap := withUncleanElection(tree.Snapshot(), "false")
	withdrawal := model.Withdrawal{
		Deletions: []string{"t"},
		Leaders: []model.FormerLeader{
			{TopicPartition: model.TP("t", 0), Leader: 2, ISR: []int32{1, 2}},
			{TopicPartition: model.TP("t", 1), Leader: 2, ISR: []int32{2, 3}},
		},
	}
	frame := model.Frame{
		View:    &model.View{},
		Request: &model.HeldRequest{What: "the deletion of t", Withdrawal: withdrawal},
	}

	abandoned := planDropStep(t, snap, frame, model.DropStep{Abandon: true})
	checkRisk(t, abandoned.Risk, model.NoDataLoss)
	if abandoned.Warnings != nil {
		t.Errorf("got the warnings %q, want none", abandoned.Warnings)
	}
	if abandoned.Expect != nil {
		t.Errorf("got the expected changes %q, want none", abandoned.Expect)
	}

	// If the step is only dropped, the deletion continues in the next epoch.
	dropped := planDropStep(t, snap, frame, model.DropStep{Abandon: false})
	if dropped.Risk == model.NoDataLoss {
		t.Errorf("without abandoning: got the risk %q, want a higher one", dropped.Risk)
	}
}

func TestDropWarnsOfBalancerUnlessItIsStopped(t *testing.T) {
	snap := withOverride(testCluster().Snapshot(), config.AutoRebalance, "true")
	for _, stopBalancer := range []bool{false, true} {
		request := &model.HeldRequest{What: "the election", Withdrawal: model.Withdrawal{StopBalancer: stopBalancer}}

		plan := planDropStep(t, snap, model.Frame{View: &model.View{}, Request: request}, model.DropStep{Abandon: true})

		warns := slices.Contains(plan.Warnings, balancerWarning(1))
		if want := !stopBalancer; warns != want {
			t.Errorf("StopBalancer=%t: warns of the balancer = %t, want %t: %q", stopBalancer, warns, want, plan.Warnings)
		}
	}
}

// Topic u is marked for deletion, so the failover that follows a drop will delete it. If the paused
// controller would delete it anyway, "y" confirms the drop. Otherwise the operator must type "abandon".
func TestDropAsksForYOnlyIfDeletionHappensAnyway(t *testing.T) {
	snapshotOf := func(changes ...znodes) *state.Snapshot {
		return withUncleanElection(testCluster(changes...).Snapshot(), "false")
	}

	// The controller's in-memory state.
	viewOf := func(changes ...znodes) *model.View {
		return decodeSnapshot(t.Context(), snapshotOf(changes...)).cluster.View()
	}
	unaware := viewOf()
	memory := viewOf().Thaw()
	memory.QueueTopicDeletion("u")
	uQueued := memory.Freeze()
	memory.MarkIneligible("u", model.ReplicaDeletionFailed)
	uIneligible := memory.Freeze()
	uMoving := viewOf(znodes{
		"/brokers/topics/u": `{"partitions":{"0":[3,1]},"topic_id":"AAAAAAAAAAAAAAAAAAAAAw",` +
			`"adding_replicas":{"0":[1]},"removing_replicas":{},"version":3}`,
	})

	// The event at which the controller is paused, and the events behind it.
	deletion := &model.QueuedEvent{Seq: 1, Event: &model.TopicDeletion{}}
	znodeReassignment := &model.QueuedEvent{Event: &model.ZkPartitionReassignment{}}
	queuedDeletion := []model.QueuedEvent{{Seq: 2, Event: &model.TopicDeletion{}}}

	tests := []struct {
		name     string
		frame    model.Frame
		changes  znodes
		wantWord string
	}{
		{
			name:     "deletion is queued",
			frame:    model.Frame{View: unaware, Event: deletion, Queue: queuedDeletion},
			wantWord: "y",
		},
		{
			name:     "paused event has read the marker",
			frame:    model.Frame{View: uQueued, Event: deletion},
			wantWord: "y",
		},
		{
			name:     "deletion is behind a reassignment of another topic",
			frame:    model.Frame{View: unaware, Event: reassignmentEvent("t"), Queue: queuedDeletion},
			wantWord: "y",
		},
		{
			name:     "no event will read the marker",
			frame:    model.Frame{View: unaware, Event: deletion},
			wantWord: "abandon",
		},
		{
			name:     "topic is ineligible for deletion",
			frame:    model.Frame{View: uIneligible, Queue: queuedDeletion},
			wantWord: "abandon",
		},
		{
			name:     "replica is offline",
			frame:    model.Frame{View: viewOf(brokerDown(3)), Queue: queuedDeletion},
			wantWord: "abandon",
		},
		{
			name:     "topic is being reassigned",
			frame:    model.Frame{View: uMoving, Queue: queuedDeletion},
			wantWord: "abandon",
		},
		{
			name:     "deletion is behind a reassignment of the same topic",
			frame:    model.Frame{View: unaware, Event: reassignmentEvent("u"), Queue: queuedDeletion},
			wantWord: "abandon",
		},
		{
			name:     "deletion is behind a reassignment by znode",
			frame:    model.Frame{View: unaware, Event: znodeReassignment, Queue: queuedDeletion},
			wantWord: "abandon",
		},
		{
			name:     "drop also deletes another topic",
			frame:    model.Frame{View: uQueued, Event: deletion},
			changes:  markedForDeletion("t"),
			wantWord: "abandon",
		},
	}
	wantRiskTexts := map[string]string{
		"y":       "A pending request will delete u whether you abandon or continue.",
		"abandon": "This can cause data loss.",
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			snap := snapshotOf(markedForDeletion("u"), tt.changes)
			tt.frame.Request = &model.HeldRequest{What: "the election"}

			plan := planDropStep(t, snap, tt.frame, model.DropStep{Abandon: true})

			checkRisk(t, plan.Risk, model.MayLoseData)
			if got := plan.Asks(); got != tt.wantWord {
				t.Errorf("Asks() = %q, want %q", got, tt.wantWord)
			}
			if got, want := plan.RiskText(), wantRiskTexts[tt.wantWord]; got != want {
				t.Errorf("RiskText() = %q, want %q", got, want)
			}
		})
	}
}

// reassignmentEvent returns the event for a request to move partition 0 of a topic to broker 1.
func reassignmentEvent(topic string) *model.QueuedEvent {
	targets := []model.ReassignmentTarget{{TopicPartition: model.TP(topic, 0), Target: []int32{1}}}
	request := &model.AlterPartitionReassignments{Partitions: targets}
	return &model.QueuedEvent{Event: &model.ApiPartitionReassignment{Request: request}}
}
