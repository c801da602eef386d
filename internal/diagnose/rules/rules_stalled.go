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

// stalledFollowerRules report followers that are not getting back into the ISR. They share one
// analysis, findStalls, which groups these replicas into stalls. A stall is a set of replicas that
// stay out of sync for the same reason, and each rule reports the stalls of one kind.
//
// The descriptions begin with "from the brokers" because ZooKeeper alone doesn't show these problems.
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

func stalledFollowerRule(kind Kind, description string) Rule {
	return Rule{
		Kind:           kind,
		Severity:       finding.SeverityWarning,
		Needs:          state.Znodes | state.LiveBrokers | state.States,
		Description:    description,
		CheckCluster:   func(pass *checkPass) { findStalledFollowers(pass, kind) },
		RootCauseID:    func(f *finding.Finding) string { return stallCauseID(kind, f.Brokers) },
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

		// The finding is about the suspect connection, and chiefly about the broker that opens it.
		// That is the follower, or for ISRNotExpanding the leader, which must reach the controller.
		opener := &stall.connectionEnds[0]

		// For example: "broker 2 is fetching too slowly from broker 1: it is falling further behind on t-0".
		headline, details := pass.describeStall(stall)
		pass.report(finding.Finding{
			Broker:   opener,
			Brokers:  stall.connectionEnds,
			Reported: reportedPartitions(stall.partitions),
			Headline: headline,
			Text:     headline + ": " + details,
		})
	}
}

// explainStalledFollower cites the log end offsets of the stall's first partition, as an example.
func explainStalledFollower(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	stall := e.stallReportedBy(f)
	cause.Evidence = e.logEndEvidence(stall.partitions[0])
}

func fixStalledFollower(rp *remedyPlanner, f *finding.Finding) []Plan {
	return rp.stallRemedies(rp.stallReportedBy(f))
}

// stallReportedBy returns the stall from which findStalledFollowers made f.
func (c *knownCluster) stallReportedBy(f *finding.Finding) *replicationStall {
	return c.stalls().byCauseID[causeIDOf(f)]
}
