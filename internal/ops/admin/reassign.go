package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file plans reassignments that are requested by creating /admin/reassign_partitions. The plan is built
// in a draft, whose check methods refuse the plan if a precondition fails.
//
// A move is the reassignment of one partition. A reorder is a move that keeps the same brokers and only
// changes their order, so it copies no data. A list of nothing but reorders normally runs in batches,
// like elections (see reassign_reorder.go).

// Reassign plans the reassignment of partitions to the replicas given in moves. It writes the request
// to ZooKeeper, whereas AskReassignment sends it to the controller.
// Kafka: ReassignPartitionsCommand.executeAssignment.
func (p *Planner) Reassign(moves []znode.PartitionReassignment) (*Plan, error) {
	topics := topicsOf(partitionsOfMoves(moves))
	d := p.newDraft(reassignmentTitle(moves, topics), reassignmentConfirmWord(topics))
	d.plan.Topics = topics

	topicZnodes := d.checkReassignment(moves, topics)
	if d.refused() || d.plan.Nothing != "" {
		return d.finish()
	}
	if handled := d.planAsReorder(moves, viaZooKeeper); handled {
		return d.finish()
	}
	if d.couldAddMovesByRequest() {
		// This refuses the plan, and tells the caller to try AskReassignment instead.
		d.requireRequest(viaZooKeeper, "adding to the running reassignments")
		return d.finish()
	}
	if d.checkNoPendingRequest(znode.ReassignPartitionsPath, "reassignment") {
		d.planReassignmentZnode(moves, topicZnodes)
	}
	return d.finish()
}

// reassignVia plans moves with Reassign if via is viaZooKeeper, and otherwise with AskReassignment.
func (p *Planner) reassignVia(moves []znode.PartitionReassignment, via string) (*Plan, error) {
	if via == viaZooKeeper {
		return p.Reassign(moves)
	}
	const cancel = false
	return p.AskReassignment(Targets(moves, cancel), via)
}

func reassignmentTitle(moves []znode.PartitionReassignment, topics []string) string {
	switch {
	case len(moves) == 1:
		return fmt.Sprintf("reassign %s to %s", moves[0].TopicPartition, model.JoinIDs(moves[0].Replicas))
	case len(topics) == 1:
		return fmt.Sprintf("reassign %s of topic %s", text.Plural(len(moves), "partition"), topics[0])
	}
	return fmt.Sprintf("reassign %s of %s", text.Plural(len(moves), "partition"), text.Plural(len(topics), "topic"))
}

// reassignmentConfirmWord returns what the operator types to confirm a reassignment: the topic's name if
// there is only one, and otherwise "", which stands for the cluster's ID.
func reassignmentConfirmWord(topics []string) string {
	if len(topics) == 1 {
		return topics[0]
	}
	return ""
}

// checkReassignment checks each move, adds it to the expected results, and returns the topics' znodes.
// If all the moves are already running or complete, it says so in Plan.Nothing.
func (d *draft) checkReassignment(moves []znode.PartitionReassignment, topics []string) (topicZnodes []model.Znode) {
	if len(moves) == 0 {
		d.refuse("there is something to reassign", "the list of partitions is empty")
		return nil
	}

	assignments := map[string]znode.TopicAssignment{}
	for _, topic := range topics {
		z, assignment, ok := d.readExistingTopic(topic)
		if !ok || !d.checkNotBeingDeleted(topic) {
			return nil
		}
		topicZnodes = append(topicZnodes, z)
		assignments[topic] = assignment
	}

	requested := d.requestedMoves()
	if running := alreadyRunning(moves, assignments, requested); running != nil {
		d.followRunningMoves(running)
		return nil
	}

	unchanged := d.planMoves(moves, assignments, requested)
	if unchanged == len(moves) {
		d.plan.Nothing = "every partition already has this assignment"
	}
	return topicZnodes
}

// planMoves checks each move and adds the valid ones to the expected results. It returns the number
// of moves that change nothing. The requested argument is the content of /admin/reassign_partitions.
func (d *draft) planMoves(
	moves []znode.PartitionReassignment, assignments map[string]znode.TopicAssignment,
	requested map[model.TopicPartition][]int32,
) (unchanged int) {
	// Since Kafka 2.4, a reorder completes even if a replica is down. An older controller waits for it.
	reorderNeedsAllUp := !d.releases().Has(model.IBP_2_4_IV0)

	var mustBeLive [][]int32
	seen := map[model.TopicPartition]bool{}
	for _, move := range moves {
		assignment := assignments[move.Topic]
		current, _ := assignment.Assignment(move.Partition)
		if d.checkListedOnce(move.TopicPartition, seen) && d.checkCanMove(move, &assignment) {
			isPending := requested[move.TopicPartition] != nil
			if slices.Equal(current.Replicas, move.Replicas) && !isPending {
				unchanged++
			}
			d.expectMove(move.TopicPartition, current, move.Replicas)
		}

		isReorder := leaders.SameReplicas(current.Replicas, move.Replicas)
		if !isReorder || reorderNeedsAllUp {
			mustBeLive = append(mustBeLive, move.Replicas)
		}
	}

	if len(mustBeLive) > 0 {
		d.checkBrokersAreUp(mustBeLive, d.brokers())
	}
	return unchanged
}

