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

// untouchable says why a partition must not be in any request; empty if it may be.
func untouchable(v *model.View, tp model.TopicPartition) string {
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

// IsMoving tells whether an assigned partition is being moved.
func IsMoving(part *model.Partition) bool {
	return part.Reassigning || part.Assignment.IsBeingReassigned()
}

// Unorderable says why the replicas of a partition can't get another order now; empty if they can. A reorder is a
// reassignment, so it would replace a move that is running.
func (c Cluster) Unorderable(tp model.TopicPartition) string {
	if why := untouchable(c.View, tp); why != "" {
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

// Edited says why the controller may have other replicas of a partition in its memory than the topic's znode has;
// empty if nothing shows that. It compares a reorder with its memory, and so would move data.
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

// unmovable is Unorderable for a partition that must have a leader, too.
func (p *planner) unmovable(tp model.TopicPartition, part *model.Partition) string {
	if why := p.Unorderable(tp); why != "" || part.IsOnline() {
		return why
	}
	return "offline"
}

// candidate is a replica as an election sees it.
func (c Cluster) candidate(tp model.TopicPartition, part *model.Partition, id int32) model.Candidate {
	v := c.View
	registered := v.IsLiveOrShuttingDown(id)
	return model.Candidate{Broker: id, Registered: registered, ShuttingDown: registered && !v.IsLive(id),
		OfflineDir: v.OnOfflineDir(id, tp), InISR: slices.Contains(part.ISR(), id)}
}

// obstacle says why a replica can't become the leader without a loss of records; empty if it can.
func (p *planner) obstacle(tp model.TopicPartition, part *model.Partition, id int32) string {
	c := p.candidate(tp, part, id)
	if why := c.Obstacle(); why != "" {
		return why
	}
	return p.objection(tp, id)
}

// objection is that of state.Cluster.ReplicaMayLead. The command has it, so that the lab does what was previewed.
func (p *planner) objection(tp model.TopicPartition, id int32) string {
	c := &p.plan.Command
	return cmp.Or(c.UnfitReplicas[model.Replica{TopicPartition: tp, Broker: id}], c.Unfit[id])
}

// electable lists the replicas without an obstacle, by id.
func (p *planner) electable(tp model.TopicPartition, part *model.Partition) []int32 {
	ids := slices.DeleteFunc(slices.Clone(part.Assignment.Replicas), func(id int32) bool { return p.obstacle(tp, part, id) != "" })
	slices.Sort(ids)
	return ids
}
