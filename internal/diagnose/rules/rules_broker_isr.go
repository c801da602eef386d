package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/znode"
)

// Kinds of findings about brokers that are up, but share no ISR with another broker.
const (
	NoFollowerInSync Kind = "no-follower-in-sync"
	BrokerInNoISR    Kind = "broker-in-no-isr"
)

var noFollowerInSyncRule = Rule{
	Kind:         NoFollowerInSync,
	Severity:     finding.SeverityError,
	Description:  "no broker is in sync with any other, so all of them have the same problem",
	Needs:        state.LiveBrokers | state.Registrations | state.States,
	CheckCluster: findNoFollowerInSync,
	RootCauseID:  func(*finding.Finding) string { return replicationCauseID },
	Explain:      explainNoFollowerInSync,
	Remedies:     []Proposer{alwaysPropose(fixNoFollowerInSync())},
}

func findNoFollowerInSync(pass *checkPass) {
	if pass.replication().failedEverywhere {
		pass.reportf(finding.Finding{Brokers: pass.view.Live()}, "no broker is in sync with any other")
	}
}

func explainNoFollowerInSync(e *explanationBuilder, _ *finding.Finding, cause *finding.Cause) {
	cause.Evidence = []finding.Evidence{
		e.citeZnode(znode.TopicsPath, "in every partition, only the leader is in sync", ""),
	}
}

func fixNoFollowerInSync() Plan {
	// connectionFaults is a list: "the network connection, TLS, ...".
	findCommonCause := fmt.Sprintf("look in a follower's server.log for a common cause: %s between all brokers",
		connectionFaults)
	return sequence(
		readLogs(findCommonCause, serverLog),
		manualStep("if the log shows no cause, compare topic_id in ZooKeeper with partition.metadata in the log directories; "+
			"the topics may be newer than the brokers' data"),
	)
}

var brokerInNoISRRule = Rule{
	Kind:         BrokerInNoISR,
	Severity:     finding.SeverityWarning,
	Description:  "a broker is up but out of sync with every leader on other brokers",
	Summary:      "%d brokers are not in sync with any other broker",
	Needs:        state.LiveBrokers | state.Registrations | state.States,
	CheckCluster: findBrokerInNoISR,
	Explain:      explainBrokerInNoISR,
	Remedies:     []Proposer{perFinding(fixBrokerInNoISR)},
}

func findBrokerInNoISR(pass *checkPass) {
	for _, id := range pass.view.Live() {
		replication := pass.replication()
		replicasBehind := replication.unexplainedLags[id]
		sharesAnISR := replication.sharesISR[id]
		if replicasBehind == 0 || sharesAnISR {
			continue
		}

		// A stall is a known reason why replicas stay out of sync. It is nil if there is none.
		stall := pass.firstStall(id)
		headline := fmt.Sprintf("broker %d is up, but none of its follower replicas is in sync", id)
		if pass.isStarting(id) && stall == nil {
			headline = fmt.Sprintf("broker %d has just started and has not caught up yet", id)
		}
		details := text.Pluralf(replicasBehind, "%d replica is behind", "%d replicas are behind", replicasBehind)

		pass.report(finding.Finding{
			Broker:   &id,
			Headline: headline,
			Text:     headline + "; " + details,
			// Blame a cluster-wide replication failure if there is one, or else the stall, if any.
			Because: cmp.Or(replication.rootCauseID(), stall.rootCauseID()),
		})
	}
}

func explainBrokerInNoISR(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	lagging := e.workloadOf(*f.Broker).lagging
	cause.Text = "it is not in sync with any other broker"
	cause.Blocking = true
	cause.Evidence = append(cause.Evidence, e.stateEvidenceOfFirstFew(lagging)...)
	e.addLagEvidence(cause, *f.Broker, lagging)
}

// fixBrokerInNoISR returns the remedies for the first known cause of the broker's lag, followed by general
// ones unless all the partitions that were examined have a known cause.
func fixBrokerInNoISR(rp *remedyPlanner, f *finding.Finding) []Plan {
	id := *f.Broker
	lagging := rp.workloadOf(id).lagging

	_, remedies, fullyExplained := rp.firstLagCause(id, lagging)
	if fullyExplained {
		return remedies
	}
	if rp.isStarting(id) {
		return append(remedies, awaitSyncUnsimulated(id))
	}

	// Suggest examining the leader, waiting, and finally a restart.
	await := awaitSyncUnsimulated(id)
	if len(lagging) > 0 {
		await = rp.awaitFollowers(lagging[0], id)
	}
	return slices.Concat(remedies, rp.examineLeaderOfFollower(id), []Plan{await, rp.restartIfNoticed(id)})
}
