package audit

import (
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/testkit/remedytest"
	"kstate/model"
	"kstate/model/znode"
)

// These tests check the judge, which simulates a plan and decides whether to recommend it. The rules
// rarely propose a harmful plan, so the tests take plans that were made for one cluster and evaluate
// them on another. The clusters derive from healthyCluster (cluster_test.go), where broker 1 is the
// controller and leads t-0, and broker 2 leads u-0.

// evaluatePlan returns the advice that the judge makes of a plan, with its label, or why it rejects the plan.
func evaluatePlan(a *Audit, plan rules.Plan) (string, error) {
	j := a.newJudge(a.Check())
	defer j.close()

	evaluated := j.evaluate(plan)
	if evaluated.err != nil {
		return "", evaluated.err
	}
	advice := evaluated.remedy()
	return advice.Label() + ": " + remedytest.Text(&advice), nil
}

// auditWithTinySimulations returns an Audit of a changed cluster in which broker 3 is down. The size limit
// for its simulations is one partition, so that this small cluster exceeds it as a large one would.
func auditWithTinySimulations(t *testing.T, change func(*cluster)) *Audit {
	a := mustAudit(t, clusterWith(withBroker3Down, change).Snapshot)
	a.maxPartitions = 1
	return a
}

// planToRestart returns a plan that does nothing but restart the broker.
func planToRestart(t *testing.T, broker int32) rules.Plan { return addRestart(t, rules.Plan{}, broker) }

// withCorruptZnodeOfU makes a failover harmful: only the running controller still knows u's replicas.
func withCorruptZnodeOfU(c *cluster) { c.put(znode.TopicPath("u"), "{") }

// withFourTopicsAtRisk adds topics that have lost their state znodes. Each has other replicas, so no
// topic can stand for another in a simulation.
func withFourTopicsAtRisk(c *cluster) {
	for i, assigned := range [][]int32{replicas(1), replicas(2), replicas(1, 2), replicas(2, 1)} {
		c.setReplicas(numberedTopic(i), assigned)
		c.put(znode.TopicPartitionsPath(numberedTopic(i)), "")
	}
}

// A plan is labeled "Fix" only if the simulation covered everything at risk, and otherwise "Try".
func TestJudgeLabelsPlanByWhatWasSimulated(t *testing.T) {
	start := planToStartBroker3(t, rules.StartBroker)
	startEmpty := planToStartBroker3(t, rules.StartEmptyBroker)
	restartBroker2 := planToRestart(t, 2)

	broker2LastInSync := withState("u-0", leader(2), isr(2))
	uncleanDisabled := func(c *cluster) { c.Snapshot = c.With(override(model.UncleanSetting, "false")) }

	tests := []struct {
		name       string
		change     func(*cluster)
		plan       rules.Plan
		wantAdvice string // how it begins
	}{
		{
			name:       "empty broker would follow",
			change:     noChange,
			plan:       startEmpty,
			wantAdvice: "Fix: if broker 3 has lost its disk, start an empty broker",
		},
		{
			name:       "everything at risk is simulated",
			change:     noChange,
			plan:       start,
			wantAdvice: "Fix: start broker 3",
		},
		{
			name:       "too much is at risk to simulate",
			change:     withFourTopicsAtRisk,
			plan:       start,
			wantAdvice: "Try: start broker 3; not tested on ",
		},
		{
			name:       "a topic is unreadable",
			change:     withNoAuth(znode.TopicPath("u")),
			plan:       start,
			wantAdvice: "Try: start broker 3; not tested on all topics",
		},
		{
			name:       "last in-sync replica restarts",
			change:     allOf(broker2LastInSync, uncleanDisabled),
			plan:       restartBroker2,
			wantAdvice: "Try: restart broker 2",
		},
		{
			name:       "last in-sync replica restarts, with unknown configs",
			change:     broker2LastInSync,
			plan:       restartBroker2,
			wantAdvice: "Try: set unclean.leader.election.enable=false for u",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			advice, err := evaluatePlan(auditWithTinySimulations(t, tt.change), tt.plan)
			if err != nil {
				t.Fatal(err)
			}
			wantPrefix(t, advice, tt.wantAdvice)
		})
	}
}

