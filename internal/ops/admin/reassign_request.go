package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// Since Kafka 2.4, the controller accepts reassignments as a request. Unlike the znode, the request can
// also replace or cancel a running reassignment. Each of its entries is called a target.

// AskReassignment plans an AlterPartitionReassignments request, which starts or cancels
// reassignments.
func (p *Planner) AskReassignment(list []model.ReassignmentTarget, via string) (*Plan, error) {
	var partitions []model.TopicPartition
	cancellations := 0
	for _, target := range list {
		partitions = append(partitions, target.TopicPartition)
		if target.Cancel {
			cancellations++
		}
	}
	topics := topicsOf(partitions)

	title, confirmWord := requestTitle(len(list), cancellations, topics)
	d := p.newDraft(title, confirmWord)
	d.plan.reassignment.onlyCancels = cancellations == len(list)
	if cancellations > 0 && !d.checkRequestSupported(via, "to cancel a reassignment", adviceAbandonMoves) {
		return d.finish()
	}

	moves, assignments := d.planTargetsByTopic(list, topics)
	if d.refused() {
		return d.finish()
	}
	if cancellations > 0 && !d.requireRequest(via, "cancelling a reassignment") {
		return d.finish()
	}

	if cancellations == 0 {
		// A request that is only in ZooKeeper doesn't count as running, because this one may be
		// meant to get around a controller that ignores it.
		if running := alreadyRunning(moves, assignments, nil); running != nil {
			// Nothing will be sent, so discard the effects that planTargetsByTopic has added.
			d.plan.Expect = nil
			d.plan.reassignment.copies = nil
			d.awaitMoves(running)
			return d.finish()
		}
		if handled := d.planAsReorder(moves, via); handled {
			return d.finish()
		}
		if !d.checkRequestSupported(via, "to reassign partitions", adviceUseZooKeeper) {
			return d.finish()
		}
	}

	if len(d.moves.replaced) > 0 {
		d.warn("this will replace the running reassignment of %s", text.FirstOf(d.moves.replaced, maxListed, ", "))
	}
	if !d.plan.reassignment.onlyCancels {
		d.checkSpace()
		d.warnOfShrinking()
		d.warnOfOtherMoves(moves)
	}

	var lines []string
	for _, move := range moves {
		assignment := assignments[move.Topic]
		current, _ := assignment.Assignment(move.Partition)
		lines = append(lines, reassignmentLine(move.TopicPartition, current.Replicas, move.Replicas))
	}
	d.addRequest("AlterPartitionReassignments: "+title, via, lines, &model.AlterPartitionReassignments{Partitions: list})
	d.plan.Topics = topics
	d.plan.Outcome = d.moves.tally.String()
	d.plan.followMoves(followUntilMoved, moves)
	return d.finish()
}

// requestTitle returns the title of a reassignment request, and the word that the operator types to
// confirm it. The word is empty unless the request is about a single topic.
func requestTitle(partitions, cancellations int, topics []string) (title, confirmWord string) {
	title = "reassign " + text.Plural(partitions, "partition")
	if cancellations > 0 {
		title = "cancel the reassignment of " + text.Plural(partitions, "partition")
	}
	if len(topics) == 1 {
		return title + " of topic " + topics[0], topics[0]
	}
	return title, ""
}

// planTargetsByTopic checks and plans the entries of a request, topic by topic. It returns the replicas
// that each partition will end up with, and the topics' current assignments.
func (d *draft) planTargetsByTopic(
	list []model.ReassignmentTarget, topics []string,
) (moves []znode.PartitionReassignment, assignments map[string]znode.TopicAssignment) {
	assignments = map[string]znode.TopicAssignment{}
	seen := map[model.TopicPartition]bool{}
	for _, topic := range topics {
		_, assignment, ok := d.readExistingTopic(topic)
		if !ok || !d.checkNotBeingDeleted(topic) {
			break
		}
		assignments[topic] = assignment

		for i := range list {
			target := &list[i]
			if target.Topic != topic || !d.checkListedOnce(target.TopicPartition, seen) {
				continue
			}
			if replicas, ok := d.planTarget(target, &assignment); ok {
				moves = append(moves,
					znode.PartitionReassignment{TopicPartition: target.TopicPartition, Replicas: replicas})
			}
		}
	}

	// Each partition has added the same check of its brokers.
	d.plan.Checks = slices.Compact(d.plan.Checks)
	return moves, assignments
}

