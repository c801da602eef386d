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

// Since Kafka 2.4, the controller accepts reassignments in an AlterPartitionReassignments request. Unlike
// /admin/reassign_partitions, the request can also replace or cancel a running reassignment. Each of its entries
// either gives a partition new replicas or cancels its reassignment. The result for one partition is called a move.

// A reassignmentRequest is an AlterPartitionReassignments request that is being planned.
type reassignmentRequest struct {
	entries []model.ReassignmentTarget
	topics  []string // the topics of the entries, sorted
	via     string   // how the request reaches the controller
}

// AskReassignment plans an AlterPartitionReassignments request, which starts or cancels
// reassignments.
func (p *Planner) AskReassignment(entries []model.ReassignmentTarget, via string) (*Plan, error) {
	var partitions []model.TopicPartition
	cancellations := 0
	for _, entry := range entries {
		partitions = append(partitions, entry.TopicPartition)
		if entry.Cancel {
			cancellations++
		}
	}
	topics := topicsOf(partitions)

	d := p.newDraft(requestTitle(len(entries), cancellations, topics), reassignmentConfirmWord(topics))
	d.plan.reassignment.onlyCancels = cancellations == len(entries)

	request := reassignmentRequest{entries: entries, topics: topics, via: via}
	if cancellations > 0 {
		d.planRequestThatCancels(request)
	} else {
		d.planRequestThatStarts(request)
	}
	return d.finish()
}

// requestTitle returns a title such as "reassign 3 partitions of topic orders".
func requestTitle(partitions, cancellations int, topics []string) string {
	subject := text.Plural(partitions, "partition")
	if len(topics) == 1 {
		subject += " of topic " + topics[0]
	}
	if cancellations > 0 {
		return "cancel the reassignment of " + subject
	}
	return "reassign " + subject
}

// planRequestThatCancels plans a request in which at least one entry cancels a reassignment.
func (d *draft) planRequestThatCancels(request reassignmentRequest) {
	if !d.checkRequestSupported(request.via, "to cancel a reassignment", adviceAbandonMoves) {
		return
	}

	moves, assignments := d.planReassignmentEntries(request)
	if d.refused() {
		return
	}

	// No znode can cancel a reassignment, so this refuses the plan if it has to go through ZooKeeper.
	if d.requireRequest(request.via, "cancelling a reassignment") {
		d.addReassignmentRequest(request, moves, assignments)
	}
}

// planRequestThatStarts plans a request in which every entry gives a partition new replicas.
func (d *draft) planRequestThatStarts(request reassignmentRequest) {
	moves, assignments := d.planReassignmentEntries(request)
	if d.refused() {
		return
	}

	// Pass nil so that a move doesn't count as running just because /admin/reassign_partitions lists it.
	// This request may be meant to get around a controller that ignores that znode.
	if running := alreadyRunning(moves, assignments, nil); running != nil {
		// Nothing will be sent, so discard the effects that the entries have added.
		d.plan.Expect = nil
		d.plan.reassignment.copies = nil
		d.followRunningMoves(running)
		return
	}

	if handled := d.planAsReorder(moves, request.via); handled {
		return
	}
	if d.checkRequestSupported(request.via, "to reassign partitions", adviceUseZooKeeper) {
		d.addReassignmentRequest(request, moves, assignments)
	}
}

// addReassignmentRequest completes the plan: it checks and describes what the moves will do, and adds the request.
func (d *draft) addReassignmentRequest(
	request reassignmentRequest, moves []znode.PartitionReassignment, assignments map[string]znode.TopicAssignment,
) {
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
	title := "AlterPartitionReassignments: " + d.plan.What
	d.addRequest(title, request.via, lines, &model.AlterPartitionReassignments{Partitions: request.entries})

	d.plan.Topics = request.topics
	d.plan.Outcome = d.moves.tally.String()
	d.plan.followMoves(followUntilMoved, moves)
}

