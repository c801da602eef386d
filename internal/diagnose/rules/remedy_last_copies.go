package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// A follower truncates its log to match the leader's as soon as it fetches. If the leader has lost
// records, that may destroy their last copy, so the plans in this file save such logs first.
// Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.

// saveOrResendLostRecords returns the plan for a partition whose leader has lost records. It saves the logs
// of replicas that may still have the records, or else advises resending them.
func (rp *remedyPlanner) saveOrResendLostRecords(f *finding.Finding) Plan {
	if holders := rp.lastCopyHolders()[partitionOf(f)]; holders != nil {
		return rp.saveLogs(holders)
	}
	return inspectionStep("find out which records the producers need to resend, because Kafka can't recover them")
}

// saveLogsBefore returns a step to run before p, which saves the last copies that p might cause to be
// truncated. The plan is empty if there are none.
func (rp *remedyPlanner) saveLogsBefore(p Plan) Plan {
	save := rp.saveLogs(rp.brokersFetchingAfter(p))
	if p.StartsBrokers() {
		// The dashboard can start only simulated brokers, which have no files to save.
		return save.skippedByDashboard()
	}
	return save
}

// brokersFetchingAfter returns the brokers whose replicas might resume fetching as a result of p.
// It may repeat an ID.
func (rp *remedyPlanner) brokersFetchingAfter(p Plan) []int32 {
	// ActionOther counts, because a manual step on a broker may start or repair it.
	repaired := p.Brokers(finding.ActionStart, finding.ActionRestart, finding.ActionRepairNetwork, finding.ActionOther)
	mayChangeLeaders := p.Has(MoveController, ElectNamed, ElectUnclean, StartEmptyBroker)
	if len(repaired) == 0 && !mayChangeLeaders {
		return nil
	}

	// Any live follower may resume after a repair on another broker or a change of leader.
	return append(repaired, rp.view.Live()...)
}

// saveLogs returns a plan that saves the logs on the given brokers that may hold the last copy
// of lost records. The plan is empty if there are no such logs.
func (rp *remedyPlanner) saveLogs(ids []int32) Plan {
	partitions, brokers := rp.lastCopiesOn(ids)
	if len(partitions) == 0 {
		return Plan{}
	}

	description := fmt.Sprintf("save a copy of the logs for %s on %s",
		NamePartitions(partitions), model.NameBrokers(brokers))
	if tooManyToNameEach(partitions) {
		description += " (kstate audit --limit 0 lists them all)"
	}
	save := planOf(action{verb: finding.ActionSaveLogs, brokers: brokers, description: description})
	return save.withCaveat("as soon as a replica follows a leader, it deletes any records that the leader doesn't have")
}

// lastCopiesOn returns the partitions whose lost records may still be on the given brokers, and
// those of the brokers that may have any. Both lists are sorted.
func (rp *remedyPlanner) lastCopiesOn(ids []int32) (partitions []model.TopicPartition, brokers []int32) {
	for tp, holders := range rp.lastCopyHolders() {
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
