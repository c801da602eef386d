package leaders

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// A balance or a drain overwrites the replica order, and ZooKeeper keeps no trace of the old one.
// So kstate first saves it in a model.SavedOrder. Saved orders form a list from the newest to the
// oldest, linked by their Earlier field.

// Saves reports whether the replica order is saved before c is executed.
func Saves(c model.MoveLeaders) bool {
	return c.Goal == model.BalanceLeaders || c.Goal == model.DrainLeaders
}

// Remember returns the current replica order of each partition that the plan will reorder, so that
// it can be restored later. If an earlier run of the same command was interrupted, pass that run's
// SavedOrder as the last argument to preserve the original orders. Otherwise pass nil.
func Remember(v *model.View, plan *model.LeaderPlan, interrupted *model.SavedOrder) *model.SavedOrder {
	byPartition := map[model.TopicPartition]model.SavedPartition{}
	if interrupted != nil {
		for _, saved := range interrupted.Partitions {
			byPartition[saved.TopicPartition] = saved
		}
	}

	for i := range plan.Changes {
		c := &plan.Changes[i]
		if !c.Reorders() {
			continue
		}

		// Keep what the interrupted run saved, unless somebody else has changed the partition since.
		saved, known := byPartition[c.TopicPartition]
		if !known || changedSince(v, &saved) != "" {
			saved = model.SavedPartition{
				TopicPartition: c.TopicPartition,
				TopicID:        v.Topic(c.Topic).ID,
				Replicas:       c.From,
			}
		}
		if !wasPlanned(&saved, c.To) {
			saved.Reordered = append(slices.Clip(saved.Reordered), c.To)
		}
		byPartition[c.TopicPartition] = saved
	}

	sorted := slices.SortedFunc(maps.Values(byPartition), func(a, b model.SavedPartition) int {
		return a.Compare(b.TopicPartition)
	})
	return &model.SavedOrder{What: plan.What, Partitions: sorted}
}

// InEffect reports whether any partition in the SavedOrder is still as kstate reordered it, rather
// than back in its original order.
func InEffect(v *model.View, order *model.SavedOrder) bool {
	return slices.ContainsFunc(order.Partitions, func(saved model.SavedPartition) bool {
		if changedSince(v, &saved) != "" {
			return false
		}
		return !slices.Equal(v.Assignment(saved.TopicPartition).Replicas, saved.Replicas)
	})
}

// A saved order keeps only the description of its command, so drainTarget has to parse that. A
// drain is described as "drain broker 3" or "drain broker 3 of topic orders".
const (
	drainVerb = "drain "
	ofScope   = " of "
)

// drainTarget extracts the target from a drain's description, such as "broker 3". It returns "" for
// other plans and for drains limited to some partitions.
func drainTarget(what string) string {
	target, isDrain := strings.CutPrefix(what, drainVerb)
	if !isDrain || strings.Contains(target, ofScope) {
		return ""
	}
	return target
}

// A Drain is an earlier drain operation that is still keeping leadership off some live brokers.
type Drain struct {
	Order   *model.SavedOrder
	Brokers []int32  // the brokers that are still drained
	Topics  []string // the topics in which it replaced a first replica
}

// Drains returns the drains that are still in effect, newest first. It searches the given
// SavedOrder, which may be nil, and all earlier ones.
func Drains(v *model.View, order *model.SavedOrder) (drains []Drain) {
	r := rewinder{view: v, replicas: map[model.TopicPartition][]int32{}, isFirstNow: map[int32]bool{}}
	for ; order != nil; order = order.Earlier {
		demoted, topics := r.undo(order)

		// A demoted broker is no longer drained if a later change has made it a first replica again.
		var stillDrained []int32
		for _, id := range v.Live() {
			if demoted[id] && !r.isFirstNow[id] {
				stillDrained = append(stillDrained, id)
			}
		}

		if stillDrained != nil && drainTarget(order.What) != "" {
			drains = append(drains, Drain{Order: order, Brokers: stillDrained, Topics: topics})
		}
	}
	return drains
}

// A rewinder undoes saved changes in memory, newest first. This shows what an older change did to a
// partition, even if a newer change has reordered it again.
type rewinder struct {
	view       *model.View
	replicas   map[model.TopicPartition][]int32 // the orders from before the changes undone so far
	isFirstNow map[int32]bool                   // the brokers that are now first in a partition seen so far
}

// undo reverts the balance or drain that saved the given order. It returns the brokers that this
// change removed from first place, and the topics in which it did so.
func (r *rewinder) undo(order *model.SavedOrder) (demoted map[int32]bool, topics []string) {
	demoted = map[int32]bool{}
	for i := range order.Partitions {
		saved := &order.Partitions[i]
		current := r.view.Assignment(saved.TopicPartition).Replicas
		if len(current) == 0 {
			continue
		}
		r.isFirstNow[current[0]] = true

		// Find the order that the partition had after this change, and check that the change caused it.
		after, isRewound := r.replicas[saved.TopicPartition]
		if !isRewound {
			if changedSince(r.view, saved) != "" {
				continue
			}
			after = current
		}
		if !wasPlanned(saved, after) {
			continue
		}

		r.replicas[saved.TopicPartition] = saved.Replicas
		if oldFirst := saved.Replicas[0]; after[0] != oldFirst {
			demoted[oldFirst] = true
			topics = append(topics, saved.Topic)
		}
	}
	return demoted, slices.Compact(topics)
}

// ToRestore returns the saved order to restore next, which is normally the newest one. If that has
// already been restored but brokers are still drained, it returns the most recent order still in
// effect. Orders are restored from newest to oldest because they may cover the same partitions.
func ToRestore(v *model.View, newest *model.SavedOrder) *model.SavedOrder {
	if newest == nil || newest.Earlier == nil || Drains(v, newest) == nil {
		return newest
	}
	for order := newest; order != nil; order = order.Earlier {
		if InEffect(v, order) {
			return order
		}
	}
	return newest
}
