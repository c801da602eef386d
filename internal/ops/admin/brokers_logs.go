package admin

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file adds to a plan what the brokers have said about their logs: which records a change will lose,
// and which old logs are in its way. Planner.queriedCluster is the cluster's state including their responses,
// or nil if there are none.

// describeUncleanLoss describes what an unclean election will lose. It returns "" if the election is clean, or
// if the brokers' responses don't show the loss.
func (d *draft) describeUncleanLoss(election *model.PreviewResult) string {
	cluster := d.planner.queriedCluster
	if cluster == nil || !election.Verdict.Unclean {
		return ""
	}
	if comparison, known := cluster.LongestLog(election.TopicPartition, election.Verdict.Leader); known {
		return comparison.String()
	}
	return ""
}

// warnOfBetterLogs warns of unclean elections that pass over a replica which would lose fewer records.
// The warning lists their partitions, but compares the logs and gives a command only for the first.
func (d *draft) warnOfBetterLogs(changes []command.LeaderChange) {
	cluster := d.planner.queriedCluster
	if cluster == nil {
		return
	}

	var affected []model.TopicPartition
	var firstComparison state.LongestLog
	for _, change := range changes {
		if !change.Unclean {
			continue
		}
		comparison, hasBetter := cluster.BetterLeader(change.TopicPartition, change.Leader)
		if !hasBetter {
			continue
		}
		if len(affected) == 0 {
			firstComparison = comparison
		}
		affected = append(affected, change.TopicPartition)
	}
	if len(affected) == 0 {
		return
	}

	first := affected[0]
	betterLeader := firstComparison.Best()
	electCommand := fmt.Sprintf("kstate elect run --strategy unclean --leader %d --topic %s --partition %d",
		betterLeader, finding.QuoteTopic(first.Topic), first.Partition)
	warning := fmt.Sprintf("another replica would lose less of %s. For %s, %s. To elect broker %d: %s",
		text.FirstOf(affected, maxListed, ", "), first, firstComparison, betterLeader, electCommand)
	d.plan.warnOfKind(lossOfRecords, command.BetterReplicaWarning, warning)
}

// warnOfOldLogs warns of brokers that still have logs of an earlier topic with a new topic's name.
func (d *draft) warnOfOldLogs(topic string) {
	responses := d.planner.brokerResponses()
	for _, id := range responses.IDs() {
		if strayPartitions := responses.Brokers[id].Strays[topic]; len(strayPartitions) > 0 {
			d.warnOf(lossOfService, "broker %d still has logs from an earlier topic %s, "+
				"so it would reject the new partitions or serve the old records. See: kstate why broker %d",
				id, topic, id)
		}
	}
}

// describeErasedData adds to a deletion's outcome how much data it will erase, if the brokers were queried.
// The czxid is that of the topic's znode, as the plan read it.
//
// The size may change between the confirmation and the write (whatChanged ignores it), so a topic that
// keeps growing can still be deleted.
func (d *draft) describeErasedData(topic string, czxid int64) {
	cluster := d.planner.queriedCluster
	if cluster == nil {
		return
	}

	size, known := cluster.TopicSize(topic)
	if !known || cluster.TopicCzxid(topic) != czxid { // the topic may have been recreated since the query
		d.plan.Outcome += " The topic's size is unknown."
		return
	}
	d.plan.Outcome += " It will erase " + size.String() + " across all replicas."
}
