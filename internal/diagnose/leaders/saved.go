package leaders

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// Choosing leaders overwrites the replica order, and ZooKeeper keeps no trace of the old one.
// So kstate first saves it in a command.SavedOrder. Saved orders form a list from the newest to the
// oldest, linked by their Earlier field.

// Saves reports whether the replica order is saved before plan is executed. A balance or a drain saves it even if
// nothing is reordered, so that a script can always go on to restore it.
func Saves(plan *command.LeaderPlan) bool {
	switch plan.Command.Goal {
	case command.BalanceLeaders, command.DrainLeaders:
		return true
	case command.RestoreLeaders:
		return false
	}
	return Reorders(plan.Changes)
}

// Remember returns the current replica order of each partition that the plan will reorder, so that
// it can be restored later. If an earlier run of the same command was interrupted, pass that run's
// SavedOrder as the last argument to preserve the original orders. Otherwise pass nil.
func Remember(v *model.View, plan *command.LeaderPlan, interrupted *command.SavedOrder) *command.SavedOrder {
	byPartition := map[model.TopicPartition]command.SavedPartition{}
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
			saved = command.SavedPartition{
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

	sorted := slices.SortedFunc(maps.Values(byPartition), func(a, b command.SavedPartition) int {
		return a.Compare(b.TopicPartition)
	})
	return &command.SavedOrder{What: plan.What, Partitions: sorted}
}

// InEffect reports whether any partition in the SavedOrder is still as kstate reordered it, rather
// than back in its original order.
func InEffect(v *model.View, order *command.SavedOrder) bool {
	return slices.ContainsFunc(order.Partitions, func(saved command.SavedPartition) bool {
		if changedSince(v, &saved) != "" {
			return false
		}
		return !slices.Equal(v.Assignment(saved.TopicPartition).Replicas, saved.Replicas)
	})
}

// ToRestore returns the saved order to restore next, which is normally the newest one. If that has
// already been restored but brokers are still drained, it returns the most recent order still in
// effect. Orders are restored from newest to oldest because they may cover the same partitions.
func ToRestore(v *model.View, newest *command.SavedOrder) *command.SavedOrder {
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
