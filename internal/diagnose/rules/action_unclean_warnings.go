package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file builds the warnings that go before an unclean election. They say which partitions may lose records,
// and how to lose fewer.

// uncleanElectionWarnings returns all the warnings for an unclean election of the given partitions, as a plan to
// put before the election.
func (ab *actionBuilder) uncleanElectionWarnings(partitions []model.TopicPartition) Plan {
	atRisk := ab.partitionsAtRisk(partitions)
	warnings := sequence(ab.recordLossWarning(atRisk), ab.suggestComparingLogs(atRisk))
	return warnings.withCaveat(ab.shorterLogCaveat(partitions))
}

// partitionsAtRisk returns those of the partitions in which an unclean election may lose records. These have
// several replicas, and no in-sync replica online.
func (ab *actionBuilder) partitionsAtRisk(partitions []model.TopicPartition) (atRisk []model.TopicPartition) {
	for _, tp := range partitions {
		if ab.hasOnlineCleanCandidate(tp) {
			continue
		}
		p := ab.view.Partition(tp)
		replicas := model.Distinct(slices.Concat(p.Assignment.Replicas, p.ISR()))
		if len(replicas) > 1 {
			atRisk = append(atRisk, tp)
		}
	}
	return atRisk
}

// recordLossWarning returns a plan that has no actions, and only warns that the partitions may lose records.
func (ab *actionBuilder) recordLossWarning(atRisk []model.TopicPartition) Plan {
	warning := Plan{mayLoseRecords: atRisk}
	if i := slices.IndexFunc(atRisk, ab.isLongestLogUnknown); i >= 0 {
		candidates := model.NameBrokers(ab.onlineReplicas(atRisk[i]))
		return warning.withCaveat(fmt.Sprintf("kstate can't tell which of %s has the most records", candidates))
	}
	return warning
}

// suggestComparingLogs returns a step that suggests querying the brokers to find the longest log
// before an unclean election. It returns an empty plan if the brokers have already responded to
// queries, or if querying them wouldn't help to choose a leader.
func (ab *actionBuilder) suggestComparingLogs(partitions []model.TopicPartition) Plan {
	brokersResponded := ab.answers().Informative()
	if brokersResponded || !slices.ContainsFunc(partitions, ab.isLongestLogUnknown) {
		return Plan{}
	}
	return planOf(action{
		verb:        finding.ActionLook,
		description: "if you can, rerun with --ask-brokers and follow the steps shown to elect the replica with the longest log",
		preparatory: true,
	})
}

// isLongestLogUnknown reports whether tp has several replicas online, and kstate lacks the log end offset of one.
func (ab *actionBuilder) isLongestLogUnknown(tp model.TopicPartition) bool {
	online := ab.onlineReplicas(tp)
	hasUnknownLogEnd := func(id int32) bool {
		_, known := ab.answers().LogEnd(id, tp)
		return !known
	}
	return len(online) > 1 && slices.ContainsFunc(online, hasUnknownLogEnd)
}

// shorterLogCaveat returns a caveat that names the partitions whose best replica won't be elected, because
// they are being reassigned and can't be reordered. It returns "" if there are none.
func (ab *actionBuilder) shorterLogCaveat(partitions []model.TopicPartition) string {
	var affected []model.TopicPartition
	for _, tp := range partitions {
		if !ab.isOrWillBeReassigned(tp) {
			continue
		}
		if _, needed := ab.neededReordering(tp); needed {
			affected = append(affected, tp)
		}
	}

	if len(affected) == 0 {
		return ""
	}
	return fmt.Sprintf("this will elect a shorter log for %s because a reassignment controls the replica order. "+
		"To keep more records, make sure the brokers with the shorter logs are down during the election "+
		"(see kstate elect preview --strategy unclean --ask-brokers)", NamePartitions(affected))
}
