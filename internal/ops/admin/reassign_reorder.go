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

// planAsReorder plans a reassignment in batches if it changes only the order of replicas. It reports
// whether it has dealt with the reassignment, by either planning or refusing it.
func (d *draft) planAsReorder(moves []znode.PartitionReassignment, via string) (handled bool) {
	partitions := partitionsOfMoves(moves)
	cluster := d.survey(topicsOf(partitions), nil) // reads all the partitions of these topics

	// An unsafe reorder is refused even as part of a reassignment that also moves replicas.
	if !d.checkReordersCopyNothing(cluster, moves) {
		return true
	}

	changes := movesAsReorders(cluster, moves)
	if len(changes) == 0 {
		return false
	}

	d.plan.Leaders = &command.LeaderPlan{What: d.plan.What, Changes: changes}
	d.plan.Outcome = text.Plural(len(changes), "reordered partition") + ". No data will be copied."
	d.plan.reassignment.partitions = partitions

	// A reorder has no goal beyond its changes, so a later look at the cluster finds no further work.
	findRemaining := func(later *draft) (*model.View, *command.LeaderPlan) {
		return later.surveyPartitions(partitions).View, &command.LeaderPlan{}
	}
	d.planBatches(cluster, changes, via, findRemaining)
	return true
}

// checkReordersCopyNothing refuses the plan and reports false if one of the moves is a reorder that could move
// data. That happens if the controller's in-memory replica list differs from the topic's znode, because the
// controller compares the new replicas with its own list.
func (d *draft) checkReordersCopyNothing(cluster leaders.Cluster, moves []znode.PartitionReassignment) bool {
	for _, move := range moves {
		tp := move.TopicPartition
		signOfMismatch := cluster.Edited(tp)
		if signOfMismatch != "" && leaders.SameReplicas(cluster.View.Assignment(tp).Replicas, move.Replicas) {
			d.refuse("a reorder copies no data", "a reorder of %s could move its data: %s. See: kstate why %s",
				tp, signOfMismatch, finding.WhyArguments(model.PartitionAsSubject(tp)))
			return false
		}
	}
	return true
}

// movesAsReorders returns the changes of replica order that the moves make, sorted by partition. It returns
// nil if any move is more than a reorder, or if its partition can't be reordered at the moment.
func movesAsReorders(cluster leaders.Cluster, moves []znode.PartitionReassignment) []command.LeaderChange {
	var changes []command.LeaderChange
	for _, move := range moves {
		tp := move.TopicPartition
		current := cluster.View.Assignment(tp).Replicas
		if !leaders.SameReplicas(current, move.Replicas) || cluster.Unorderable(tp) != "" {
			return nil
		}
		if slices.Equal(current, move.Replicas) {
			continue
		}

		leader := cluster.View.Partition(tp).Leader()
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
