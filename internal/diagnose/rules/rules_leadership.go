package rules

import (
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// PreferredReplicasUneven is the kind of finding about which brokers are first in the lists of replicas.
const PreferredReplicasUneven Kind = model.FindingPreferredReplicasUneven

var leadershipRules = []Rule{
	{
		Kind: PreferredReplicasUneven, Severity: model.SeverityInfo, Needs: state.LiveBrokers | state.TopicNames | state.States | state.Deletions,
		Means: "some brokers are the preferred replica for far more partitions than others, so elections can't balance the leaders; reordering the replicas can",
		Cluster: func(r *finder) {
			if !r.skew().Reordering {
				return
			}
			helps := "only reordering will help (kstate elect balance)"
			if drained := leaders.LookDrained(r.view); drained != nil {
				helps = "this looks like a drain of " + brokers(drained)
			}
			detailed(r.add(model.Finding{}, "the preferred replicas are unevenly spread"), ": %s; %s", r.skewText(), helps)
		},
		Goal:     func(after *knownCluster, _ *model.Finding) bool { return !after.skew().Reordering },
		Remedies: []Proposer{each((*adviser).evenOut)},
	},
}
