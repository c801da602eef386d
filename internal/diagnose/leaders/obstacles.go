package leaders

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// BeingMoved is why such partitions are left out.
const BeingMoved = "being reassigned to other brokers"

// whyUntouchable returns the reason that tp must be left out of all election and reorder requests, or
// "" if there is none.
func whyUntouchable(v *model.View, tp model.TopicPartition) string {
	switch part := v.Partition(tp); {
	case part == nil || part.Assignment == nil || !v.KnowsTopic(tp.Topic):
		return "deleted"
	case v.IsQueued(tp.Topic):
		return "being deleted"
	case part.Unreadable != "":
		return "the state znode cannot be read"
	case part.Leadership == nil: // see state.ToElect
		return "never had a leader"
	case len(part.Assignment.Replicas) == 0:
		return "no replicas"
	}
	return ""
}

// IsMoving reports whether a partition is being reassigned. part.Assignment must not be nil.
func IsMoving(part *model.Partition) bool {
	return part.Reassigning || part.Assignment.IsBeingReassigned()
}

// Unorderable returns the reason that tp's replicas can't be reordered now, or "" if they can. For
// example, a reorder is itself a reassignment, so it would replace one that is in progress.
func (c Cluster) Unorderable(tp model.TopicPartition) string {
	if why := whyUntouchable(c.View, tp); why != "" {
		return why
	}
	part := c.View.Partition(tp)
	replicas := part.Assignment.Replicas
	switch {
	case IsMoving(part):
		return BeingMoved
	case model.Repeats(replicas) || slices.Min(replicas) < 0 || part.IsOnline() && !slices.Contains(replicas, part.Leader()):
		return "the replica list is invalid"
	case c.Edited(tp) != "":
		return c.Edited(tp)
	case len(part.SyncReplicas()) < len(replicas):
		return "a reorder could drop the observers"
	case c.Release.Has(model.IBP_2_4_IV0):
	case len(model.Without(replicas, part.ISR())) > 0 || slices.ContainsFunc(replicas, func(id int32) bool { return !c.View.IsLive(id) }):
		// Kafka 2.3: KafkaController.onPartitionReassignment.
		return fmt.Sprintf("a replica is out of sync, and a reorder would wait for it before Kafka 2.4; yours is %s", c.Release)
	}
	return ""
}

// Edited looks for evidence that the controller's in-memory replica list for tp differs from the
// topic znode. It returns a description, or "" if it finds none. Such a mismatch would make a
// reorder move data, because the controller compares the new order with its in-memory list.
// Kafka: KafkaController.maybeBuildReassignment.
func (c Cluster) Edited(tp model.TopicPartition) string {
	if c.Asked != nil && c.Asked.IsDisputed(tp) {
		return state.WhyDisputed
	}
	if l := c.View.Leadership(tp); l != nil {
		if others := model.Without(l.ISR, c.View.Assignment(tp).Replicas); len(others) > 0 {
			return fmt.Sprintf("broker %d is in the ISR without being a replica", others[0])
		}
	}
	return ""
}

// whyUnmovable is like Unorderable but also rejects offline partitions.
func (p *planner) whyUnmovable(tp model.TopicPartition, part *model.Partition) string {
	if why := p.Unorderable(tp); why != "" || part.IsOnline() {
		return why
	}
	return "offline"
}

// candidate returns the election-related state of tp's replica on broker id.
func (c Cluster) candidate(tp model.TopicPartition, part *model.Partition, id int32) model.Candidate {
	v := c.View
	registered := v.IsLiveOrShuttingDown(id)
	return model.Candidate{Broker: id, Registered: registered, ShuttingDown: registered && !v.IsLive(id),
		OfflineDir: v.OnOfflineDir(id, tp), InISR: slices.Contains(part.ISR(), id)}
}

// whyNotElectable returns the reason that broker id can't safely become tp's leader, or "" if it can do so
// without losing records.
func (p *planner) whyNotElectable(tp model.TopicPartition, part *model.Partition, id int32) string {
	c := p.candidate(tp, part, id)
	if why := c.Obstacle(); why != "" {
		return why
	}
	return p.whyUnfit(tp, id)
}

// whyUnfit returns the reason that broker id is unfit to lead tp, or "" if there is none. The
// reasons come from state.Cluster.ReplicaMayLead. They are stored in the command so that the lab
// executes the same plan that was previewed.
func (p *planner) whyUnfit(tp model.TopicPartition, id int32) string {
	c := &p.plan.Command
	return cmp.Or(c.UnfitReplicas[model.Replica{TopicPartition: tp, Broker: id}], c.Unfit[id])
}

// electable returns the replicas that can safely become tp's leader, sorted by broker ID.
func (p *planner) electable(tp model.TopicPartition, part *model.Partition) []int32 {
	ids := slices.DeleteFunc(slices.Clone(part.Assignment.Replicas), func(id int32) bool { return p.whyNotElectable(tp, part, id) != "" })
	slices.Sort(ids)
	return ids
}
