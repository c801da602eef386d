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
//
// lastCopies maps each partition whose leader has lost records to the brokers that may still have them.

// salvageLostRecords returns the plan for a partition whose leader has lost records. It saves the logs of
// replicas that may still have the records, or else advises resending them.
func (rp *remedyPlanner) salvageLostRecords(f *finding.Finding) Plan {
	if holders := rp.lastCopies()[partitionOf(f)]; holders != nil {
		return rp.saveLogs(holders)
	}
	return inspectionStep("find out which records the producers need to resend, because Kafka can't recover them")
}

// saveLogsBefore returns a step to run before p that backs up the logs whose lost records p
// might cause to be truncated. The plan is empty if there are no such logs.
func (rp *remedyPlanner) saveLogsBefore(p Plan) Plan {
	save := rp.saveLogs(rp.mayResumeFetchingAfter(p))

	// The dashboard can start only simulated brokers, which have no files to save. An empty list of
	// commands lets it skip this step, whereas nil would keep it from running the plan at all.
	if len(save.actions) > 0 && p.StartsBrokers() {
		save.actions[0].dashboardCommands = []command.Command{}
	}
	return save
}

// mayResumeFetchingAfter returns the brokers whose replicas might resume fetching as a result of p.
func (rp *remedyPlanner) mayResumeFetchingAfter(p Plan) []int32 {
	repaired := p.Brokers(finding.ActionStart, finding.ActionRestart, finding.ActionRepairNetwork, finding.ActionOther)
	mayChangeLeaders := p.Has(MoveController, ElectNamed, ElectUnclean, StartEmptyBroker)
	if len(repaired) == 0 && !mayChangeLeaders {
		return nil
	}

	// Any live follower may resume after a repair on another broker or a change of leader.
	return append(repaired, rp.view.Live()...)
}

// saveLogs returns a plan that backs up the logs on the given brokers that may hold the last copy
// of lost records. The plan is empty if there are no such logs.
func (rp *remedyPlanner) saveLogs(ids []int32) Plan {
	partitions, brokers := rp.lastCopiesOn(ids)
	if len(partitions) == 0 {
		return Plan{}
	}

	format := "save a copy of the logs for %s on %s"
	if len(partitions) > ShortListLen+1 { // too many for NamePartitions to list each one
		format = "save a copy of the logs for %s on %s (kstate audit --limit 0 lists them all)"
	}
	save := planOf(action{
		verb:        finding.ActionSaveLogs,
		brokers:     brokers,
		description: fmt.Sprintf(format, NamePartitions(partitions), model.NameBrokers(brokers)),
	})
	return save.withCaveat("as soon as a replica follows a leader, it deletes any records that the leader doesn't have")
}

// lastCopiesOn returns the partitions whose lost records may still be on the given brokers, and
// those of the brokers that may have any. Both lists are sorted.
func (rp *remedyPlanner) lastCopiesOn(ids []int32) (partitions []model.TopicPartition, brokers []int32) {
	for tp, holders := range rp.lastCopies() {
		if overlap(holders, ids) {
			partitions = append(partitions, tp)
		}
		for _, id := range holders {
			if slices.Contains(ids, id) && !slices.Contains(brokers, id) {
				brokers = append(brokers, id)
			}
		}
	}
	slices.SortFunc(partitions, model.TopicPartition.Compare)
	slices.Sort(brokers)
	return partitions, brokers
}
