package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// PreferredReplicasUneven is the kind of finding about which brokers are first in the lists of replicas.
const PreferredReplicasUneven Kind = finding.PreferredReplicasUneven

var leadershipRules = []Rule{preferredReplicasUnevenRule}

var preferredReplicasUnevenRule = Rule{
	Kind:     PreferredReplicasUneven,
	Severity: finding.SeverityInfo,
	Needs:    state.LiveBrokers | state.TopicNames | state.States | state.Deletions,
	Description: "some brokers are the preferred replica for far more partitions than others, " +
		"so elections can't balance the leaders; reordering the replicas can",
	CheckCluster: findPreferredReplicasUneven,
	Remedies:     []Proposer{perFinding((*remedyPlanner).evenOutLeaders)},
	IsFixed: func(after *knownCluster, _ *finding.Finding) bool {
		return !after.skew().Reordering
	},
}

// findPreferredReplicasUneven reports an uneven spread of preferred replicas, but only if another
// order of the same replicas would improve it.
func findPreferredReplicasUneven(pass *checkPass) {
	if !pass.skew().Reordering {
		return
	}

	// The imbalance may be deliberate, if an operator has moved the leaders off some brokers.
	hint := "only reordering will help (kstate elect balance)"
	if draining := leaders.LookPartlyDrained(pass.view); draining != nil {
		hint = "this looks like an unfinished drain of " + model.NameBrokers(draining)
	} else if drained := leaders.LookDrained(pass.view); drained != nil {
		hint = "this looks like a drain of " + model.NameBrokers(drained)
	}

	f := pass.reportf(finding.Finding{}, "the preferred replicas are unevenly spread")
	appendDetails(f, ": %s; %s", pass.skewText(), hint)
}
