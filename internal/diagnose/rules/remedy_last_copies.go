package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// A follower cuts its log back to the leader's as soon as it fetches. If the leader has lost records, that destroys
// their last copy. Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.

// salvage returns the plan for a partition whose leader has lost records. It saves the logs of
// replicas that may still have the records, or else advises resending them.
func (adv *adviser) salvage(f *model.Finding) Plan {
	if holders := adv.lastCopies()[partitionOf(f)]; holders != nil {
		return adv.saveLogs(holders)
	}
	return look("find out which records the producers need to resend, because Kafka can't recover them")
}

// saveLogs returns a plan that backs up the logs on the given brokers that may hold the last copy
// of lost records. The plan is empty if there are no such logs.
func (adv *adviser) saveLogs(ids []int32) Plan {
	var list []model.TopicPartition
	holders := map[int32]bool{}
	for tp, own := range adv.lastCopies() {
		if overlap(own, ids) {
			list = append(list, tp)
		}
		for _, id := range own {
			holders[id] = true
		}
	}
	if list == nil {
		return Plan{}
	}
	slices.SortFunc(list, model.TopicPartition.Compare)
	from := slices.DeleteFunc(sorted(holders), func(id int32) bool { return !slices.Contains(ids, id) })
	save := action{verb: model.ActionSaveLogs, brokers: from,
		words: fmt.Sprintf("save a copy of the logs for %s on %s", NamePartitions(list), brokers(from))}
	if len(list) > FewLines+1 {
		save.words += " (kstate audit --limit 0 lists them all)"
	}
	return planOf(save).noting("as soon as a replica follows a leader, it deletes any records that the leader doesn't have")
}

// saveLastCopies returns a step to run before p that backs up any logs that may hold the last copy
// of lost records. It covers each replica that might resume fetching as a result of p, because the
// replica would then truncate those records.
func (adv *adviser) saveLastCopies(p Plan) Plan {
	ids := p.Brokers(model.ActionStart, model.ActionRestart, model.ActionRepairNetwork, model.ActionOther)
	// The fix for a live follower may be on another broker.
	if ids != nil || p.Has(MoveController, ElectNamed, ElectUnclean, StartEmptyBroker) {
		ids = append(ids, adv.view.Live()...)
	}
	save := adv.saveLogs(ids)
	if save.actions != nil && p.StartsBrokers() { // only the lab's dashboard does that, and it has no files to save
		save.actions[0].screen = []model.Command{}
	}
	return save
}
