package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// In an unclean election, Kafka elects the first live replica, whatever its log contains. So if the
// brokers have reported their log ends, the plans in this file first move the best replica to the front
// of the assignment. From Kafka 2.4 on, a reassignment does that (electLongestLog). Before that, it takes
// a znode edit (putBestFirst).

// bestOrder returns a replica order that makes an unclean election choose tp's best replica. The
// best replica has the longest log, or the newest log if the replicas have diverged.
//
// The second result describes the best replica's advantage, such as "the most records". The order
// is nil if no improvement is known.
// Kafka: PartitionLeaderElectionAlgorithms.offlinePartitionLeaderElection.
func (ab *actionBuilder) bestOrder(tp model.TopicPartition) (order []int32, advantage string) {
	if !ab.answers().Asked() || ab.view.PartitionState(tp) != model.OfflinePartition {
		return nil, ""
	}

	// Find the replica that Kafka would elect with the current order.
	election := ab.elected(tp, model.OfflineUncleanStrategy)
	if election == nil || !election.Unclean {
		return nil, ""
	}

	longest, found := ab.znodes.BetterLeader(tp, election.Leader)
	if !found {
		return nil, ""
	}
	best := longest.Best()

	advantage = "the most records"
	if longest.Diverged != nil {
		advantage = fmt.Sprintf("the newest records (broker %d's log is longer but has diverged)", longest.Broker)
	}
	others := model.Without(ab.view.Assignment(tp).Replicas, []int32{best})
	return append([]int32{best}, others...), advantage
}

// electBest is like electUnclean, but first uses electLongestLog for the partitions where Kafka
// would otherwise elect a worse replica.
func (ab *actionBuilder) electBest(list []model.TopicPartition, noOthersOffline bool) Plan {
	var steps []Plan
	var reordered, rest []model.TopicPartition
	orders := map[string][]int32{} // by partition name
	for _, tp := range list {
		step, order := ab.electLongestLog(tp)
		if order == nil {
			rest = append(rest, tp)
			continue
		}
		steps = append(steps, step)
		reordered = append(reordered, tp)
		orders[tp.String()] = order
	}

	plan := series(steps, "run an unclean election that picks the replica with the most records for %s",
		NamePartitions(reordered))
	plan = plan.withBatchedChanges(reassignRequests(orders), uncleanRequest(reordered...))
	if rest == nil {
		return plan
	}
	return sequence(plan, ab.electUnclean(rest, noOthersOffline))
}

// electLongestLog returns a plan that reorders tp's replicas according to bestOrder and then
// requests an unclean election. It first cancels a running reassignment, which fixes the order. It also
// returns the new order, which is nil if reordering is unnecessary or impossible.
func (ab *actionBuilder) electLongestLog(tp model.TopicPartition) (plan Plan, order []int32) {
	order, advantage := ab.bestOrder(tp)
	if order == nil || ab.mayPredate24() {
		return Plan{}, nil
	}

	// Cancelling deletes the logs of the replicas that the reassignment is adding.
	best := order[0]
	assignment := ab.view.Assignment(tp)
	if slices.Contains(assignment.Adding, best) {
		return Plan{}, nil
	}
	order = model.Without(order, assignment.Adding)

	plan = ab.markRecordsAtRisk([]model.TopicPartition{tp})
	if assignment.IsBeingReassigned() {
		plan.actions = ab.cancelReassignment(tp).actions
	}

	elect := ab.electUncleanByName(tp, best)
	elect.kind = InOrder(ReorderReplicas, ElectUnclean)
	elect.words = fmt.Sprintf("make broker %d the leader of %s with an unclean election, because it has %s",
		best, tp, advantage)
	elect.changes = []finding.Change{reassignRequest(tp, order), uncleanRequest(tp)}
	plan.actions = append(plan.actions, elect)
	return plan, order
}

// electUncleanByName returns the commands that elect the given replica of tp, although it is out of sync.
func (ab *actionBuilder) electUncleanByName(tp model.TopicPartition, leader int32) action {
	moveLeader := command.MoveLeaders{
		Goal:    command.NamedLeader,
		Scope:   model.Scope{Subject: model.PartitionAsSubject(tp)},
		Leader:  leader,
		Unclean: true,
	}
	electCommand := ab.viaBrokers(
		kstate("elect run --strategy unclean", option("--leader", fmt.Sprint(leader)), partitionOptions(tp)))
	return action{verb: finding.ActionRun, command: electCommand, dashboardCommands: []command.Command{moveLeader}}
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
		orders := map[int32][]int32{} // by partition
		example := ""
		for n := range ab.view.Topic(topic).Partitions() {
			tp := model.TP(topic, n)
			order, advantage := ab.bestOrder(tp)
			if order != nil && !ab.isMoving(tp) {
				orders[n] = order
				example = cmp.Or(example, fmt.Sprintf("in partition %d, broker %d has %s", n, order[0], advantage))
			}
		}
		if len(orders) == 0 {
			continue
		}

		words := fmt.Sprintf("reorder the replicas for %s in %s, or Kafka will elect a shorter log (%s)",
			text.Plural(len(orders), "partition"), topic, example)
		reorder := func(n int32, a *model.ReplicaAssignment) {
			if orders[n] != nil {
				a.Replicas = orders[n]
			}
		}
		edits = append(edits, ab.rewrite(words, topic, reorder))
	}

	if edits == nil {
		return Plan{}
	}
	return sequence(
		series(edits, "reorder the replicas for %d topics, or Kafka will elect shorter logs", len(edits)),
		moveController().withTextAppended(" so that it reads the new order"))
}

// shorterLogCaveat returns a caveat that an unclean election won't choose the best replica for some
// of the given partitions. This happens when a partition is being reassigned, which prevents
// reordering its replicas. The result is "" if no partition is affected.
func (ab *actionBuilder) shorterLogCaveat(list []model.TopicPartition) string {
	var affected []model.TopicPartition
	for _, tp := range list {
		if !ab.isMoving(tp) {
			continue
		}
		if order, _ := ab.bestOrder(tp); order != nil {
			affected = append(affected, tp)
		}
	}

	if len(affected) == 0 {
		return ""
	}
	return "this will elect a shorter log for " + NamePartitions(affected) +
		" because a reassignment controls the replica order. " +
		"To keep more records, make sure the brokers with the shorter logs are down during the election " +
		"(see kstate elect preview --strategy unclean --ask-brokers)"
}
