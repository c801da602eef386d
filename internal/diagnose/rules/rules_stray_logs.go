package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// StrayReplica is the kind of finding about a log that a broker has on disk, although ZooKeeper doesn't
// assign the partition to it.
const StrayReplica Kind = "stray-replica"

var strayReplicaRule = Rule{
	Kind:     StrayReplica,
	Severity: finding.SeverityInfo,
	Needs:    state.LiveBrokers | state.TopicNames | state.Assignments,
	Description: "from the brokers: a broker has a log for a partition that is not assigned to it. " +
		"The log takes up space and will break any later topic with that name",
	Summary:      "%d logs don't belong to any replica",
	CheckCluster: perBrokerAnswer(findStrayReplica),
	Explain:      explainStrayReplica,
	Remedies:     []Proposer{perFinding((*remedyPlanner).strayLogRemedies)},
}

func findStrayReplica(pass *checkPass, id int32, response *state.BrokerAnswer) {
	for _, tp := range flattenPartitions(response.Strays) {
		log, found := response.FindLog(tp)
		if !found || !pass.znodes.IsStray(id, tp) {
			continue
		}
		if pass.unassignedLogMayBeInUse(tp, log) {
			continue // the log may be in use, and ZooKeeper's assignment lost or out of date
		}

		f := aboutReplica(tp, id)
		f.Reported = &finding.Reported{Dir: logDirPath(response, log), Bytes: &log.Bytes}
		f.Headline = fmt.Sprintf("broker %d has a stray log for %s", id, tp)
		logDetails := pass.describeLog(id, log) // "<size> in <directory>, ending at offset 42"
		f.Text = fmt.Sprintf("%s, which is not assigned to it: %s", f.Headline, logDetails)
		pass.report(f)
	}
}

// unassignedLogMayBeInUse reports whether a log may be in use even though ZooKeeper doesn't assign it to its broker.
func (pass *checkPass) unassignedLogMayBeInUse(tp model.TopicPartition, log state.Log) bool {
	// The partition is missing from its topic's assignment, but its own znode is still there.
	snapshot := pass.facts.Snapshot
	if snapshot != nil && pass.view.Partition(tp) == nil && snapshot.Znodes.Find(znode.TopicPartitionPath(tp)) != nil {
		return true
	}

	// The brokers are serving the topic, although ZooKeeper has lost it.
	if slices.Contains(pass.answers().Symptoms.MissingTopics, tp.Topic) {
		return true
	}

	// After a rollback, ZooKeeper's assignments may be out of date.
	isServed := !log.Unserved
	return len(pass.rolledBackPartitions()) > 0 && isServed
}

func explainStrayReplica(e *explanationBuilder, f *finding.Finding, cause *finding.Cause) {
	id := *f.Broker
	tp := partitionOf(f)
	log, _ := e.answers().Log(id, tp)
	cause.Evidence = append(cause.Evidence, brokerSays(id, "it has a log for %s: %s", tp, e.describeLog(id, log)))
}
