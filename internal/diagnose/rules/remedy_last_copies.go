package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// A follower truncates its log to match the leader's as soon as it fetches. If the leader has lost
// records, that may destroy their last copy, so the plans in this file back up such logs first.
// Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.

// salvageLostRecords returns the plan for a partition whose leader has lost records. It saves the logs of
// replicas that may still have the records, or else advises resending them.
func (rp *remedyPlanner) salvageLostRecords(f *finding.Finding) Plan {
	if holders := rp.lastCopies()[partitionOf(f)]; holders != nil {
		return rp.saveLogs(holders)
	}
	return inspectionStep("find out which records the producers need to resend, because Kafka can't recover them")
}

// saveLogs returns a plan that backs up the logs on the given brokers that may hold the last copy
// of lost records. The plan is empty if there are no such logs.
func (rp *remedyPlanner) saveLogs(ids []int32) Plan {
	var partitions []model.TopicPartition
	hasLastCopy := map[int32]bool{}
	for tp, holders := range rp.lastCopies() {
		if overlap(holders, ids) {
			partitions = append(partitions, tp)
		}
		for _, id := range holders {
			hasLastCopy[id] = true
		}
	}
	if partitions == nil {
		return Plan{}
	}
	slices.SortFunc(partitions, model.TopicPartition.Compare)
	sources := slices.DeleteFunc(sortedKeys(hasLastCopy), func(id int32) bool { return !slices.Contains(ids, id) })

	words := fmt.Sprintf("save a copy of the logs for %s on %s", NamePartitions(partitions), model.NameBrokers(sources))
	if len(partitions) > FewLines+1 { // NamePartitions has shortened the list
		words += " (kstate audit --limit 0 lists them all)"
	}
	return planOf(action{verb: finding.ActionSaveLogs, brokers: sources, words: words}).
		withCaveat("as soon as a replica follows a leader, it deletes any records that the leader doesn't have")
}

// saveLastCopies returns a step to run before p that backs up any logs that may hold the last copy
// of lost records. It covers each replica that might resume fetching as a result of p, because the
// replica would then truncate those records.
func (rp *remedyPlanner) saveLastCopies(p Plan) Plan {
	// A live follower may resume fetching after a fix on another broker or a change of leader.
	mayResume := p.Brokers(finding.ActionStart, finding.ActionRestart, finding.ActionRepairNetwork, finding.ActionOther)
	if mayResume != nil || p.Has(MoveController, ElectNamed, ElectUnclean, StartEmptyBroker) {
		mayResume = append(mayResume, rp.view.Live()...)
	}
	save := rp.saveLogs(mayResume)

	// The dashboard can start only simulated brokers, which have no files to save. An empty list of
	// commands lets it skip this step, whereas nil would keep it from running the plan at all.
	if save.actions != nil && p.StartsBrokers() {
		save.actions[0].dashboardCommands = []command.Command{}
	}
	return save
}
