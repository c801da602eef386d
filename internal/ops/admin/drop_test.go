package admin

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// When kstate is the controller and is paused, the operator may drop the pending step. That starts a
// new controller epoch, so its plan simulates a failover. For testCluster and its topics t and u,
// see cluster_test.go.

// planDropStep plans a drop while kstate is the controller and is paused at the given frame.
func planDropStep(t *testing.T, snap *state.Snapshot, f frame.Frame, drop command.DropStep) *command.Plan {
	f.Controller = model.ControllerStatus{ID: 1000, Self: true}
	return PlanDrop(t.Context(), &f, drop, snap, decodeSnapshot(t.Context(), snap).cluster)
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
	f := frame.Frame{
		View:  &model.View{},
		Pause: frame.Pause{Request: &frame.HeldRequest{What: "the deletion of t", Withdrawal: withdrawal}},
	}

	abandoned := planDropStep(t, snap, f, command.DropStep{Abandon: true})
	checkRisk(t, abandoned.Risk, command.NoDataLoss)
	if abandoned.Warnings != nil {
		t.Errorf("got the warnings %q, want none", abandoned.Warnings)
	}
	if abandoned.Expect != nil {
		t.Errorf("got the expected changes %q, want none", abandoned.Expect)
	}

	// If the step is only dropped, the deletion continues in the next epoch.
	dropped := planDropStep(t, snap, f, command.DropStep{Abandon: false})
	if dropped.Risk == command.NoDataLoss {
		t.Errorf("without abandoning: got the risk %q, want a higher one", dropped.Risk)
	}
}

func TestDropWarnsOfBalancerUnlessItIsStopped(t *testing.T) {
	tests := []struct {
		name         string
		stopBalancer bool
		wantWarning  bool
	}{
		{name: "balancer keeps running", stopBalancer: false, wantWarning: true},
		{name: "balancer is stopped", stopBalancer: true, wantWarning: false},
	}
	snap := withOverride(testCluster().Snapshot(), config.AutoRebalance, "true")
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			withdrawal := model.Withdrawal{StopBalancer: tt.stopBalancer}
			f := frame.Frame{
				View:  &model.View{},
				Pause: frame.Pause{Request: &frame.HeldRequest{What: "the election", Withdrawal: withdrawal}},
			}

			plan := planDropStep(t, snap, f, command.DropStep{Abandon: true})

			if got := slices.Contains(plan.WarningTexts(), balancerWarning(1)); got != tt.wantWarning {
				t.Errorf("warns of the balancer = %t, want %t: %q", got, tt.wantWarning, plan.WarningTexts())
			}
		})
	}
}
