package leaders

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// This file holds the checks that follow a Rollout's last batch. A rollout takes time, and the
// cluster may have changed while it ran.

// Review rechecks every batch and records a Miss for each partition that is no longer as planned.
// Call it after the last batch, because another client may have undone earlier changes.
func (r *Rollout) Review(v *model.View) {
	missed := r.missedSet()
	for _, change := range slices.Concat(r.batches...) {
		tp := change.TopicPartition
		if missed[tp] || whyUntouchable(v, tp) != "" || Missed(v, &change) == "" {
			continue
		}
		r.done--
		r.missed = append(r.missed, Miss{tp, "it has changed again since its batch"})
	}
}

// RecordLeftOver records a Miss for each partition that still needs work. It compares the plan that the
// operator approved with a fresh plan for the same goal. It skips partitions already recorded as
// missed and those that the approved plan listed as unachievable.
func (r *Rollout) RecordLeftOver(confirmed, fresh *command.LeaderPlan) {
	reported := r.missedSet()
	for _, m := range unmetPartitions(confirmed) {
		reported[m.TopicPartition] = true
	}

	needWork := unmetPartitions(fresh)
	for i := range fresh.Changes {
		change := &fresh.Changes[i]
		needWork = append(needWork, Miss{change.TopicPartition, whyStillNeeded(change)})
	}

	for _, m := range needWork {
		if !reported[m.TopicPartition] {
			reported[m.TopicPartition] = true
			r.leftOver = append(r.leftOver, m)
		}
	}
}

func (r *Rollout) missedSet() map[model.TopicPartition]bool {
	set := map[model.TopicPartition]bool{}
	for _, m := range r.missed {
		set[m.TopicPartition] = true
	}
	return set
}

// unmetPartitions returns the partitions for which p can't reach its goal.
func unmetPartitions(p *command.LeaderPlan) (list []Miss) {
	for _, skip := range p.Skips {
		if !skip.Unmet {
			continue
		}
		for _, tp := range skip.Partitions {
			list = append(list, Miss{tp, skip.Why})
		}
	}
	return list
}

// whyStillNeeded describes the state of the partition that c would correct.
func whyStillNeeded(c *command.LeaderChange) string {
	switch {
	case c.Election == noElection:
		return fmt.Sprintf("broker %d is the preferred replica", c.From[0])
	case c.OldLeader == model.NoLeader:
		return "offline"
	}
	return fmt.Sprintf("led by broker %d", c.OldLeader)
}
