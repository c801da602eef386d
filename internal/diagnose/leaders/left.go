package leaders

import (
	"fmt"
	"slices"

	"kstate/model"
)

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

// AddLeft records a Miss for each partition that still needs work. It compares the plan that the
// operator approved with a fresh plan for the same goal. It skips partitions already recorded as
// missed and those that the approved plan listed as unachievable.
func (r *Rollout) AddLeft(confirmed, now *model.LeaderPlan) {
	known := r.missedSet()
	for _, m := range unmet(confirmed) {
		known[m.TopicPartition] = true
	}
	left := unmet(now)
	for i := range now.Changes {
		left = append(left, Miss{now.Changes[i].TopicPartition, stillToDo(&now.Changes[i])})
	}
	for _, m := range left {
		if !known[m.TopicPartition] {
			known[m.TopicPartition] = true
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

func unmet(p *model.LeaderPlan) (list []Miss) {
	for _, skip := range p.Skips {
		for _, tp := range skip.Partitions {
			if skip.Unmet {
				list = append(list, Miss{tp, skip.Why})
			}
		}
	}
	return list
}

func stillToDo(c *model.LeaderChange) string {
	switch {
	case c.Election == 0:
		return fmt.Sprintf("broker %d is the preferred replica", c.From[0])
	case c.OldLeader == model.NoLeader:
		return "offline"
	}
	return fmt.Sprintf("led by broker %d", c.OldLeader)
}
