package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model/finding"
)

// PreferredReplicasUneven is the kind of finding about which brokers are first in the lists of replicas.
const PreferredReplicasUneven Kind = finding.PreferredReplicasUneven

var leadershipRules = []Rule{
	{
		Kind:     PreferredReplicasUneven,
		Severity: finding.SeverityInfo,
		Needs:    state.LiveBrokers | state.TopicNames | state.States | state.Deletions,
		Means: "some brokers are the preferred replica for far more partitions than others, " +
			"so elections can't balance the leaders; reordering the replicas can",
		Cluster:  findPreferredReplicasUneven,
		Remedies: []Proposer{each((*adviser).evenOutLeaders)},
		Goal: func(after *knownCluster, _ *finding.Finding) bool {
			return !after.skew().Reordering
		},
	},
}

// findPreferredReplicasUneven reports an uneven spread of preferred replicas, but only if another
// order of the same replicas would improve it.
func findPreferredReplicasUneven(r *finder) {
	if !r.skew().Reordering {
		return
	}

	// The imbalance may be deliberate, if an operator has moved the leaders off some brokers.
	hint := "only reordering will help (kstate elect balance)"
	if draining := leaders.LookPartlyDrained(r.view); draining != nil {
		hint = "this looks like an unfinished drain of " + nameBrokers(draining)
	} else if drained := leaders.LookDrained(r.view); drained != nil {
		hint = "this looks like a drain of " + nameBrokers(drained)
	}

	f := r.add(finding.Finding{}, "the preferred replicas are unevenly spread")
	appendDetails(f, ": %s; %s", r.skewText(), hint)
}
