package rules

import (
	"fmt"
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

// proposeHigherLeaderEpochs is a Proposer for partitions whose followers may be stuck because the leader epoch
// is too low. It proposes a single plan for all of them.
func proposeHigherLeaderEpochs(rp *remedyPlanner, findings []*finding.Finding) (proposals []Proposal) {
	var stuckFindings []*finding.Finding
	var stuckPartitions []model.TopicPartition
	for _, f := range findings {
		tp := partitionOf(f)
		hasUnexplainedLag := len(rp.stuckFollowers(tp, rp.view.Partition(tp))) > 0
		if hasUnexplainedLag && rp.mayHaveLowEpoch(tp) {
			stuckFindings = append(stuckFindings, f)
			stuckPartitions = append(stuckPartitions, tp)
		}
	}

	for _, raise := range rp.raiseLeaderEpochs(stuckPartitions) {
		plan := raise.withTextOnlyCondition("if the followers are not catching up")
		for _, f := range stuckFindings {
			proposals = append(proposals, Proposal{Plan: plan, For: f})
		}
	}
	return proposals
}

// raiseLeaderEpochs returns a single plan that raises the leader epochs that may be too low among the
// given partitions, or nil if there are none. Leaders and ISRs don't change.
func (rp *remedyPlanner) raiseLeaderEpochs(partitions []model.TopicPartition) []Plan {
	var raised []model.TopicPartition
	var writes []Plan
	for _, tp := range partitions {
		if !rp.mayHaveLowEpoch(tp) {
			continue
		}
		leadership := *rp.view.Leadership(tp)
		leadership.LeaderEpoch = safeLeaderEpoch
		data := znode.EncodePartitionState(leadership)

		description := fmt.Sprintf("raise the leader epoch for %s", tp)
		writes = append(writes, rp.writeZnode(description, znode.TopicPartitionStatePath(tp), data))
		raised = append(raised, tp)
	}
	if len(raised) == 0 {
		return nil
	}

	// If there are many writes, series shows them as one step with this summary.
	writeAll := series(writes, "raise the leader epoch for %s", NamePartitions(raised))
	plan := rp.thenMoveController(writeAll).
		withCaveat("the state znode seems to have been recreated, " +
			"and followers cannot fetch while their logs have a higher leader epoch")

	// A simulation would prove nothing, because simulated followers have no logs with a higher epoch.
	return []Plan{plan.withoutSimulation()}
}

// mayHaveLowEpoch reports whether tp's state znode appears to have been recreated with leader epoch 0.
func (rp *remedyPlanner) mayHaveLowEpoch(tp model.TopicPartition) bool {
	leadership := rp.view.Leadership(tp)
	if leadership == nil || leadership.LeaderEpoch >= safeLeaderEpoch {
		return false
	}
	if rp.znodes.IsDisputed(tp) {
		return false // every broker's metadata disagrees with the state znode
	}
	return rp.stateWasCreatedLate(tp)
}

// stateWasCreatedLate reports whether tp's state znode was created long after the topic's assignment was
// written. It returns false if there is no snapshot with znode timestamps.
func (rp *remedyPlanner) stateWasCreatedLate(tp model.TopicPartition) bool {
	snapshot := rp.facts.Snapshot
	if snapshot == nil {
		return false
	}

	assignedAt := snapshot.Znodes.Znode(znode.TopicPath(tp.Topic)).Stat.Mtime
	stateCreatedAt := snapshot.Znodes.Znode(znode.TopicPartitionStatePath(tp)).Stat.Ctime
	return assignedAt > 0 && stateCreatedAt-assignedAt > maxStateCreationDelay.Milliseconds()
}
