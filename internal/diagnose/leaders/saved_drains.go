package leaders

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
)

// ZooKeeper keeps no record of a drain. This file works out which drains are still in effect, by
// comparing the replica orders that kstate saved before each balance or drain with the current ones.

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
	Order   *command.SavedOrder
	Brokers []int32  // the brokers that are still drained
	Topics  []string // the topics in which it replaced a first replica

	// Unreordered counts, for each broker, the partitions that the drain has not reached, because it stopped
	// between batches or is still running.
	Unreordered map[int32]int
}

// Drains returns the drains that are still in effect, newest first. It searches the given
// SavedOrder, which may be nil, and all earlier ones.
func Drains(v *model.View, order *command.SavedOrder) (drains []Drain) {
	r := rewinder{view: v, replicas: map[model.TopicPartition][]int32{}, isFirstNow: map[int32]bool{}}
	for ; order != nil; order = order.Earlier {
		demoted, unreordered, topics := r.undo(order)

		// A demoted broker is no longer drained if a later change has made it a first replica again.
		var stillDrained []int32
		for _, id := range v.Live() {
			if (demoted[id] || unreordered[id] > 0) && !r.isFirstNow[id] {
				stillDrained = append(stillDrained, id)
			}
		}

		// A drain that has changed nothing, or has been undone, is not in effect even if it never finished.
		if stillDrained != nil && len(demoted) > 0 && drainTarget(order.What) != "" {
			drains = append(drains, Drain{Order: order, Brokers: stillDrained, Topics: topics, Unreordered: unreordered})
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
// change removed from first place, Drain.Unreordered, and the topics in which it replaced a first replica.
func (r *rewinder) undo(
	order *command.SavedOrder,
) (demoted map[int32]bool, unreordered map[int32]int, topics []string) {
	demoted = map[int32]bool{}
	unreordered = map[int32]int{}
	draining := unfinishedTargets(order)

	for i := range order.Partitions {
		saved := &order.Partitions[i]
		current := r.view.Assignment(saved.TopicPartition).Replicas
		if len(current) == 0 {
			continue
		}

		// If the drain had finished, the original order would instead mean that the partition was restored.
		if draining[current[0]] && slices.Equal(current, saved.Replicas) && changedSince(r.view, saved) == "" {
			unreordered[current[0]]++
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
	return demoted, unreordered, slices.Compact(topics)
}

// unfinishedTargets returns the brokers that an unfinished drain was to move to the end of the replica lists.
// It returns nil for any other change.
func unfinishedTargets(order *command.SavedOrder) map[int32]bool {
	if order.Finished || drainTarget(order.What) == "" {
		return nil
	}

	targets := map[int32]bool{}
	for i := range order.Partitions {
		for _, planned := range order.Partitions[i].Reordered {
			targets[planned[len(planned)-1]] = true
		}
	}
	return targets
}
