package admin

import (
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A move is the reassignment of one partition. A reorder is a move that keeps the same brokers and only
// changes their order. It copies no data, so a list of nothing but reorders can run in batches, like elections.

// checkReordersCopyNothing refuses the plan and reports false if one of the moves is a reorder that could move
// data. That happens if the controller's in-memory replica list differs from the topic's znode, because the
// controller compares the new replicas with its own list. The other moves may be of any kind.
func (d *draft) checkReordersCopyNothing(cluster leaders.Cluster, moves []znode.PartitionReassignment) bool {
	for _, move := range moves {
		tp := move.TopicPartition
		signOfMismatch := cluster.Edited(tp)
		if signOfMismatch != "" && isReorderIn(cluster.View, move) {
			const checkName = "a reorder copies no data"
			d.refuse(checkName, "a reorder of %s could move its data: %s. See: kstate why %s",
				tp, signOfMismatch, finding.WhyArguments(model.PartitionAsSubject(tp)))
			return false
		}
	}
	return true
}

// isReorderIn reports whether a move names the same brokers that its partition has in v.
func isReorderIn(v *model.View, move znode.PartitionReassignment) bool {
	return leaders.SameReplicas(v.Assignment(move.TopicPartition).Replicas, move.Replicas)
}

// canRunAsReorders reports whether all the moves are reorders that can be made at the moment, and at least one of
// them changes something.
func canRunAsReorders(cluster leaders.Cluster, moves []znode.PartitionReassignment) bool {
	changesAny := false
	for _, move := range moves {
		tp := move.TopicPartition
		if !isReorderIn(cluster.View, move) {
			return false
		}
		if obstacle := cluster.Unorderable(tp); obstacle != "" {
			return false
		}
		if !slices.Equal(cluster.View.Assignment(tp).Replicas, move.Replicas) {
			changesAny = true
		}
	}
	return changesAny
}

// planReorders plans moves that have passed canRunAsReorders, in batches.
func (d *draft) planReorders(cluster leaders.Cluster, moves []znode.PartitionReassignment, via changeRoute) {
	changes := replicaOrderChanges(cluster.View, moves)
	partitions := partitionsOfMoves(moves)
	d.plan.Leaders = &command.LeaderPlan{What: d.plan.What, Changes: changes}
	d.plan.Outcome = text.Plural(len(changes), "reordered partition") + ". No data will be copied."
	d.plan.reassignment.partitions = partitions

	// The batches need a fresh view of the partitions, and any work that is still to do. A reorder has no goal
	// beyond its changes, so there is never any.
	findRemaining := func(later *draft) (*model.View, *command.LeaderPlan) {
		return later.surveyPartitions(partitions).View, &command.LeaderPlan{}
	}
	d.planBatches(cluster, changes, via, findRemaining)
}

// replicaOrderChanges returns a change for each reorder that differs from the current order, sorted by partition.
func replicaOrderChanges(v *model.View, reorders []znode.PartitionReassignment) []command.LeaderChange {
	var changes []command.LeaderChange
	for _, move := range reorders {
		tp := move.TopicPartition
		current := v.Assignment(tp).Replicas
		if slices.Equal(current, move.Replicas) {
			continue
		}

		leader := v.Partition(tp).Leader()
		changes = append(changes, command.LeaderChange{
			TopicPartition: tp,
			From:           current,
			To:             move.Replicas,
			OldLeader:      leader,
			Leader:         leader, // a reorder elects nobody
		})
	}

	slices.SortFunc(changes, func(a, b command.LeaderChange) int { return a.Compare(b.TopicPartition) })
	return changes
}
