package audit

import (
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model/finding"
)

// A plan is the list of actions behind a remedy. Only package rules can build one, and only for a finding.
// So each helper here damages healthyCluster, and returns a plan that the rules propose for that damage.
// A test can then try the plan on another cluster.

// firstPlan returns the first plan for a kind of finding, which change must cause.
func firstPlan(t *testing.T, kind rules.Kind, change func(*cluster)) rules.Plan {
	t.Helper()
	return proposalsFor(t, kind, change)[0].Plan
}

func proposalsFor(t *testing.T, kind rules.Kind, change func(*cluster)) []rules.Proposal {
	t.Helper()
	result := runRules(t, clusterWith(change).Snapshot)
	f := mustFind(t, result.Findings, kind)
	return result.checker.Proposals([]*finding.Finding{f})
}

func planToMoveController(t *testing.T) rules.Plan {
	t.Helper()
	return firstPlan(t, rules.ControllerWatchLost, withControllerWatchLost)
}

// planToStartBroker3 returns a plan to start broker 3, either with its data (rules.StartBroker) or with an
// empty disk (rules.StartEmptyBroker). The rules propose both if a deletion is waiting for that broker.
func planToStartBroker3(t *testing.T, how finding.RemedyKind) rules.Plan {
	t.Helper()
	for _, proposal := range proposalsFor(t, rules.DeletionBlocked, allOf(withBroker3Down, withDeletionOf("t"))) {
		if proposal.Kind() == how {
			return proposal.Plan
		}
	}
	t.Fatalf("got no plan to %s", how)
	return rules.Plan{}
}

// addRestart returns plan followed by a restart of the broker.
func addRestart(t *testing.T, plan rules.Plan, broker int32) rules.Plan {
	t.Helper()
	return mustAudit(t, healthyCluster().Snapshot).checker.RestartAfter(plan, []int32{broker})
}
