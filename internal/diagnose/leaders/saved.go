package leaders

import (
	"maps"
	"slices"

	"kstate/model"
)

// Saves tells whether the order is saved before a plan is carried out.
func Saves(c model.MoveLeaders) bool {
	return c.Goal == model.BalanceLeaders || c.Goal == model.DrainLeaders
}

// Remember returns the order that the replicas have before a plan. interrupted is what an earlier run of the same
// command has saved, or nil: its partitions keep the order from before that run.
func Remember(v *model.View, plan *model.LeaderPlan, interrupted *model.SavedOrder) *model.SavedOrder {
	all := map[model.TopicPartition]model.SavedPartition{}
	if interrupted != nil {
		for _, saved := range interrupted.Partitions {
			all[saved.TopicPartition] = saved
		}
	}
	for i := range plan.Changes {
		c := &plan.Changes[i]
		if !c.Reorders() {
			continue
		}
		saved, known := all[c.TopicPartition]
		if !known || changedSince(v, &saved) != "" {
			saved = model.SavedPartition{TopicPartition: c.TopicPartition, TopicID: v.Topic(c.Topic).ID, Replicas: c.From}
		}
		if !slices.ContainsFunc(saved.Reordered, func(order []int32) bool { return slices.Equal(order, c.To) }) {
			saved.Reordered = append(slices.Clip(saved.Reordered), c.To)
		}
		all[c.TopicPartition] = saved
	}
	list := slices.SortedFunc(maps.Values(all), func(a, b model.SavedPartition) int { return a.Compare(b.TopicPartition) })
	return &model.SavedOrder{What: plan.What, Partitions: list}
}

// InEffect tells whether a partition still has an order that kstate has given it since the earlier one was saved.
func InEffect(v *model.View, order *model.SavedOrder) bool {
	return slices.ContainsFunc(order.Partitions, func(saved model.SavedPartition) bool {
		return changedSince(v, &saved) == "" && !slices.Equal(v.Assignment(saved.TopicPartition).Replicas, saved.Replicas)
	})
}
