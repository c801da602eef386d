package rules

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedy for a leader epoch that is too low. A state znode that was lost and
// recreated starts again at leader epoch 0. A follower whose log has a higher epoch then can't fetch,
// even after a restart, so the epoch must be raised by hand. Kafka: Partition.readRecords.

// safeLeaderEpoch is the epoch to write. The logs' real epochs are only on the brokers' disks, so it
// is chosen to be above any of them, yet far below the largest possible epoch.
const safeLeaderEpoch = 1_000_000

// maxStateCreationDelay is how long a controller may take to create a new partition's state znode.
const maxStateCreationDelay = 10 * time.Second

// mayHaveLowEpoch reports whether tp's state znode appears to have been recreated with leader epoch
// 0. The evidence is that the znode was created long after the topic's assignment was written. It
// returns false if the snapshot has no znode timestamps.
func (rp *remedyPlanner) mayHaveLowEpoch(tp model.TopicPartition) bool {
	leadership := rp.view.Leadership(tp)
	if leadership == nil || leadership.LeaderEpoch >= safeLeaderEpoch {
		return false
	}
	if rp.facts.Snapshot == nil || rp.znodes.IsDisputed(tp) {
		return false
	}

	assignedAt := rp.facts.Snapshot.Znodes.Znode(znode.TopicPath(tp.Topic)).Stat.Mtime
	stateCreatedAt := rp.facts.Snapshot.Znodes.Znode(znode.TopicPartitionStatePath(tp)).Stat.Ctime
	return assignedAt > 0 && stateCreatedAt-assignedAt > maxStateCreationDelay.Milliseconds()
}

// raiseLeaderEpochs returns a plan that raises any leader epochs that may be too low among the
// listed partitions. It returns nil if there are none. Leaders and ISRs don't change. The plan
// isn't simulated, because simulated followers have no logs with a higher epoch.
func (rp *remedyPlanner) raiseLeaderEpochs(list []model.TopicPartition) []Plan {
	suspects := slices.DeleteFunc(slices.Clone(list), func(tp model.TopicPartition) bool {
		return !rp.mayHaveLowEpoch(tp)
	})
	if len(suspects) == 0 {
		return nil
	}

	const format = "raise the leader epoch for %s"
	var writes []Plan
	for _, tp := range suspects {
		raised := *rp.view.Leadership(tp)
		raised.LeaderEpoch = safeLeaderEpoch
		path := znode.TopicPartitionStatePath(tp)
		writes = append(writes, rp.write(fmt.Sprintf(format, tp), path, znode.EncodePartitionState(raised)))
	}

	plan := rp.thenMoveController(series(writes, format, NamePartitions(suspects))).
		withCaveat("the state znode seems to have been recreated, " +
			"and followers cannot fetch while their logs have a higher leader epoch")
	return []Plan{plan.withoutSimulation()}
}

// raiseLowEpochs is a Proposer for partitions whose followers may be stuck because the leader epoch
// is too low. It proposes a single plan for all of them.
func raiseLowEpochs(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	var stuckFindings []*finding.Finding
	var stuckPartitions []model.TopicPartition
	for _, f := range findings {
		tp := partitionOf(f)
		hasUnexplainedLag := len(rp.laggards(tp, rp.view.Partition(tp))) > 0
		if hasUnexplainedLag && rp.mayHaveLowEpoch(tp) {
			stuckFindings = append(stuckFindings, f)
			stuckPartitions = append(stuckPartitions, tp)
		}
	}

	for _, plan := range rp.raiseLeaderEpochs(stuckPartitions) {
		plan = sequence(Plan{condition: "if the followers are not catching up"}, plan)
		for _, f := range stuckFindings {
			proposals = append(proposals, Proposal{Plan: plan, For: f})
		}
	}
	return proposals
}
