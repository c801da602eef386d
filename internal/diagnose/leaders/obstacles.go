package leaders

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// The functions in this file decide what a plan may do to a partition. Most return a reason that is
// shown to the operator, or "" if nothing stands in the way.

// BeingMoved is the reason for leaving out a partition that is being reassigned.
const BeingMoved = "being reassigned to other brokers"

// whyUntouchable returns the reason that tp must be left out of all election and reorder requests,
// or "" if there is none.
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
	switch {
	case IsMoving(part):
		return BeingMoved
	case hasInvalidReplicas(part):
		return "the replica list is invalid"
	case c.Edited(tp) != "":
		return c.Edited(tp)
	case len(part.SyncReplicas()) < len(part.Assignment.Replicas):
		return "a reorder could drop the observers"
	case !c.Releases.Has(model.IBP_2_4_IV0) && c.hasUnhealthyReplica(part):
		// Kafka 2.3: KafkaController.onPartitionReassignment.
		return fmt.Sprintf("a replica is out of sync, and a reorder would wait for it before Kafka 2.4; yours is %s",
			c.Releases)
	}
	return ""
}

// hasInvalidReplicas reports whether part's replica list has a repeated or negative ID, or lacks
// the leader. The list must not be empty.
func hasInvalidReplicas(part *model.Partition) bool {
	replicas := part.Assignment.Replicas
	lacksLeader := part.IsOnline() && !slices.Contains(replicas, part.Leader())
	return model.Repeats(replicas) || slices.Min(replicas) < 0 || lacksLeader
}

// hasUnhealthyReplica reports whether any of part's replicas is out of sync or not live.
func (c Cluster) hasUnhealthyReplica(part *model.Partition) bool {
	return slices.ContainsFunc(part.Assignment.Replicas, func(id int32) bool {
		return !slices.Contains(part.ISR(), id) || !c.View.IsLive(id)
	})
}

// Edited looks for evidence that the controller's in-memory replica list for tp differs from the
// topic znode. It returns a description, or "" if it finds none. Such a mismatch would make a
// reorder move data, because the controller compares the new order with its in-memory list.
// Kafka: KafkaController.maybeBuildReassignment.
func (c Cluster) Edited(tp model.TopicPartition) string {
	if c.Asked != nil && c.Asked.IsDisputed(tp) {
		return state.WhyDisputed
	}

	leadership := c.View.Leadership(tp)
	if leadership == nil {
		return ""
	}
	if nonReplicas := model.Without(leadership.ISR, c.View.Assignment(tp).Replicas); len(nonReplicas) > 0 {
		return fmt.Sprintf("broker %d is in the ISR without being a replica", nonReplicas[0])
	}
	return ""
}

// whyUnmovable is like Unorderable but also rejects offline partitions.
func (p *planner) whyUnmovable(tp model.TopicPartition, part *model.Partition) string {
	if why := p.Unorderable(tp); why != "" {
		return why
	}
	if !part.IsOnline() {
		return "offline"
	}
	return ""
}

// candidate returns the election-related state of tp's replica on broker id.
func (c Cluster) candidate(tp model.TopicPartition, part *model.Partition, id int32) model.Candidate {
	registered := c.View.IsLiveOrShuttingDown(id)
	return model.Candidate{
		Broker:       id,
		Registered:   registered,
		ShuttingDown: registered && !c.View.IsLive(id),
		OfflineDir:   c.View.OnOfflineDir(id, tp),
		InISR:        slices.Contains(part.ISR(), id),

		RunsUnregistered: c.View.RunsUnregistered(id),
	}
}

// whyNotElectable returns the reason that broker id can't safely become tp's leader, or "" if it
// can do so without losing records.
func (p *planner) whyNotElectable(tp model.TopicPartition, part *model.Partition, id int32) string {
	candidate := p.candidate(tp, part, id)
	if why := candidate.Obstacle(); why != "" {
		return why
	}
	return p.whyUnfit(tp, id)
}

// whyUnfit returns the reason that broker id is unfit to lead tp, or "" if there is none. Being
// unfit means that querying the brokers revealed a problem, although the controller might elect it.
// The reasons come from state.Cluster.ReplicaMayLead. They are stored in the command so that the
// lab (kstate's simulated cluster) executes the same plan that was previewed.
func (p *planner) whyUnfit(tp model.TopicPartition, id int32) string {
	replica := model.Replica{TopicPartition: tp, Broker: id}
	return cmp.Or(p.plan.Command.UnfitReplicas[replica], p.plan.Command.Unfit[id])
}

// electable returns the replicas that can safely become tp's leader, sorted by broker ID.
func (p *planner) electable(tp model.TopicPartition, part *model.Partition) []int32 {
	ids := slices.DeleteFunc(slices.Clone(part.Assignment.Replicas), func(id int32) bool {
		return p.whyNotElectable(tp, part, id) != ""
	})
	slices.Sort(ids)
	return ids
}
