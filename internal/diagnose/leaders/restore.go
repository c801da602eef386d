package leaders

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/model/command"
)

// restore plans a return to the replica order that was saved before a balance or drain.
func (p *planner) restore() {
	p.plan.What = "restore the order of the replicas"
	order := ToRestore(p.View, p.plan.Command.Order)
	if order == nil {
		p.refuse("no saved replica order was found; to use a saved file, run kstate elect restore")
		return
	}
	if order.What != "" {
		p.plan.What += " from before: " + order.What
	}
	if target := drainTarget(order.What); target != "" {
		p.plan.Done = target + " restored"
	}

	// The saved order decides which partitions change, so the command's own scope is ignored.
	p.plan.Command.Scope = model.Scope{}
	p.plan.Command.Partitions = nil
	p.selectScope()

	for i := range order.Partitions {
		p.restorePartition(&order.Partitions[i])
	}

	switch {
	case len(p.plan.Skips) > 0:
		p.plan.Outcome = "everything that can be restored right now has been restored"
	case len(order.Partitions) == 0:
		p.plan.Outcome = "no partition was reordered"
	default:
		p.plan.Outcome = "every partition has its previous order and is led by its first replica"
	}
}

// restorePartition plans to give one partition its saved order and to elect that order's first replica.
func (p *planner) restorePartition(saved *command.SavedPartition) {
	tp := saved.TopicPartition
	if why := cmp.Or(whyUntouchable(p.View, tp), changedSince(p.View, saved)); why != "" {
		p.skip(tp, why)
		return
	}

	part := p.View.Partition(tp)
	first := saved.Replicas[0]
	isRestored := slices.Equal(part.Assignment.Replicas, saved.Replicas) && part.Leader() == first
	if isRestored {
		return
	}
	if why := p.whyUnmovable(tp, part); why != "" {
		p.skipUnmet(tp, why)
		return
	}

	why := p.whyNotElectable(tp, part, first)
	if why == "" || part.Leader() == first {
		p.addChange(tp, part, saved.Replicas, first)
		return
	}
	p.skipUnmet(tp, why)

	// The first replica can't be elected yet. Restore the order anyway, so that automatic leader
	// rebalancing elects it later. But don't do that for an unfit replica: it may count as in sync,
	// so the rebalancing would elect it too early.
	if p.whyUnfit(tp, first) == "" {
		p.addChange(tp, part, saved.Replicas, part.Leader())
	}
}

// changedSince describes how a partition has been changed externally since its order was saved, or
// returns "" if it hasn't been.
func changedSince(v *model.View, saved *command.SavedPartition) string {
	part := v.Partition(saved.TopicPartition)
	if part == nil || part.Assignment == nil {
		return "deleted"
	}

	replicas := part.Assignment.Replicas
	topicID := v.Topic(saved.Topic).ID
	switch {
	case !topicID.IsZero() && !saved.TopicID.IsZero() && topicID != saved.TopicID:
		return "the topic has since been deleted and recreated"
	case IsMoving(part):
		return BeingMoved
	case !SameReplicas(replicas, saved.Replicas):
		return "since reassigned to other brokers"
	case !slices.Equal(replicas, saved.Replicas) && !wasPlanned(saved, replicas):
		return "the order has since changed"
	}
	return ""
}

// wasPlanned reports whether order is one of the orders that kstate planned for the saved partition.
func wasPlanned(saved *command.SavedPartition, order []int32) bool {
	return slices.ContainsFunc(saved.Reordered, func(planned []int32) bool { return slices.Equal(planned, order) })
}

// SameReplicas reports whether a and b contain the same replicas, ignoring order.
func SameReplicas(a, b []int32) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}
