package admin

import (
	"errors"
	"fmt"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// The preflight simulates a plan on a copy of the cluster. These tests cover what it concludes: a
// refusal, a risk, or warnings. In testCluster (see cluster_test.go), t-0 has the replicas 1,2.

var (
	// A controller fails to start if a broker's ID isn't a number.
	malformedBrokerID = znodes{"/brokers/ids/one": "x"}

	// Broker 1 is down, but still in the ISR of t-0.
	deadFollower = znodes{"/brokers/ids/1": absent, "/controller": `{"version":1,"brokerid":2,"timestamp":"1"}`}
)

// planUnchecked plans a write without any of the planner's checks, so that only the preflight can refuse it.
func planUnchecked(op model.Op) PlanFunc {
	return func(*Planner) (*Plan, error) {
		return &Plan{Plan: command.Plan{Writes: []command.PlannedWrite{{Op: op}}}, effects: newEffects()}, nil
	}
}

func planUncheckedReassignment(move znode.PartitionReassignment) PlanFunc {
	data := znode.EncodeReassignPartitions([]znode.PartitionReassignment{move})
	return planUnchecked(model.Op{Kind: model.OpCreate, Path: znode.ReassignPartitionsPath, Data: data})
}

func TestPreflightVerdictAppearsInSummary(t *testing.T) {
	tests := []struct {
		name   string
		tree   *state.File
		change PlanFunc
		want   string
	}{
		{
			name:   "no controller can start",
			tree:   testCluster(malformedBrokerID),
			change: planControllerMove,
			want:   "Not possible",
		},
		{
			name:   "next controller damages a topic that has lost its ID",
			tree:   testCluster(znodes{"/brokers/topics/u": `{"version":1,"partitions":{"0":[3]}}`}),
			change: planControllerMove,
			want:   "This can cause data loss",
		},
		{
			name:   "drain while a reassignment is pending",
			tree:   testCluster(znodes{znode.ReassignPartitionsPath: `{"version":1,"partitions":[]}`}),
			change: planDrain(2, byZnode),
			want:   "has not finished the last reassignment",
		},
		{
			name:   "reassignment removes the last possible leader",
			tree:   testCluster(deadFollower),
			change: planUncheckedReassignment(moveTo("t-0", 1)),
			want:   "the only in-sync replica would be removed",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.tree.Snapshot(), tt.change)

			checkContains(t, "summary", fmt.Sprint(plan.Summary()), tt.want)
		})
	}
}

func TestPreflightFailsIfPartitionStateIsUnreadable(t *testing.T) {
	_, err := prepare(t, testCluster(znodes{stateOfT0: unreadable}).Snapshot(), planControllerMove)

	checkContains(t, "error", fmt.Sprint(err), "cannot test the plan")
}

// The preflight simulates the change, and a failover at several points around it. Each case is refused
// at another point, and the later ones must then add nothing to the plan.
func TestPreflightStopsAtFirstRefusal(t *testing.T) {
	// No controller can resume the reassignment of a partition whose state has a future controller epoch.
	futureEpoch := znodes{stateOfT0: `{"controller_epoch":9,"leader":2,"version":1,"leader_epoch":3,"isr":[1,2]}`}
	uncheckedRequest := func(*Planner) (*Plan, error) {
		targets := []model.ReassignmentTarget{{TopicPartition: model.TP("t", 0), Target: []int32{2, 3}}}
		return &Plan{ControllerRequest: &model.AlterPartitionReassignments{Partitions: targets}, effects: newEffects()}, nil
	}
	tests := []struct {
		name   string
		tree   *state.File
		change PlanFunc
		want   string
	}{
		{
			name:   "failover before the write",
			tree:   testCluster(malformedBrokerID),
			change: planUnchecked(model.Op{Kind: model.OpDelete, Path: znode.ControllerPath, Version: model.AnyVersion}),
			want:   "no other broker can become the controller",
		},
		{
			name:   "failover after the write",
			tree:   testCluster(futureEpoch),
			change: planUncheckedReassignment(moveTo("t-0", 2, 3)),
			want:   "startup would fail on /admin/reassign_partitions",
		},
		{
			name:   "the change itself",
			tree:   testCluster(deadFollower),
			change: planUncheckedReassignment(moveTo("t-0", 1)),
			want:   "the only in-sync replica would be removed",
		},
		{
			name:   "failover after the change",
			tree:   testCluster(futureEpoch),
			change: uncheckedRequest,
			want:   "startup would fail on /brokers/topics/t",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := mustPrepare(t, tt.tree.Snapshot(), tt.change)

			checkContains(t, "refusal", plan.Refused(), tt.want)
			checkRisk(t, plan.Risk, command.Untested)
			if len(plan.Checks) != 1 {
				t.Errorf("got the checks %+v, want only the failed one", plan.Checks)
			}
			if plan.Notes != nil {
				t.Errorf("got the notes %q, want none", plan.Notes)
			}
		})
	}
}

