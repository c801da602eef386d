package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// A state znode that was lost and created again begins at leader epoch 0. A follower whose log has a higher epoch then
// can't fetch, and no restart changes that. Kafka: Partition.readRecords.

// safeLeaderEpoch is above that of any log, which only the brokers' disks show, and far below the highest one.
const safeLeaderEpoch = 1_000_000

// maxStateCreationDelay is how long a controller may take to give a new partition its state.
const maxStateCreationDelay = 10 * time.Second

// mayHaveLowEpoch reports whether tp's state znode appears to have been recreated with leader epoch
// 0. The evidence is that the znode was created long after the topic's assignment was written. It
// returns false if the snapshot has no znode timestamps.
func (adv *adviser) mayHaveLowEpoch(tp model.TopicPartition) bool {
	l := adv.view.Leadership(tp)
	if l == nil || l.LeaderEpoch >= safeLeaderEpoch || adv.facts.Snapshot == nil || adv.znodes.IsDisputed(tp) {
		return false
	}
	assigned := adv.facts.Snapshot.Znodes.Znode(model.TopicPath(tp.Topic)).Stat.Mtime
	created := adv.facts.Snapshot.Znodes.Znode(model.TopicPartitionStatePath(tp)).Stat.Ctime
	return assigned > 0 && created-assigned > maxStateCreationDelay.Milliseconds()
}

// raiseLeaderEpochs returns a plan that raises any leader epochs that may be too low among the
// listed partitions. It returns nil if there are none. Leaders and ISRs don't change. The plan
// isn't simulated, because simulated followers have no logs with a higher epoch.
func (adv *adviser) raiseLeaderEpochs(list []model.TopicPartition) []Plan {
	list = slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool { return !adv.mayHaveLowEpoch(tp) })
	if len(list) == 0 {
		return nil
	}
	const words = "raise the leader epoch for %s"
	var steps []Plan
	for _, tp := range list {
		l := *adv.view.Leadership(tp)
		l.LeaderEpoch = safeLeaderEpoch
		steps = append(steps, adv.write(fmt.Sprintf(words, tp), model.TopicPartitionStatePath(tp), model.EncodePartitionState(l)))
	}
	plan := adv.thenReread(series(steps, words, NamePartitions(list)))
	return []Plan{plan.noting("the state znode seems to have been recreated, and followers cannot fetch while their logs have a higher leader epoch").withoutTrial()}
}

// raiseLowEpochs is a Proposer for partitions whose followers may be stuck because the leader epoch
// is too low. It proposes a single plan for all of them.
func raiseLowEpochs(adv *adviser, same []*model.Finding) (out []Proposal) {
	var stuck []*model.Finding
	var list []model.TopicPartition
	for _, f := range same {
		tp := partitionOf(f)
		if len(adv.laggards(tp, adv.view.Partition(tp))) > 0 && adv.mayHaveLowEpoch(tp) {
			stuck = append(stuck, f)
			list = append(list, tp)
		}
	}
	for _, plan := range adv.raiseLeaderEpochs(list) {
		plan = then(Plan{condition: "if the followers are not catching up"}, plan)
		for _, f := range stuck {
			out = append(out, Proposal{Plan: plan, For: f})
		}
	}
	return out
}
