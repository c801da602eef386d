package audit

import (
	"fmt"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check the sandbox, which simulates a plan on a copy of the cluster. The rules rarely
// propose a plan that fails, so the tests take each plan from one cluster and try it on another. The
// clusters derive from healthyCluster (cluster_test.go), where broker 1 is the controller and leads t-0.

// A plan fails if the cluster could have had a controller before it, but can't afterwards.
func TestSandboxRejectsAPlanThatLeavesNoController(t *testing.T) {
	const noSuccessor = "no other controller could take over afterwards"
	moveController := planToMoveController(t)
	duplicateTopicID := planThatDuplicatesTopicID(t) // this keeps any new controller from starting

	t.Run("it moves the controller", func(t *testing.T) {
		mustSimulatePlan(t, moveController, noChange)
	})

	t.Run("there is no controller to move", func(t *testing.T) {
		_, err := simulatePlan(t, moveController, withoutController)
		wantPlanFailure(t, err, "there is no controller")
	})

	t.Run("it blocks the next controller", func(t *testing.T) {
		_, err := simulatePlan(t, duplicateTopicID, noChange)
		wantPlanFailure(t, err, noSuccessor)
	})

	t.Run("it blocks the first controller", func(t *testing.T) {
		_, err := simulatePlan(t, duplicateTopicID, withoutController)
		wantPlanFailure(t, err, noSuccessor)
	})

	t.Run("it also stops the controller", func(t *testing.T) {
		const controller = 1
		planWithRestart := addRestart(t, duplicateTopicID, controller)

		_, err := simulatePlan(t, planWithRestart, noChange)
		wantPlanFailure(t, err, "there would be no controller")
	})

	t.Run("startup was already blocked", func(t *testing.T) {
		mustSimulatePlan(t, duplicateTopicID, withStartupBlockedBy("t-0"))
	})
}

// If a partition's state znode is lost, the controller starts it again from leader epoch 0, and brokers
// that know a higher epoch reject its requests. That counts as a plan's harm only if a new controller
// would send them right away. Otherwise it just keeps the partition from counting as fixed.
func TestSandboxCountsRejectedRequestsOfANewController(t *testing.T) {
	withTwoBlockers := allOf(withStartupBlockedBy("t-0"), withStartupBlockedBy("u-0"))
	moveController := planToMoveController(t)
	startBroker3 := planToStartBroker3(t, rules.StartBroker)
	removeStateOfT0 := planToRemoveStateOfT0(t)

	tests := []struct {
		name                 string
		plan                 rules.Plan
		cluster              func(*cluster)
		wantRequestsRejected bool
		wantHarm             bool
	}{
		// The running controller has t-0 in memory, and doesn't start it again.
		{
			name:                 "the controller stays",
			plan:                 startBroker3,
			cluster:              allOf(withBroker3Down, withLostStateOfT0),
			wantRequestsRejected: true,
			wantHarm:             false,
		},
		{
			name:                 "the controller moves",
			plan:                 moveController,
			cluster:              withLostStateOfT0,
			wantRequestsRejected: true,
			wantHarm:             true,
		},
		{
			name:                 "a broker starts and becomes the controller",
			plan:                 startBroker3,
			cluster:              allOf(withBroker3Down, withLostStateOfT0, withoutController),
			wantRequestsRejected: true,
			wantHarm:             true,
		},
		// No broker is trying to become the controller, so nobody acts on the plan yet.
		{
			name:                 "there is still no controller",
			plan:                 removeStateOfT0,
			cluster:              allOf(withState("t-0", leader(1), isr(1, 2), leaderEpoch(5)), withoutController),
			wantRequestsRejected: true,
			wantHarm:             false,
		},
		// A blocker is a znode that keeps a new controller from starting. Once it is gone, one starts.
		{
			name:                 "it repairs the only blocker",
			plan:                 removeStateOfT0,
			cluster:              withStartupBlockedBy("t-0"),
			wantRequestsRejected: true,
			wantHarm:             true,
		},
		// The harm would stay hidden until u is repaired too, so the sandbox simulates a start without u.
		{
			name:                 "it repairs one of two blockers",
			plan:                 removeStateOfT0,
			cluster:              withTwoBlockers,
			wantRequestsRejected: true,
			wantHarm:             true,
		},
		// No new controller can start, and the plan does nothing towards that.
		{
			name:                 "it repairs no blocker",
			plan:                 removeStateOfT0,
			cluster:              withStartupBlockedBy("u-0"),
			wantRequestsRejected: false,
			wantHarm:             false,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := mustSimulatePlan(t, tt.plan, tt.cluster)

			wantEqual(t, "requests for t-0 are rejected", got.rejected[model.TP("t", 0)], tt.wantRequestsRejected)
			countedAsHarm := len(got.harm.rejecting) > 0
			wantEqual(t, "they count as the plan's harm", countedAsHarm, tt.wantHarm)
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

// withStartupBlockedBy empties a partition's state znode, which keeps a new controller from starting.
func withStartupBlockedBy(partition string) func(*cluster) {
	return withZnode(statePath(partition), "")
}

// withLostStateOfT0 removes the state znode of t-0, while broker 1 remembers leader epoch 5.
func withLostStateOfT0(c *cluster) {
	c.Znodes.Remove(statePath("t-0"))
	c.response(1).Logs["t"][0].Epoch = 5
}

// planToRemoveStateOfT0 returns a plan that deletes the state znode of t-0, as if it were empty.
func planToRemoveStateOfT0(t *testing.T) rules.Plan {
	t.Helper()
	return firstPlan(t, rules.ControllerCannotStart, allOf(withStartupBlockedBy("t-0"), withStartupBlockedBy("u-0")))
}

// planThatDuplicatesTopicID returns a plan that, in healthyCluster, gives u the same topic ID as t. It is
// the plan to rewrite u's invalid znode in a cluster where that ID belongs to u.
func planThatDuplicatesTopicID(t *testing.T) rules.Plan {
	t.Helper()
	const invalidAssignment = `"partitions":{"0":[]},"removing_replicas":{"0":[1,2]}`
	sharedID := topicID("t")
	return firstPlan(t, rules.ControllerCannotStart, func(c *cluster) {
		c.putTopic("t", topicID("other"), `"0":[1,2,3]`)
		c.put(znode.TopicPath("u"), fmt.Sprintf(`{"version":3,"topic_id":"%s",%s}`, sharedID, invalidAssignment))
		withoutController(c)
	})
}

// simulatePlan tries a plan on healthyCluster after a change.
func simulatePlan(t *testing.T, plan rules.Plan, change func(*cluster)) (*outcome, error) {
	t.Helper()
	return sandboxAfter(t, change).try(plan)
}

// sandboxAfter returns a sandbox for healthyCluster after a change. It is closed when the test ends.
func sandboxAfter(t *testing.T, change func(*cluster)) *sandbox {
	t.Helper()
	result := runRules(t, configuredSnapshot(change))
	box := newSandbox(whatif.Part{Snapshot: result.Snapshot}, result.Cluster, result.startupBlockers)
	t.Cleanup(box.close)
	return box
}

func mustSimulatePlan(t *testing.T, plan rules.Plan, change func(*cluster)) *outcome {
	t.Helper()
	got, err := simulatePlan(t, plan, change)
	if err != nil {
		t.Fatalf("the plan fails: %v", err)
	}
	return got
}

func wantPlanFailure(t *testing.T, err error, wantReason string) {
	t.Helper()
	if err == nil || err.Error() != wantReason {
		t.Errorf("got the error %v, want %q", err, wantReason)
	}
}
