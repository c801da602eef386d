package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// These tests check the judge, which simulates a plan and decides whether to recommend it. The rules
// rarely propose a harmful plan, so the tests take plans that were made for one cluster and evaluate
// them on another. The clusters derive from healthyCluster (cluster_test.go), where broker 1 is the
// controller and leads t-0, and broker 2 leads u-0.

// evaluatePlan returns the labeled advice that the judge makes of a plan, or why it rejects the plan.
func evaluatePlan(a *Audit, plan rules.Plan) string {
	j := a.newJudge(a.Check())
	defer j.close()

	evaluated := j.evaluate(plan)
	if evaluated.err != nil {
		return evaluated.err.Error()
	}
	advice := evaluated.advice()
	return advice.Label() + ": " + advice.Text("")
}

// A plan is labeled "Fix" only if the simulation covered everything at risk, and otherwise "Try".
func TestJudgeLabelsOrRejectsPlan(t *testing.T) {
	start := planToStartBroker3(t, rules.StartBroker)
	startEmpty := planToStartBroker3(t, rules.StartEmptyBroker)
	checker := mustAudit(t, healthyCluster().Snapshot).checker
	restartController := checker.RestartAfter(rules.Plan{}, []int32{1})
	restartBroker2 := checker.RestartAfter(rules.Plan{}, []int32{2})

	broker2LastInSync := withState("u-0", leader(2), isr(2))
	uncleanDisabled := func(c *cluster) { c.Snapshot = c.With(override(model.UncleanSetting, "false")) }
	manyTopicsWithoutState := func(c *cluster) {
		for i, list := range [][]int32{{1}, {2}, {1, 2}, {2, 1}} {
			c.setReplicas(numberedTopic(i), list)
			c.put(model.TopicPartitionsPath(numberedTopic(i)), "")
		}
	}

	tests := []struct {
		name       string
		change     func(*cluster) // applied after broker 3 has gone down
		plan       rules.Plan
		wantPrefix string
	}{
		{
			name: "empty broker would follow", change: noChange, plan: startEmpty,
			wantPrefix: "Fix: if broker 3 has lost its disk, start an empty broker",
		},
		{
			name: "empty broker would lead", change: withState("t-0", noLeader, isr(3)), plan: startEmpty,
			wantPrefix: "an empty replica would lead t-0",
		},
		{
			name: "everything at risk is simulated", change: noChange, plan: start,
			wantPrefix: "Fix: start broker 3",
		},
		{
			name: "too much is at risk to simulate", change: manyTopicsWithoutState, plan: start,
			wantPrefix: "Try: start broker 3; not tested on ",
		},
		{
			name: "a topic is unreadable", change: withNoAuth(model.TopicPath("u")), plan: start,
			wantPrefix: "Try: start broker 3; not tested on all topics",
		},
		{
			name:   "last in-sync replica restarts",
			change: allOf(broker2LastInSync, uncleanDisabled), plan: restartBroker2,
			wantPrefix: "Try: restart broker 2",
		},
		{
			name:   "last in-sync replica restarts, with unknown configs",
			change: broker2LastInSync, plan: restartBroker2,
			wantPrefix: "Try: set unclean.leader.election.enable=false for u",
		},
		{
			name:   "next controller would damage a topic",
			change: withZnode(model.TopicPath("u"), "{"), plan: restartController,
			wantPrefix: "another controller would do harm",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			a := mustAudit(t, clusterWith(withBroker3Down, tt.change).Snapshot)
			a.maxPartitions = 1

			wantPrefix(t, evaluatePlan(a, tt.plan), tt.wantPrefix)
		})
	}
}

func TestJudgeSimulatesPlanWithItsPrerequisites(t *testing.T) {
	a := mustAudit(t, clusterWith(damage[rules.SettingStopsBrokers], withBroker3Down).Snapshot)
	j := a.newJudge(a.Check())
	defer j.close()

	evaluated := j.evaluate(planToStartBroker3(t, rules.StartBroker))
	if evaluated.err != nil {
		t.Fatal(evaluated.err)
	}

	// The invalid config was corrected, since the broker couldn't start otherwise.
	wantNoFinding(t, runRules(t, evaluated.after).Findings, rules.SettingStopsBrokers)
}

// The real safeguards nearly always help, so this test replaces them with one that restarts a broker.
func TestJudgeKeepsOnlySafeguardThatHelps(t *testing.T) {
	original := safeguards
	t.Cleanup(func() { safeguards = original })
	start := planToStartBroker3(t, rules.StartBroker)

	// Broker 2 rejects the leader epoch of a new state for t-0 until it restarts.
	lostState := func(c *cluster) {
		c.setReplicas("t", replicas(2))
		c.Znodes.Remove(statePath("t-0"))
	}
	uncleanIfBroker2Stops := allOf(withTopic("u", replicas(2, 1), leader(2), isr(2)), withUncleanElection("u"))

	tests := []struct {
		name     string
		change   func(*cluster) // applied after broker 3 has gone down
		restart  int32          // the broker that the safeguard restarts
		wantKept bool
	}{
		{name: "it changes nothing", change: noChange, restart: 2},
		{name: "it causes a harmful failover", change: withZnode(model.TopicPath("u"), "{"), restart: 1},
		{name: "it revives a partition", change: lostState, restart: 2, wantKept: true},
		{
			name:   "it revives one, but another loses records",
			change: allOf(lostState, uncleanIfBroker2Stops), restart: 2,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			safeguards = []safeguard{func(checker *rules.Checker, plan rules.Plan, _ *harm) rules.Plan {
				return checker.RestartAfter(plan, []int32{tt.restart})
			}}
			a := mustAudit(t, clusterWith(withBroker3Down, tt.change).Snapshot)

			advice := evaluatePlan(a, start)

			wantContains(t, advice, "start broker 3")
			wantContainsIf(t, tt.wantKept, advice, "restart broker")
		})
	}
}

// If a config is unknown, the judge also simulates the plan with the config's other value.
func TestJudgeRejectsPlanThatFailsOnAlternative(t *testing.T) {
	a := mustAudit(t, healthyCluster().Snapshot)
	restartController := a.checker.RestartAfter(rules.Plan{}, []int32{1})
	j := a.newJudge(a.Check())
	defer j.close()

	// As the alternative, plant a cluster in which no controller can start.
	broken := damagedCluster(rules.BrokerIDNotInteger).Snapshot
	brokenSandbox := newSandbox(whatif.Part{Snapshot: broken}, state.ClusterOf(broken), nil)
	j.sandboxFor(restartController).cachedAlternatives = []alternative{{sandbox: brokenSandbox}}

	if j.evaluate(restartController).err == nil {
		t.Error("the plan is advised, want it rejected")
	}
}
