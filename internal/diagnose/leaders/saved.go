package leaders

import (
	"maps"
	"slices"
	"strings"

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

// These are parts of the What of a drain, which is all that a saved order has of its command.
const (
	drainVerb = "drain "
	ofScope   = " of "
)

// drainedBy is "broker 3" for "drain broker 3". It is empty unless whole brokers are drained.
func drainedBy(what string) string {
	if who, drains := strings.CutPrefix(what, drainVerb); drains && !strings.Contains(who, ofScope) {
		return who
	}
	return ""
}

// StillDrained lists the live brokers that are still drained by the change that has saved an order, and the topics
// that it has reordered. order may be nil.
func StillDrained(v *model.View, order *model.SavedOrder) (brokers []int32, topics []string) {
	if order == nil || drainedBy(order.What) == "" {
		return nil, nil
	}
	demoted, first := map[int32]bool{}, map[int32]bool{}
	for i := range order.Partitions {
		saved := &order.Partitions[i]
		now := v.Assignment(saved.TopicPartition).Replicas
		if len(now) == 0 {
			continue
		}
		first[now[0]] = true
		if changedSince(v, saved) == "" && now[0] != saved.Replicas[0] {
			demoted[saved.Replicas[0]] = true
			topics = append(topics, saved.Topic)
		}
	}
	for _, id := range v.Live() {
		if demoted[id] && !first[id] {
			brokers = append(brokers, id)
		}
	}
	return brokers, slices.Compact(topics)
}
