package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// Kinds of findings about followers for which waiting does not help.
const (
	FollowerNotFetching Kind = "follower-not-fetching"
	LogNotReplicating   Kind = "log-not-replicating"
	ISRNotExpanding     Kind = "isr-not-expanding"
)

// stalledFollowerRules report followers that are not getting back into the ISR. The detection is in
// findStalls, which groups the affected replicas into stalls and gives each stall a kind.
// Each rule just reports the stalls of its own kind.
var stalledFollowerRules = []Rule{
	stalledFollowerRule(FollowerNotFetching,
		"from the brokers: a follower is out of sync and did not reduce its lag between two checks. "+
			"If it received records, it is too slow. "+
			"If it received none, also check the network, TLS, authentication and ACLs"),
	stalledFollowerRule(LogNotReplicating,
		"from the brokers: some of a follower's logs are stalled while it fetches others from the same leader. "+
			"Either it is slow, or its log or the leader's is damaged"),
	stalledFollowerRule(ISRNotExpanding,
		"from the brokers: a follower has caught up, but the leader is not adding it to the ISR. "+
			"Usually the leader can't reach the controller"),
}

func stalledFollowerRule(kind Kind, means string) Rule {
	return Rule{
		Kind:           kind,
		Severity:       finding.SeverityWarning,
		Needs:          state.Znodes | state.LiveBrokers | state.States,
		Description:    means,
		CheckCluster:   func(pass *checkPass) { findStalledFollowers(pass, kind) },
		RootCauseID:    func(f *finding.Finding) string { return stallRoot(kind, f.Brokers) },
		Explain:        explainStalledFollower,
		Remedies:       []Proposer{perFinding(fixStalledFollower)},
		CannotSimulate: true,
	}
}

func findStalledFollowers(pass *checkPass, kind Kind) {
	for _, stall := range pass.stalls().list {
		if stall.kind != kind {
			continue
		}

		// The finding is about the first end of the stalled connection, the broker that opens it.
		subject := finding.Finding{
			Broker:   &stall.connectionEnds[0],
			Brokers:  stall.connectionEnds,
			Reported: &finding.Reported{Partitions: partitionNames(stall.partitions)},
		}
		headline, details := pass.describeStall(stall)
		f := pass.reportf(subject, "%s", headline)
		appendDetails(f, ": %s", details)
	}
}

// explainStalledFollower shows the log ends of the stall's first partition, as an example.
func explainStalledFollower(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	stall := e.stalls().byRoot[rootName(f)]
	cause.Evidence = e.logEndEvidence(stall.partitions[0])
}

func fixStalledFollower(rp *remedyPlanner, f *finding.Finding) []Plan {
	stall := rp.stalls().byRoot[rootName(f)]
	return rp.stallRemedies(stall)
}

// throttleRoot returns the Finding.Because value for findings caused by a topic's replication throttle.
func throttleRoot(topic string) string { return "throttle:" + topic }