func TestRefuseHarm(t *testing.T) {
	t0Offline := whatif.Difference{Offline: []model.TopicPartition{model.TP("t", 0)}}
	planThatCreates := func(path string) *Plan {
		create := model.Op{Kind: model.OpCreate, Path: path}
		return &Plan{Plan: command.Plan{Writes: []command.PlannedWrite{{Op: create}}}}
	}
	tests := []struct {
		name        string
		plan        *Plan
		diff        whatif.Difference
		wantRefused bool
	}{
		{"no controller is left", &Plan{}, whatif.Difference{NoController: errors.New("it fails")}, true},
		{"reassignment by znode takes a partition offline", planThatCreates(znode.ReassignPartitionsPath), t0Offline, true},
		{"reassignment by request takes a partition offline", &Plan{ControllerRequest: &model.AlterPartitionReassignments{}}, t0Offline, true},
		{"deletion takes a partition offline", planThatCreates(znode.DeleteTopicPath("t")), t0Offline, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			refuseHarm(tt.plan, &tt.diff)

			checkRefused(t, tt.plan.Refused(), tt.wantRefused)
		})
	}
}

// The plan in this test cancels the deletion of topic u. Each case is one result of simulating it.
func TestSimulatedHarmSetsRiskAndWarning(t *testing.T) {
	t0 := model.TP("t", 0)
	cluster := decodeSnapshot(t.Context(), testCluster().Snapshot())
	tests := []struct {
		name        string
		diff        whatif.Difference
		wantRisk    command.Risk
		wantWarning string
	}{
		{
			name:        "lost records",
			diff:        whatif.Difference{Lost: []model.TopicPartition{t0}},
			wantRisk:    command.MayLoseData,
			wantWarning: "records will be LOST: t-0",
		},
		{
			name:        "guessed leader",
			diff:        whatif.Difference{Guessed: []model.TopicPartition{t0}},
			wantRisk:    command.MayLoseData,
			wantWarning: "LOST if any of a partition's replicas was not in sync",
		},
		{
			name:        "erased logs",
			diff:        whatif.Difference{Erased: []string{model.GroupMetadataTopic}},
			wantRisk:    command.MayLoseData,
			wantWarning: "the deletion of __consumer_offsets will continue",
		},
		{
			name:        "another deletion finishes",
			diff:        whatif.Difference{Gone: []string{"t"}},
			wantRisk:    command.MayLoseData,
			wantWarning: "a blocked deletion will resume",
		},
		{
			name:        "cancelled deletion finishes",
			diff:        whatif.Difference{Gone: []string{"u"}},
			wantRisk:    command.MayLoseData,
			wantWarning: "it may finish before you cancel it",
		},
		{
			name:        "replica ignores the controller",
			diff:        whatif.Difference{Rejecting: []whatif.RejectingReplica{{Replica: model.Replica{TopicPartition: t0}}}},
			wantRisk:    command.NoDataLoss,
			wantWarning: "will ignore the controller for t-0",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			plan := &Plan{}
			plan.Writes = []command.PlannedWrite{{Op: model.Op{Kind: model.OpDelete, Path: znode.DeleteTopicPath("u")}}}

			describeTrial(plan, &tt.diff, cluster, cluster)
			plan.setRisk(&tt.diff, nil)

			checkRisk(t, plan.Risk, tt.wantRisk)
			checkContains(t, "warnings", joinLines(plan.WarningTexts()), tt.wantWarning)
		})
	}
}

func TestHarmlessSimulationDoesNotLowerRisk(t *testing.T) {
	plan := &Plan{Plan: command.Plan{Risk: command.MayLoseData}}

	plan.setRisk(&whatif.Difference{}, nil)

	checkRisk(t, plan.Risk, command.MayLoseData)
}