// checkListedOnce adds tp to seen. If it was already there, it refuses the plan and reports false.
func (d *draft) checkListedOnce(tp model.TopicPartition, seen map[model.TopicPartition]bool) bool {
	if seen[tp] {
		d.refuse("each partition is listed once", "%s is listed twice", tp)
		return false
	}
	seen[tp] = true
	return true
}

// checkCanMove reports whether a move can be requested through ZooKeeper, and refuses the plan if not.
func (d *draft) checkCanMove(move znode.PartitionReassignment, assignment *znode.TopicAssignment) bool {
	tp := move.TopicPartition
	current, exists := assignment.Assignment(tp.Partition)
	switch {
	case !exists:
		d.refuse("the partitions exist", "there is no partition %s", tp)
	case len(move.Replicas) == 0:
		d.refuse("the new replicas are valid", "no new replicas were specified for %s", tp)
	case model.Repeats(move.Replicas):
		d.refuse("the new replicas are valid", "the new replicas for %s contain the same broker twice: %s",
			tp, model.JoinIDs(move.Replicas))
	case current.IsBeingReassigned():
		d.requireRequest(viaZooKeeper, "replacing the running reassignment of "+tp.String())
	default:
		return true
	}
	return false
}

// couldAddMovesByRequest reports whether /admin/reassign_partitions is taken by running reassignments, and the
// controller would accept more through AlterPartitionReassignments. If the controller hasn't started any of the
// reassignments in the znode, a request would not help either.
func (d *draft) couldAddMovesByRequest() bool {
	requested := slices.Collect(maps.Keys(d.requestedMoves()))
	if len(requested) == 0 || !d.controllerReleases().Has(model.IBP_2_4_IV0) {
		return false
	}

	running, _ := d.runningMoves()
	isRunning := setOf(running)
	return slices.ContainsFunc(requested, func(tp model.TopicPartition) bool { return isRunning[tp] })
}

// planReassignmentZnode plans to create /admin/reassign_partitions, provided that the topics' znodes don't
// change first. It also checks and describes what the moves will do.
func (d *draft) planReassignmentZnode(moves []znode.PartitionReassignment, topicZnodes []model.Znode) {
	d.createParents(znode.ReassignPartitionsPath)
	d.create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(moves))
	for _, z := range topicZnodes {
		d.requireUnchanged(z)
	}

	// The cluster's release may be known only as a range, which can span Kafka 2.4.
	releases := d.releases()
	surelyBefore24 := releases.Lacks(model.IBP_2_4_IV0)
	maybeBefore24 := !releases.Has(model.IBP_2_4_IV0)

	adviceIfTooLarge := "split the change, for example with --topic"
	if !surelyBefore24 {
		adviceIfTooLarge = "pass --bootstrap-server so that kstate asks the controller instead, " +
			"or split the change, for example with --topic"
	}
	d.checkTransactionSize(adviceIfTooLarge)
	d.checkSpace()

	d.plan.Outcome = d.moves.tally.String()
	d.warnOfShrinking()
	d.warnOfOtherMoves(moves)
	if len(d.plan.reassignment.copies) > 0 && maybeBefore24 {
		d.warn("Kafka before 2.4 cannot cancel a reassignment, and yours is %s", releases)
	}
	d.plan.followMoves("the request and each partition until the controller has removed the old replicas", moves)
}

// followMoves makes kstate watch the moves until they have finished. The description tells the operator
// what is watched, as in "each partition until it has been reassigned".
func (p *Plan) followMoves(description string, moves []znode.PartitionReassignment) {
	p.reassignment.partitions = partitionsOfMoves(moves)
	p.Follow = description
	p.Watch = []string{znode.ReassignPartitionsPath}
	for _, topic := range topicsOf(p.reassignment.partitions) {
		p.Watch = append(p.Watch, znode.TopicPath(topic))
	}
	p.newFollower = func() Follower {
		return &reassignmentFollower{
			targets:        moves,
			expected:       p.effects.partitions,
			isCancellation: p.reassignment.onlyCancels,
		}
	}
}
