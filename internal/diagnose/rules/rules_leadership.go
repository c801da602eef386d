package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// PreferredReplicasUneven is the kind of finding for a cluster in which some brokers are the
// preferred replica, the first in the list, for far more partitions than others.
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
	IsFixed:      func(after *knownCluster, _ *finding.Finding) bool { return !after.needsReplicaReordering() },
}

// findPreferredReplicasUneven reports a finding such as:
//
//	the preferred replicas are unevenly spread: broker 1 is preferred for 40 partitions and broker 3 for 0;
//	this looks like a drain of broker 3
func findPreferredReplicasUneven(pass *checkPass) {
	if !pass.needsReplicaReordering() {
		return
	}
	pass.report(finding.Finding{
		Headline: "the preferred replicas are unevenly spread",
		Text: fmt.Sprintf("the preferred replicas are unevenly spread: %s; %s",
			pass.describeSkew(), unevenPreferredReplicasHint(pass.view)),
	})
}

// needsReplicaReordering reports whether the preferred replicas are unevenly spread, and another
// order of the same replicas would improve that.
func (c *knownCluster) needsReplicaReordering() bool { return c.skew().Reordering }

// unevenPreferredReplicasHint says how to correct the imbalance, unless it looks deliberate: an operator
// may have drained some brokers, that is, moved the leaders off them.
func unevenPreferredReplicasHint(v *model.View) string {
	if draining := leaders.LookPartlyDrained(v); draining != nil {
		return "this looks like an unfinished drain of " + model.NameBrokers(draining)
	}
	if drained := leaders.LookDrained(v); drained != nil {
		return "this looks like a drain of " + model.NameBrokers(drained)
	}
	return "only reordering will help (kstate elect balance)"
}
