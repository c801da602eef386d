package rules

import (
	"fmt"
	"slices"

	"kstate/model"
)

// A follower cuts its log back to the leader's as soon as it fetches. If the leader has lost records, that destroys
// their last copy. Kafka: AbstractFetcherThread.truncateToEpochEndOffsets.

// findLastCopies lists the replicas that may have records which their leader has lost.
func (c *knownCluster) findLastCopies() map[model.TopicPartition][]int32 {
	holders := map[model.TopicPartition][]int32{}
	add := func(tp model.TopicPartition, candidates []int32) {
		for _, id := range candidates {
			if !slices.Contains(holders[tp], id) && c.mayKeepOldLog(tp, id) {
				holders[tp] = append(holders[tp], id)
			}
		}
	}
	seen := slices.Clone(c.answers().Symptoms.EmptyStarts)
	for _, o := range c.answers().Symptoms.Overruns {
		if c.znodes.Holds(o.Observed) && c.leaderMayHaveChanged(o.TopicPartition()) {
			seen = append(seen, o.Observed)
		}
	}
	for _, o := range seen {
		if tp := o.TopicPartition(); c.znodes.Holds(o) {
			add(tp, model.Without(c.view.Assignment(tp).Origin(), c.view.Partition(tp).ISR()))
		}
	}
	for _, l := range c.facts.Losses {
		add(l.TopicPartition, l.Holders)
	}
	for tp, p := range neededPartitions(c.view) {
		if p.Leadership != nil && p.Leadership.Recovery == model.Recovering {
			add(tp, model.Without(p.Assignment.Replicas, p.ISR()))
		}
	}
	for _, leader := range c.answers().IDs() {
		for _, refusal := range c.answers().Brokers[leader].Refusals {
			tp := refusal.TopicPartition()
			if ahead := c.withLongerLog(tp, leader); ahead != nil && c.znodes.Holds(refusal.Observed) {
				holders[tp] = model.Distinct(append(holders[tp], ahead...))
			}
		}
	}
	return holders
}

// withLongerLog lists the replicas that are seen to have more records than a leader that does not lead yet.
func (c *knownCluster) withLongerLog(tp model.TopicPartition, leader int32) (ids []int32) {
	own, known := c.znodes.LogEnd(leader, tp)
	for _, id := range c.view.Assignment(tp).Replicas {
		if end, seen := c.znodes.LogEnd(id, tp); known && seen && end > own {
			ids = append(ids, id)
		}
	}
	return ids
}

// salvage is what is left to do about records that a leader has lost.
func (adv *adviser) salvage(f *model.Finding) Plan {
	if holders := adv.lastCopies()[partitionOf(f)]; holders != nil {
		return adv.saveLogs(holders)
	}
	return look("find out which records the producers have to send again: Kafka does not bring them back")
}

// mayKeepOldLog is false for a replica that is seen to be empty, or to follow the leader.
func (c *knownCluster) mayKeepOldLog(tp model.TopicPartition, id int32) bool {
	if end, known := c.znodes.LogEnd(id, tp); known && end == 0 {
		return false
	}
	leaderless := c.view.PartitionState(tp) == model.OfflinePartition
	return leaderless || !c.view.IsReplicaOnline(id, tp, false) || c.outOfAction(id) != "" || c.blockageOf(tp, id) != nil
}

// saveLogs is empty if none of these brokers may have a last copy.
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
		words: fmt.Sprintf("save a copy of the logs of %s on %s", NamePartitions(list), brokers(from))}
	if len(list) > FewLines+1 {
		save.words += " (kstate audit --limit 0 names each)"
	}
	return planOf(save).noting("a replica deletes the records that its leader lacks as soon as it follows that leader")
}

// saveLastCopies is what a plan needs first if it lets such a replica fetch again.
func (adv *adviser) saveLastCopies(p Plan) Plan {
	ids := p.Brokers(model.ActionStart, model.ActionRestart, model.ActionRepairNetwork, model.ActionOther)
	if ids != nil || p.Has(MoveController, ElectNamed, ElectUnclean, StartEmptyBroker) { // the cure of a follower that is up may be on another broker
		ids = append(ids, adv.view.Live()...)
	}
	save := adv.saveLogs(ids)
	if save.actions != nil && p.StartsBrokers() { // only the lab's dashboard does that, and it has no files to save
		save.actions[0].screen = []model.Command{}
	}
	return save
}
