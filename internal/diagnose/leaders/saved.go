package leaders

import (
	"maps"
	"slices"
	"strings"

	"kstate/model"
)

// Saves reports whether the replica order is saved before c is executed.
func Saves(c model.MoveLeaders) bool {
	return c.Goal == model.BalanceLeaders || c.Goal == model.DrainLeaders
}

// Remember returns the current replica order of each partition that the plan will reorder, so that
// it can be restored later. If an earlier run of the same command was interrupted, pass that run's
// SavedOrder as the last argument to preserve the original orders. Otherwise pass nil.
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

// InEffect reports whether any partition in the SavedOrder is still as kstate reordered it, rather
// than back in its original order.
func InEffect(v *model.View, order *model.SavedOrder) bool {
	return slices.ContainsFunc(order.Partitions, func(saved model.SavedPartition) bool {
		return changedSince(v, &saved) == "" && !slices.Equal(v.Assignment(saved.TopicPartition).Replicas, saved.Replicas)
	})
}

// These are parts of the What of a drain, which is all that a saved order has of its command.
const (
	drainVerb = "drain "
	ofScope   = " of "
)

// drainTarget extracts the target from a drain's description, such as "broker 3" from "drain broker
// 3". It returns "" for other plans and for drains limited to some partitions.
func drainTarget(what string) string {
	if who, drains := strings.CutPrefix(what, drainVerb); drains && !strings.Contains(who, ofScope) {
		return who
	}
	return ""
}

// A Drain is an earlier drain operation that is still keeping leadership off some live brokers.
type Drain struct {
	Order   *model.SavedOrder
	Brokers []int32
	Topics  []string // that it has reordered
}

// Drains returns the drains that are still in effect, newest first. It searches the given
// SavedOrder, which may be nil, and all earlier ones.
func Drains(v *model.View, order *model.SavedOrder) (drains []Drain) {
	undone := map[model.TopicPartition][]int32{} // the replicas without the later changes
	first := map[int32]bool{}                    // a later change may have given a drained broker leaders again
	for ; order != nil; order = order.Earlier {
		drain, demoted := Drain{Order: order}, map[int32]bool{}
		for i := range order.Partitions {
			saved := &order.Partitions[i]
			now := v.Assignment(saved.TopicPartition).Replicas
			if len(now) == 0 {
				continue
			}
			first[now[0]] = true
			if before, later := undone[saved.TopicPartition]; later {
				now = before
			} else if changedSince(v, saved) != "" {
				continue
			}
			if !slices.ContainsFunc(saved.Reordered, func(planned []int32) bool { return slices.Equal(planned, now) }) {
				continue
			}
			undone[saved.TopicPartition] = saved.Replicas
			if now[0] != saved.Replicas[0] {
				demoted[saved.Replicas[0]] = true
				drain.Topics = append(drain.Topics, saved.Topic)
			}
		}
		for _, id := range v.Live() {
			if demoted[id] && !first[id] {
				drain.Brokers = append(drain.Brokers, id)
			}
		}
		if drain.Brokers != nil && drainTarget(order.What) != "" {
			drain.Topics = slices.Compact(drain.Topics)
			drains = append(drains, drain)
		}
	}
	return drains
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
