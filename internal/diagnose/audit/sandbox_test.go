package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// These tests check the sandbox, which simulates a plan on a copy of the cluster. The rules rarely
// propose a plan that fails, so the tests take each plan from one cluster and try it on another. The
// clusters derive from healthyCluster (cluster_test.go), where broker 1 is the controller and leads t-0.

// withBlockingState gives the topic an empty state znode, which keeps a new controller from starting.
func withBlockingState(topic string) func(*cluster) {
	return withZnode(statePath(topic+"-0"), "")
}

// withLostStateOfT makes a controller start t-0 again from leader epoch 0, which broker 1 rejects.
func withLostStateOfT(c *cluster) {
	c.Znodes.Remove(statePath("t-0"))
	c.response(1).Logs["t"][0].Epoch = 5
}

// simulatePlan tries a plan on healthyCluster after a change.
func simulatePlan(t *testing.T, plan rules.Plan, change func(*cluster)) (*outcome, error) {
	t.Helper()
	result := resultAfter(t, change)
	box := newSandbox(whatif.Part{Snapshot: result.Snapshot}, result.Cluster, result.startupBlockers)
	defer box.close()
	return box.try(plan)
}

func TestSandboxRejectsAPlanThatLeavesNoController(t *testing.T) {
	moveController := firstPlan(t, rules.ControllerWatchLost, damage[rules.ControllerWatchLost])

	// This plan repairs u's znode, and keeps its topic ID. In healthyCluster, that ID belongs to t, and
	// a duplicate ID keeps a new controller from starting.
	duplicateID := firstPlan(t, rules.ControllerCannotStart, func(c *cluster) {
		c.putTopic("t", topicID("other"), `"0":[1,2,3]`)
		c.put(model.TopicPath("u"),
			`{"version":3,"topic_id":"`+topicID("t").String()+`","partitions":{"0":[]},"removing_replicas":{"0":[1,2]}}`)
		withoutController(c)
	})
	duplicateIDThenRestart := mustAudit(t, healthyCluster().Snapshot).checker.RestartAfter(duplicateID, []int32{1})

	const noSuccessor = "no other controller could take over afterwards"
	tests := []struct {
		name    string
		plan    rules.Plan
		change  func(*cluster)
		wantErr string
	}{
		{"it moves the controller", moveController, noChange, ""},
		{"there is no controller to move", moveController, withoutController, "there is no controller"},
		{"it blocks the next controller", duplicateID, noChange, noSuccessor},
		{"it blocks the first controller", duplicateID, withoutController, noSuccessor},
		{"it also stops the controller", duplicateIDThenRestart, noChange, "there would be no controller"},
		{"startup was already blocked", duplicateID, withBlockingState("t"), ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := simulatePlan(t, tt.plan, tt.change)

			gotErr := ""
			if err != nil {
				gotErr = err.Error()
			}
			wantEqual(t, "error", gotErr, tt.wantErr)
		})
	}
}

// Rejected requests count as a plan's harm only if a new controller would send them right away.
// Otherwise they just keep the partition from counting as fixed.
func TestSandboxCountsRejectedRequestsOfANewController(t *testing.T) {
	twoBlockers := allOf(withBlockingState("t"), withBlockingState("u"))
	moveController := firstPlan(t, rules.ControllerWatchLost, damage[rules.ControllerWatchLost])
	startBroker3 := planToStartBroker3(t, rules.StartBroker)
	removeStateOfT := firstPlan(t, rules.ControllerCannotStart, twoBlockers)

	tests := []struct {
		name                   string
		plan                   rules.Plan
		change                 func(*cluster)
		wantRejected, wantHarm bool
	}{
		{
			name: "the controller stays", plan: startBroker3, change: allOf(withBroker3Down, withLostStateOfT),
			wantRejected: true, wantHarm: false,
		},
		{
			name: "the controller moves", plan: moveController, change: withLostStateOfT,
			wantRejected: true, wantHarm: true,
		},
		{
			name: "a broker starts and becomes the controller", plan: startBroker3,
			change:       allOf(withBroker3Down, withLostStateOfT, withoutController),
			wantRejected: true, wantHarm: true,
		},
		{
			name: "there is still no controller", plan: removeStateOfT,
			change:       allOf(withState("t-0", leader(1), isr(1, 2), leaderEpoch(5)), withoutController),
			wantRejected: true, wantHarm: false,
		},
		{
			name: "it repairs the only blocker", plan: removeStateOfT, change: withBlockingState("t"),
			wantRejected: true, wantHarm: true,
		},
		{
			name: "it repairs one of two blockers", plan: removeStateOfT, change: twoBlockers,
			wantRejected: true, wantHarm: true,
		},
		{
			name: "it repairs no blocker", plan: removeStateOfT, change: withBlockingState("u"),
			wantRejected: false, wantHarm: false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := simulatePlan(t, tt.plan, tt.change)
			if err != nil {
				t.Fatal(err)
			}

			wantEqual(t, "requests for t-0 are rejected", got.rejected[model.TP("t", 0)], tt.wantRejected)
			wantEqual(t, "that counts as harm", len(got.harm.rejecting) > 0, tt.wantHarm)
		})
	}
}

func TestRejectedRequestsAffectOnlyPartitionAndItsTopic(t *testing.T) {
	t1Rejected := outcome{rejected: map[model.TopicPartition]bool{model.TP("t", 1): true}}

	tests := []struct {
		subject string
		want    bool
	}{
		{"partition t-1", true},
		{"partition t-0", false},
		{"topic t", true},
		{"topic u", false},
	}
	for _, tt := range tests {
		if got := t1Rejected.leavesRejected(parseSubject(t, tt.subject)); got != tt.want {
			t.Errorf("leavesRejected(%s) = %t, want %t", tt.subject, got, tt.want)
		}
	}
}
