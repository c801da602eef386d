package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// In an unclean election, Kafka elects the first live replica, whatever its log contains. The best replica is
// the one with the longest log, or with the newest records if the logs have diverged. If the brokers have
// reported their log end offsets, the plans in this file use a reassignment to put that replica first.

// A replicaReordering makes the best replica of an offline partition the first in its assignment.
type replicaReordering struct {
	partition    model.TopicPartition
	newOrder     []int32
	best         int32  // the broker with the best replica
	advantage    string // what that broker has, such as "the most records"
	kafkasChoice int32  // the broker that Kafka would elect without the reordering
}

// neededReordering returns a reordering for tp if an unclean election is known to pass over its best replica.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (ab *actionBuilder) neededReordering(tp model.TopicPartition) (r replicaReordering, needed bool) {
	if !ab.answers().Asked() || ab.view.PartitionState(tp) != model.OfflinePartition {
		return replicaReordering{}, false
	}

	// Find the replica that Kafka would elect with the current order, and compare its log with the others.
	election := ab.successfulElection(tp, model.OfflineUncleanStrategy)
	if election == nil || !election.Unclean {
		return replicaReordering{}, false
	}
	longestLog, passesOverBest := ab.znodes.BetterLeader(tp, election.Leader)
	if !passesOverBest {
		return replicaReordering{}, false
	}

	best := longestLog.Best()
	advantage := "the most records"
	if longestLog.Diverged != nil {
		advantage = fmt.Sprintf("the newest records (broker %d's log is longer but has diverged)", longestLog.Broker)
	}
	others := model.Without(ab.view.Assignment(tp).Replicas, []int32{best})
	return replicaReordering{
		partition:    tp,
		newOrder:     append([]int32{best}, others...),
		best:         best,
		advantage:    advantage,
		kafkasChoice: election.Leader,
	}, true
}

// feasibleReordering returns the reordering that tp needs, if a reassignment can carry it out.
func (ab *actionBuilder) feasibleReordering(tp model.TopicPartition) (r replicaReordering, found bool) {
	r, needed := ab.neededReordering(tp)
	if !needed || ab.mustAvoidKafka24Features() {
		return replicaReordering{}, false
	}

	// A running reassignment must be cancelled first. That deletes the replicas that it is adding, together
	// with their logs.
	deletedReplicas := ab.view.Assignment(tp).Adding
	if slices.Contains(deletedReplicas, r.best) {
		return replicaReordering{}, false
	}
	r.newOrder = model.Without(r.newOrder, deletedReplicas)
	return r, true
}

// electBestReplicas returns a plan that runs unclean elections for the given offline partitions, and reorders their
// replicas first where that helps. If no other partitions will be offline, a command may select a whole topic or
// the whole cluster.
func (ab *actionBuilder) electBestReplicas(partitions []model.TopicPartition, noOthersOffline bool) Plan {
	var reorderings []replicaReordering
	var keepingOrder []model.TopicPartition
	for _, tp := range partitions {
		if r, found := ab.feasibleReordering(tp); found {
			reorderings = append(reorderings, r)
		} else {
			keepingOrder = append(keepingOrder, tp)
		}
	}

	plan := ab.electAfterReorderings(reorderings)
	if len(keepingOrder) == 0 {
		return plan
	}
	return sequence(plan, ab.electUnclean(keepingOrder, noOthersOffline))
}

// electAfterReorderings is like electAfterReordering for several partitions. If there are many, the plan shows
// them as one step, and simulates them as one batch.
func (ab *actionBuilder) electAfterReorderings(reorderings []replicaReordering) Plan {
	var steps []Plan
	var partitions []model.TopicPartition
	newOrders := map[string][]int32{} // by partition name
	for _, r := range reorderings {
		steps = append(steps, ab.electAfterReordering(r))
		partitions = append(partitions, r.partition)
		newOrders[r.partition.String()] = r.newOrder
	}

	plan := series(steps,
		"run an unclean election that picks the replica with the most records for %s", NamePartitions(partitions))
	return plan.withBatchedChanges(reassignRequests(newOrders), simulatedUncleanElection(partitions...))
}

// electAfterReordering returns a plan that carries out a feasible reordering and then requests an unclean election.
func (ab *actionBuilder) electAfterReordering(r replicaReordering) Plan {
	tp := r.partition
	plan := ab.recordLossWarning(ab.partitionsAtRisk([]model.TopicPartition{tp}))

	if ab.view.Assignment(tp).IsBeingReassigned() {
		cancel := ab.cancelReassignment(tp)
		cancel.ranksLower = false // here it only clears the way for the reordering
		plan = sequence(plan, cancel)
	}

	shellCommand, dashboardCommands := ab.commandsToElectReplica(tp, r.best)
	elect := planOf(action{
		kind: JoinRemedyKinds(ReorderReplicas, ElectUnclean),
		verb: finding.ActionRun,
		description: fmt.Sprintf("make broker %d the leader of %s with an unclean election, because it has %s",
			r.best, tp, r.advantage),
		command:           shellCommand,
		dashboardCommands: dashboardCommands,
		changes:           []finding.Change{reassignRequest(tp, r.newOrder), simulatedUncleanElection(tp)},
	})
	return sequence(plan, elect)
}
