package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// In an unclean election, Kafka elects the first live replica, whatever its log contains. The best replica is
// the one with the longest log, or with the newest records if the logs have diverged. If the brokers have
// reported their log end offsets, the plans in this file move that replica to the front of the assignment before
// the election. From Kafka 2.4 on, a reassignment does that (reorderAndElect). Before that, it takes a znode
// edit (putBestFirst).

// A betterReplica is the best replica of an offline partition for which Kafka would elect another one.
type betterReplica struct {
	broker    int32
	insteadOf int32   // the broker that Kafka would elect
	newOrder  []int32 // the partition's replicas, with broker moved to the front
	advantage string  // what the broker has, such as "the most records"
}

// findBetterReplica returns tp's best replica if an unclean election is known to choose a worse one.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (ab *actionBuilder) findBetterReplica(tp model.TopicPartition) (better betterReplica, found bool) {
	brokersWereQueried := ab.answers().Asked()
	if !brokersWereQueried || ab.view.PartitionState(tp) != model.OfflinePartition {
		return betterReplica{}, false
	}

	// Find the replica that Kafka would elect with the current order, and compare its log with the others.
	election := ab.electionOutcome(tp, model.OfflineUncleanStrategy)
	if election == nil || !election.Unclean {
		return betterReplica{}, false
	}
	logs, found := ab.znodes.BetterLeader(tp, election.Leader)
	if !found {
		return betterReplica{}, false
	}

	best := logs.Best() // logs.Broker, which has the longest log, unless that log has diverged
	advantage := "the most records"
	if logs.Diverged != nil {
		advantage = fmt.Sprintf("the newest records (broker %d's log is longer but has diverged)", logs.Broker)
	}
	others := model.Without(ab.view.Assignment(tp).Replicas, []int32{best})
	return betterReplica{
		broker:    best,
		insteadOf: election.Leader,
		newOrder:  append([]int32{best}, others...),
		advantage: advantage,
	}, true
}

// electBestReplicas returns a plan that runs unclean elections for the given offline partitions. It first reorders the
// replicas of those for which Kafka would not elect the best one. For noOthersOffline, see electUnclean.
func (ab *actionBuilder) electBestReplicas(partitions []model.TopicPartition, noOthersOffline bool) Plan {
	var steps []Plan
	var reordered, unchanged []model.TopicPartition
	newOrders := map[string][]int32{} // by partition name
	for _, tp := range partitions {
		step, newOrder := ab.reorderAndElect(tp)
		if newOrder == nil {
			unchanged = append(unchanged, tp)
			continue
		}
		steps = append(steps, step)
		reordered = append(reordered, tp)
		newOrders[tp.String()] = newOrder
	}

	// Many steps are shown as one, and simulated as one batch.
	elections := series(steps,
		"run an unclean election that picks the replica with the most records for %s", NamePartitions(reordered)).
		withBatchedChanges(reassignRequests(newOrders), uncleanRequest(reordered...))
	if len(unchanged) == 0 {
		return elections
	}
	return sequence(elections, ab.electUnclean(unchanged, noOthersOffline))
}

// reorderAndElect returns a plan that moves tp's best replica to the front and then requests an unclean
// election. It also returns the new replica order, which is nil if reordering is unnecessary or impossible.
func (ab *actionBuilder) reorderAndElect(tp model.TopicPartition) (plan Plan, newOrder []int32) {
	better, found := ab.findBetterReplica(tp)
	if !found || ab.mayPredate24() {
		return Plan{}, nil
	}

	// A running reassignment dictates the order, so it must be cancelled first. That deletes the replicas
	// that it is adding, together with their logs.
	assignment := ab.view.Assignment(tp)
	if slices.Contains(assignment.Adding, better.broker) {
		return Plan{}, nil
	}
	var cancel Plan
	if assignment.IsBeingReassigned() {
		// Take only the actions, because the whole plan would lower this remedy's rank.
		cancel = Plan{actions: ab.cancelReassignment(tp).actions}
	}
	newOrder = model.Without(better.newOrder, assignment.Adding)

	elect := planOf(action{
		kind: JoinRemedyKinds(ReorderReplicas, ElectUnclean),
		verb: finding.ActionRun,
		description: fmt.Sprintf("make broker %d the leader of %s with an unclean election, because it has %s",
			better.broker, tp, better.advantage),
		command:           ab.uncleanLeaderCommand(tp, better.broker),
		dashboardCommands: dashboardUncleanLeader(tp, better.broker),
		changes:           []finding.Change{reassignRequest(tp, newOrder), uncleanRequest(tp)},
	})
	return sequence(ab.markRecordsAtRisk([]model.TopicPartition{tp}), cancel, elect), newOrder
}

// putBestFirst returns a plan that moves each offline partition's best replica to the front of its
// assignment. The plan edits the topic znodes directly, because a reassignment can't reorder offline
// partitions before Kafka 2.4. It then moves the controller so that the new order takes effect.
//
// The plan must run before the one from allowUncleanOnce. On Kafka 2.1 and later, enabling unclean
// election immediately elects leaders for all of a topic's offline partitions.
func (ab *actionBuilder) putBestFirst(topics []string) Plan {
	var edits []Plan
	for _, topic := range topics {
		byPartition := ab.betterReplicasOf(topic)
		if len(byPartition) == 0 {
			continue
		}

		first := sortedKeys(byPartition)[0]
		example := byPartition[first]
		description := fmt.Sprintf(
			"reorder the replicas for %s in %s, or Kafka will elect a shorter log (in partition %d, broker %d has %s)",
			text.Plural(len(byPartition), "partition"), topic, first, example.broker, example.advantage)
		reorder := func(partition int32, assignment *model.ReplicaAssignment) {
			if better, found := byPartition[partition]; found {
				assignment.Replicas = better.newOrder
			}
		}
		edits = append(edits, ab.rewriteAssignment(description, topic, reorder))
	}

	if len(edits) == 0 {
		return Plan{}
	}
	return sequence(
		series(edits, "reorder the replicas for %d topics, or Kafka will elect shorter logs", len(edits)),
		moveController().withTextAppended(" so that it reads the new order"))
}

// betterReplicasOf returns the results of findBetterReplica for a topic, by partition number. It omits the
// partitions that are being reassigned, because their replicas can't be reordered.
func (ab *actionBuilder) betterReplicasOf(topic string) map[int32]betterReplica {
	byPartition := map[int32]betterReplica{}
	for partition := range ab.view.Topic(topic).Partitions() {
		tp := model.TP(topic, partition)
		if better, found := ab.findBetterReplica(tp); found && !ab.isOrWillBeReassigned(tp) {
			byPartition[partition] = better
		}
	}
	return byPartition
}

// shorterLogCaveat returns a caveat that names the partitions whose best replica won't be elected, because
// they are being reassigned and can't be reordered. It returns "" if there are none.
func (ab *actionBuilder) shorterLogCaveat(partitions []model.TopicPartition) string {
	var affected []model.TopicPartition
	for _, tp := range partitions {
		if !ab.isOrWillBeReassigned(tp) {
			continue
		}
		if _, found := ab.findBetterReplica(tp); found {
			affected = append(affected, tp)
		}
	}

	if len(affected) == 0 {
		return ""
	}
	return fmt.Sprintf("this will elect a shorter log for %s because a reassignment controls the replica order. "+
		"To keep more records, make sure the brokers with the shorter logs are down during the election "+
		"(see kstate elect preview --strategy unclean --ask-brokers)", NamePartitions(affected))
}