// planTarget checks and plans one entry, and returns the replicas that its partition will have. If
// the entry is invalid, it refuses the plan and reports false.
func (d *draft) planTarget(
	target *model.ReassignmentTarget, assignment *znode.TopicAssignment,
) (replicas []int32, ok bool) {
	tp := target.TopicPartition
	current, exists := assignment.Assignment(tp.Partition)
	if !exists {
		d.refuse("the partitions exist", "there is no partition %s", tp)
		return nil, false
	}

	if target.Cancel {
		if !d.checkCancellable(tp, assignment) {
			return nil, false
		}
		d.plan.expectFor(tp, "back to %s", model.JoinIDs(current.Origin()))
		d.moves.tally.add(current, current.Origin())
		return current.Origin(), true
	}

	replicas = target.Target
	if len(replicas) == 0 || model.Repeats(replicas) {
		d.refuse("the new replicas are valid", "the new replicas of %s are missing, or contain the same broker twice: %s",
			tp, model.IDsOrNone(replicas))
		return nil, false
	}
	if current.IsBeingReassigned() && !slices.Equal(current.Target(), replicas) {
		d.moves.replaced = append(d.moves.replaced, fmt.Sprintf("%s (to %s)", tp, model.JoinIDs(current.Target())))
	}
	d.expectMove(tp, current, replicas)

	// A reorder may include brokers that are down. It copies nothing, and during an outage it
	// decides which replica an unclean election picks.
	isReorder := !current.IsBeingReassigned() && leaders.SameReplicas(replicas, current.Replicas)
	if !isReorder {
		d.checkLive([][]int32{replicas}, d.brokers())
	}
	return replicas, true
}

// checkCancellable reports whether a partition has a reassignment that can be cancelled, and refuses
// the plan if not.
func (d *draft) checkCancellable(tp model.TopicPartition, assignment *znode.TopicAssignment) bool {
	if d.isMovingBefore24(tp, assignment) {
		d.refuse("the reassignment can be cancelled", "%s", state.NoCancelBefore24)
		return false
	}
	current, _ := assignment.Assignment(tp.Partition)
	if current.IsBeingReassigned() {
		return true
	}

	if d.requestedMoves()[tp] != nil {
		d.refuseQueued([]model.TopicPartition{tp})
	} else {
		d.refuse("a reassignment is running", "%s is not being reassigned: it stays on %s", tp, model.JoinIDs(current.Replicas))
	}
	return false
}

// isMovingBefore24 reports whether a controller older than Kafka 2.4 is reassigning a partition.
func (d *draft) isMovingBefore24(tp model.TopicPartition, assignment *znode.TopicAssignment) bool {
	if assignment.Version > 1 {
		return false // Kafka 2.4 or later has written the topic's znode
	}

	cluster := state.NewCluster(state.Config{Inferred: state.Inferred{Releases: d.releases()}})
	for _, z := range d.getAll(znode.TopicPath(tp.Topic), znode.TopicPartitionStatePath(tp), znode.ReassignPartitionsPath) {
		cluster.Apply(z)
	}
	return cluster.View().IsBeingReassigned(tp) && cluster.Predates24()
}

// Targets converts moves to the entries of a request that starts them or, if cancel is set, cancels them.
func Targets(moves []znode.PartitionReassignment, cancel bool) []model.ReassignmentTarget {
	targets := make([]model.ReassignmentTarget, len(moves))
	for i, move := range moves {
		targets[i] = model.ReassignmentTarget{TopicPartition: move.TopicPartition, Target: move.Replicas, Cancel: cancel}
	}
	return targets
}