// planReassignmentEntries checks and plans the entries of a request, topic by topic. It returns the replicas
// that each partition will end up with, and the topics' current assignments.
func (d *draft) planReassignmentEntries(
	request reassignmentRequest,
) (moves []znode.PartitionReassignment, assignments map[string]znode.TopicAssignment) {
	assignments = map[string]znode.TopicAssignment{}
	seen := map[model.TopicPartition]bool{}
	for _, topic := range request.topics {
		_, assignment, ok := d.readExistingTopic(topic)
		if !ok || !d.checkNotBeingDeleted(topic) {
			break
		}
		assignments[topic] = assignment

		for _, entry := range request.entries {
			tp := entry.TopicPartition
			if tp.Topic != topic || !d.checkListedOnce(tp, seen) {
				continue
			}
			if replicas, ok := d.planReassignmentEntry(entry, &assignment); ok {
				moves = append(moves, znode.PartitionReassignment{TopicPartition: tp, Replicas: replicas})
			}
		}
	}

	// Each entry has recorded the same check that the brokers are up, so drop the repetitions.
	d.plan.Checks = slices.Compact(d.plan.Checks)
	return moves, assignments
}

// planReassignmentEntry checks and plans one entry, and returns the replicas that its partition will have. If
// the entry is invalid, it refuses the plan and reports false.
func (d *draft) planReassignmentEntry(
	entry model.ReassignmentTarget, assignment *znode.TopicAssignment,
) (replicas []int32, ok bool) {
	tp := entry.TopicPartition
	current, exists := assignment.Assignment(tp.Partition)
	if !exists {
		d.refuse("the partitions exist", "there is no partition %s", tp)
		return nil, false
	}

	if entry.Cancel {
		if !d.checkCancellable(tp, assignment) {
			return nil, false
		}
		original := current.Origin()
		d.plan.expectFor(tp, "back to %s", model.JoinIDs(original))
		d.moves.tally.add(current, original)
		return original, true
	}

	replicas = entry.Target
	if len(replicas) == 0 || model.Repeats(replicas) {
		d.refuse("the new replicas are valid",
			"the new replicas of %s are missing, or contain the same broker twice: %s", tp, model.IDsOrNone(replicas))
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
		d.checkBrokersAreUp([][]int32{replicas}, d.brokers())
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
		// The reassignment is in /admin/reassign_partitions, but the controller hasn't started it.
		d.refuseQueuedMoves([]model.TopicPartition{tp})
	} else {
		d.refuse("a reassignment is running",
			"%s is not being reassigned: it stays on %s", tp, model.JoinIDs(current.Replicas))
	}
	return false
}

// isMovingBefore24 reports whether a controller older than Kafka 2.4 is reassigning a partition.
func (d *draft) isMovingBefore24(tp model.TopicPartition, assignment *znode.TopicAssignment) bool {
	if assignment.Version > 1 {
		return false // Kafka 2.4 or later has written the topic's znode
	}

	// An older controller doesn't mark a reassignment in the topic's znode, so infer it from these three.
	cluster := state.NewCluster(state.Config{Inferred: state.Inferred{Releases: d.releases()}})
	znodes := d.getAll(znode.TopicPath(tp.Topic), znode.TopicPartitionStatePath(tp), znode.ReassignPartitionsPath)
	for _, z := range znodes {
		cluster.Apply(z)
	}
	return cluster.View().IsBeingReassigned(tp) && cluster.Predates24()
}

// Targets converts moves to the entries of a request that starts them or, if cancel is set, cancels them.
func Targets(moves []znode.PartitionReassignment, cancel bool) []model.ReassignmentTarget {
	targets := make([]model.ReassignmentTarget, len(moves))
	for i, move := range moves {
		targets[i] = model.ReassignmentTarget{
			TopicPartition: move.TopicPartition,
			Target:         move.Replicas,
			Cancel:         cancel,
		}
	}
	return targets
}