func TestJudgeRejectsHarmfulPlan(t *testing.T) {
	const controller = 1
	startEmpty := planToStartBroker3(t, rules.StartEmptyBroker)
	restartController := planToRestart(t, controller)

	tests := []struct {
		name    string
		change  func(*cluster)
		plan    rules.Plan
		wantErr string // how it begins
	}{
		{
			name:    "empty broker would lead",
			change:  withState("t-0", noLeader, isr(3)),
			plan:    startEmpty,
			wantErr: "an empty replica would lead t-0",
		},
		{
			name:    "next controller would damage a topic",
			change:  withCorruptZnodeOfU,
			plan:    restartController,
			wantErr: "another controller would do harm",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			advice, err := evaluatePlan(auditWithTinySimulations(t, tt.change), tt.plan)
			if err == nil {
				t.Fatalf("got the advice %q, want the plan rejected", advice)
			}
			wantPrefix(t, err.Error(), tt.wantErr)
		})
	}
}

func TestJudgeSimulatesPlanWithItsPrerequisites(t *testing.T) {
	a := mustAudit(t, clusterWith(withInvalidRetentionOfT, withBroker3Down).Snapshot)
	j := a.newJudge(a.Check())
	defer j.close()

	evaluated := j.evaluate(planToStartBroker3(t, rules.StartBroker))
	if evaluated.err != nil {
		t.Fatal(evaluated.err)
	}

	// The invalid config was corrected, since the broker couldn't start otherwise.
	wantNoFinding(t, runRules(t, evaluated.after).Findings, rules.SettingStopsBrokers)
}

// useRestartAsOnlySafeguard replaces the package's safeguards for the rest of the test. A safeguard is a
// step that the judge adds to a plan to reduce its harm. The real ones nearly always help.
func useRestartAsOnlySafeguard(t *testing.T, broker int32) {
	original := safeguards
	t.Cleanup(func() { safeguards = original })

	restart := func(checker *rules.Checker, plan rules.Plan, _ *harm) rules.Plan {
		return checker.RestartAfter(plan, []int32{broker})
	}
	safeguards = []safeguard{restart}
}

func TestJudgeKeepsOnlySafeguardThatHelps(t *testing.T) {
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
		{name: "it causes a harmful failover", change: withCorruptZnodeOfU, restart: 1},
		{name: "it revives a partition", change: lostState, restart: 2, wantKept: true},
		{
			name:    "it revives one, but another loses records",
			change:  allOf(lostState, uncleanIfBroker2Stops),
			restart: 2,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			useRestartAsOnlySafeguard(t, tt.restart)
			a := mustAudit(t, clusterWith(withBroker3Down, tt.change).Snapshot)

			advice, err := evaluatePlan(a, start)
			if err != nil {
				t.Fatal(err)
			}

			wantContains(t, advice, "start broker 3")
			wantContainsIf(t, tt.wantKept, advice, "restart broker")
		})
	}
}

// If a config is unknown, the judge also simulates the plan in an alternative: a copy of the cluster with
// the config's other value. It must reject a plan that fails there, even if it works in the cluster itself.
func TestJudgeRejectsPlanThatFailsOnAlternative(t *testing.T) {
	const controller = 1
	a := mustAudit(t, healthyCluster().Snapshot)
	restartController := a.checker.RestartAfter(rules.Plan{}, []int32{controller})
	j := a.newJudge(a.Check())
	defer j.close()

	// The judge caches its alternatives, so the test can plant one in which no new controller can start.
	broken := clusterWith(withNonNumericBrokerID).Snapshot
	brokenSandbox := newSandbox(whatif.Part{Snapshot: broken}, state.ClusterOf(broken), nil)
	j.sandboxFor(restartController).cachedAlternatives = []alternative{{sandbox: brokenSandbox}}

	if j.evaluate(restartController).err == nil {
		t.Error("the plan is advised, want it rejected")
	}
}
