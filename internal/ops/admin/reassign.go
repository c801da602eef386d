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

// This file plans reassignments that start when kstate creates /admin/reassign_partitions. The plan is built in a
// draft, whose check methods refuse the plan if a precondition fails.
//
// A move is the reassignment of one partition. A reorder is a move that keeps the same brokers and only
// changes their order, so it copies no data. A list of nothing but reorders normally runs in batches,
// like elections (see reassign_reorder.go).

// Reassign plans the reassignment of partitions to the replicas given in moves. It writes a znode,
// whereas ReassignByRequest sends a request to the controller.
// Kafka: ReassignPartitionsCommand.executeAssignment.
func (p *Planner) Reassign(moves []znode.PartitionReassignment) (*Plan, error) {
	topics := topicsOf(partitionsOfMoves(moves))
	d := p.newDraft(reassignmentTitle(moves, topics), reassignmentConfirmWord(topics))
	d.plan.Topics = topics
	d.planMovesByZnode(moves, topics)
	return d.finish()
}

// reassignVia plans moves with Reassign if via is viaZooKeeper, and otherwise with ReassignByRequest.
func (p *Planner) reassignVia(moves []znode.PartitionReassignment, via changeRoute) (*Plan, error) {
	if via == viaZooKeeper {
		return p.Reassign(moves)
	}
	return p.ReassignByRequest(ReassignmentEntries(moves, false /* cancel */), via)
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

// planMovesByZnode fills in the plan for Reassign. That plan is refused, has nothing to do, waits for the same moves
// of an earlier command, or starts the moves.
func (d *draft) planMovesByZnode(moves []znode.PartitionReassignment, topics []string) {
	if len(moves) == 0 {
		d.refuse("there is something to reassign", "the list of partitions is empty")
		return
	}
	topicZnodes, assignments, ok := d.readTopicsToReassign(topics)
	if !ok {
		return
	}

	requested := d.requestedMoves()
	if running := alreadyRunning(moves, assignments, requested); running != nil {
		d.planWaitForMoves(running)
		return
	}

	allValid := d.addValidMoves(moves, assignments)
	d.checkTargetsAreUp(moves, assignments)
	if allValid && movesChangeNothing(moves, assignments, requested) {
		d.plan.Nothing = "every partition already has this assignment"
		return
	}
	if !d.refused() {
		d.planStartOfMoves(moves, topics, topicZnodes)
	}
}

// planStartOfMoves plans to start valid moves through ZooKeeper: in batches if they are all reorders, and otherwise
// in one znode. It refuses the plan if that znode is taken.
func (d *draft) planStartOfMoves(moves []znode.PartitionReassignment, topics []string, topicZnodes []model.Znode) {
	cluster := d.surveyWholeTopics(topics)
	if !d.checkReordersCopyNothing(cluster, moves) {
		return
	}
	if canRunAsReorders(cluster, moves) {
		d.planReorders(cluster, moves, viaZooKeeper)
		return
	}
	if d.couldAddMovesByRequest() {
		// This refuses the plan, and tells the caller to try ReassignByRequest instead.
		d.requireRequest(viaZooKeeper, "adding to the running reassignments")
		return
	}
	if d.checkNoPendingRequest(znode.ReassignPartitionsPath, "reassignment") {
		d.planReassignmentZnode(moves, topicZnodes)
	}
}

// assignmentsByTopic holds the decoded znodes of topics.
type assignmentsByTopic map[string]znode.TopicAssignment

// of returns a partition's current assignment, and reports whether the partition exists.
func (a assignmentsByTopic) of(tp model.TopicPartition) (model.ReplicaAssignment, bool) {
	topic := a[tp.Topic]
	return topic.Assignment(tp.Partition)
}

// readTopicsToReassign returns the topics' znodes, both raw and decoded. If a topic is missing, invalid or being
// deleted, it refuses the plan and reports false.
func (d *draft) readTopicsToReassign(topics []string) (znodes []model.Znode, assignments assignmentsByTopic, ok bool) {
	assignments = assignmentsByTopic{}
	for _, topic := range topics {
		z, assignment, exists := d.readExistingTopic(topic)
		if !exists || !d.checkNotBeingDeleted(topic) {
			return nil, nil, false
		}
		znodes = append(znodes, z)
		assignments[topic] = assignment
	}
	return znodes, assignments, true
}

// addValidMoves adds each valid move to the plan's effects and expected results. If any move is invalid, it refuses
// the plan and reports false.
func (d *draft) addValidMoves(moves []znode.PartitionReassignment, assignments assignmentsByTopic) (allValid bool) {
	allValid = true
	seen := map[model.TopicPartition]bool{}
	for _, move := range moves {
		tp := move.TopicPartition
		if !d.checkListedOnce(tp, seen) || !d.checkCanMove(move, assignments) {
			allValid = false
			continue
		}

		current, _ := assignments.of(tp)
		d.recordMove(tp, current, move.Replicas)
		d.expectMove(tp, current, move.Replicas)
	}
	return allValid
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

// checkCanMove reports whether a znode can start a move, and refuses the plan if not.
func (d *draft) checkCanMove(move znode.PartitionReassignment, assignments assignmentsByTopic) bool {
	tp := move.TopicPartition
	current, exists := assignments.of(tp)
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

// checkTargetsAreUp checks that the brokers which the moves would wait for are up.
func (d *draft) checkTargetsAreUp(moves []znode.PartitionReassignment, assignments assignmentsByTopic) {
	// Since Kafka 2.4, a reorder completes even if a replica is down. An older controller waits for it.
	reorderNeedsAllUp := mayBeBefore24(d.releases())

	var mustBeUp [][]int32
	for _, move := range moves {
		current, _ := assignments.of(move.TopicPartition)
		isReorder := leaders.SameReplicas(current.Replicas, move.Replicas)
		if !isReorder || reorderNeedsAllUp {
			mustBeUp = append(mustBeUp, move.Replicas)
		}
	}
	if len(mustBeUp) > 0 {
		d.checkBrokersAreUp(mustBeUp, d.brokers())
	}
}

// movesChangeNothing reports whether each partition already has the replicas of its move, and isn't about to get
// others. The requested argument is the content of /admin/reassign_partitions.
func movesChangeNothing(
	moves []znode.PartitionReassignment, assignments assignmentsByTopic, requested map[model.TopicPartition][]int32,
) bool {
	for _, move := range moves {
		current, _ := assignments.of(move.TopicPartition)
		if !slices.Equal(current.Replicas, move.Replicas) || requested[move.TopicPartition] != nil {
			return false
		}
	}
	return true
}

// couldAddMovesByRequest reports whether /admin/reassign_partitions is taken by running reassignments, and the
// controller would accept more through AlterPartitionReassignments. If the controller hasn't started any of the
// reassignments in the znode, a request would not help either.
func (d *draft) couldAddMovesByRequest() bool {
	requested := slices.Collect(maps.Keys(d.requestedMoves()))
	if len(requested) == 0 || mayBeBefore24(d.controllerReleases()) {
		return false
	}

	running, _ := d.runningMoves()
	isRunning := setOf(running)
	return slices.ContainsFunc(requested, func(tp model.TopicPartition) bool { return isRunning[tp] })
}

// planReassignmentZnode plans to create /admin/reassign_partitions, provided that the topics' znodes don't
// change first.
func (d *draft) planReassignmentZnode(moves []znode.PartitionReassignment, topicZnodes []model.Znode) {
	d.createParents(znode.ReassignPartitionsPath)
	d.create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(moves))
	for _, z := range topicZnodes {
		d.requireUnchanged(z)
	}

	releases := d.releases()
	d.checkTransactionSize(adviceForLargeReassignment(releases))
	d.checkImpactOfMoves(moves)
	if len(d.plan.reassignment.copies) > 0 && mayBeBefore24(releases) {
		d.warn("Kafka before 2.4 cannot cancel a reassignment, and yours is %s", releases)
	}

	d.plan.Outcome = d.moves.tally.String()
	d.plan.Follow = "the request and each partition until the controller has removed the old replicas"
	d.plan.followMoves(moves)
}

// adviceForLargeReassignment says what the operator can do if the moves don't fit into one znode.
func adviceForLargeReassignment(releases model.ReleaseRange) string {
	if isSurelyBefore24(releases) {
		return "split the change, for example with --topic"
	}
	return "pass --bootstrap-server so that kstate asks the controller instead, " +
		"or split the change, for example with --topic"
}

// checkImpactOfMoves checks that the new replicas fit on their brokers. It warns of partitions that will have fewer
// replicas, and of other reassignments that already load the brokers.
func (d *draft) checkImpactOfMoves(moves []znode.PartitionReassignment) {
	d.checkSpace()
	d.warnOfShrinking()
	d.warnOfOtherMoves(moves)
}

// followMoves makes kstate watch the moves until they have finished.
func (p *Plan) followMoves(moves []znode.PartitionReassignment) {
	p.reassignment.partitions = partitionsOfMoves(moves)
	p.WatchedSubtrees = []string{znode.ReassignPartitionsPath}
	for _, topic := range topicsOf(p.reassignment.partitions) {
		p.WatchedSubtrees = append(p.WatchedSubtrees, znode.TopicPath(topic))
	}
	p.followerFactory = func() Follower {
		return &reassignmentFollower{
			targets:        moves,
			expected:       p.effects.partitions,
			isCancellation: p.reassignment.onlyCancels,
		}
	}
}
