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
// either gives a partition new replicas or cancels its reassignment.

// A reassignmentRequest is an AlterPartitionReassignments request that is being planned.
type reassignmentRequest struct {
	entries []model.ReassignmentTarget
	topics  []string // the topics of the entries, sorted
	via     changeRoute
}

// A resolvedEntry is a valid entry of a request, with its partition's replicas before and after.
type resolvedEntry struct {
	partition      model.TopicPartition
	isCancellation bool
	before         model.ReplicaAssignment
	after          []int32
}

// move returns the reassignment that has the same result as the entry.
func (e resolvedEntry) move() znode.PartitionReassignment {
	return znode.PartitionReassignment{TopicPartition: e.partition, Replicas: e.after}
}

func movesOfEntries(entries []resolvedEntry) (moves []znode.PartitionReassignment) {
	for _, entry := range entries {
		moves = append(moves, entry.move())
	}
	return moves
}

// ReassignByRequest plans an AlterPartitionReassignments request, which starts or cancels
// reassignments.
func (p *Planner) ReassignByRequest(entries []model.ReassignmentTarget, via changeRoute) (*Plan, error) {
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

	entries := d.resolveEntries(request)
	d.expectEntries(entries)
	if d.refused() {
		return
	}

	// No znode can cancel a reassignment, so this refuses the plan if it has to go through ZooKeeper.
	if d.requireRequest(request.via, "cancelling a reassignment") {
		d.addReassignmentRequest(request, entries)
	}
}

// planRequestThatStarts plans a request in which every entry gives a partition new replicas.
func (d *draft) planRequestThatStarts(request reassignmentRequest) {
	entries := d.resolveEntries(request)
	if running := repeatedReassignments(entries); running != nil && !d.refused() {
		d.planWaitForMoves(running)
		return
	}
	d.expectEntries(entries)
	if d.refused() {
		return
	}

	moves := movesOfEntries(entries)
	cluster := d.surveyWholeTopics(request.topics)
	if !d.checkReordersCopyNothing(cluster, moves) {
		return
	}
	if canRunAsReorders(cluster, moves) {
		d.planReorders(cluster, moves, request.via)
		return
	}
	if d.checkRequestSupported(request.via, "to reassign partitions", adviceUseZooKeeper) {
		d.addReassignmentRequest(request, entries)
	}
}

// repeatedReassignments returns the running reassignments that the entries repeat, or nil if any entry asks for
// something new. It ignores /admin/reassign_partitions, because the request may be meant to get around a controller
// that doesn't act on that znode.
func repeatedReassignments(entries []resolvedEntry) (running []znode.PartitionReassignment) {
	for _, entry := range entries {
		if !slices.Equal(entry.before.Target(), entry.after) {
			return nil
		}
		if entry.before.IsBeingReassigned() {
			running = append(running, entry.move())
		}
	}
	return running
}

// expectEntries adds the entries to the plan's expected results.
func (d *draft) expectEntries(entries []resolvedEntry) {
	for _, entry := range entries {
		if entry.isCancellation {
			d.plan.expectFor(entry.partition, "back to %s", model.JoinIDs(entry.after))
			d.moves.tally.add(entry.before, entry.after)
		} else {
			d.expectMove(entry.partition, entry.before, entry.after)
		}
	}
}

// addReassignmentRequest completes the plan with the request, its warnings and its outcome.
func (d *draft) addReassignmentRequest(request reassignmentRequest, entries []resolvedEntry) {
	moves := movesOfEntries(entries)
	d.warnOfReplacedReassignments(entries)
	if !d.plan.reassignment.onlyCancels {
		d.checkImpactOfMoves(moves)
	}

	var lines []string
	for _, entry := range entries {
		lines = append(lines, reassignmentLine(entry.partition, entry.before.Replicas, entry.after))
	}
	title := "AlterPartitionReassignments: " + d.plan.What
	d.addRequest(title, request.via, lines, &model.AlterPartitionReassignments{Partitions: request.entries})

	d.plan.Topics = request.topics
	d.plan.Outcome = d.moves.tally.String()
	d.plan.Follow = eachMoveFollowText
	d.plan.followMoves(moves)
}

// warnOfReplacedReassignments warns of the running reassignments that the entries give another target.
func (d *draft) warnOfReplacedReassignments(entries []resolvedEntry) {
	var replaced []string
	for _, entry := range entries {
		if entry.isCancellation || !entry.before.IsBeingReassigned() {
			continue
		}
		if oldTarget := entry.before.Target(); !slices.Equal(oldTarget, entry.after) {
			replaced = append(replaced, fmt.Sprintf("%s (to %s)", entry.partition, model.JoinIDs(oldTarget)))
		}
	}
	if len(replaced) > 0 {
		d.warn("this will replace the running reassignment of %s", text.FirstOf(replaced, maxListed, ", "))
	}
}

// resolveEntries checks the entries of a request, topic by topic, and returns the valid ones. An invalid one refuses
// the plan.
func (d *draft) resolveEntries(request reassignmentRequest) (valid []resolvedEntry) {
	seen := map[model.TopicPartition]bool{}
	for _, topic := range request.topics {
		_, assignment, ok := d.readExistingTopic(topic)
		if !ok || !d.checkNotBeingDeleted(topic) {
			break
		}

		for _, entry := range request.entries {
			if entry.Topic != topic || !d.checkListedOnce(entry.TopicPartition, seen) {
				continue
			}
			if resolved, ok := d.resolveEntry(entry, &assignment); ok {
				valid = append(valid, resolved)
			}
		}
	}

	// Each entry has recorded the same check that the brokers are up, so drop the repetitions.
	d.plan.Checks = slices.Compact(d.plan.Checks)
	return valid
}

// resolveEntry checks one entry against its topic's znode. If the entry is invalid, it refuses the plan and reports
// false.
func (d *draft) resolveEntry(entry model.ReassignmentTarget, topic *znode.TopicAssignment) (resolvedEntry, bool) {
	tp := entry.TopicPartition
	current, exists := topic.Assignment(tp.Partition)
	if !exists {
		d.refuse("the partitions exist", "there is no partition %s", tp)
		return resolvedEntry{}, false
	}

	if entry.Cancel {
		if !d.checkCancellable(tp, topic) {
			return resolvedEntry{}, false
		}
		return resolvedEntry{partition: tp, isCancellation: true, before: current, after: current.Origin()}, true
	}

	target := entry.Target
	if len(target) == 0 || model.Repeats(target) {
		d.refuse("the new replicas are valid",
			"the new replicas of %s are missing, or contain the same broker twice: %s", tp, model.IDsOrNone(target))
		return resolvedEntry{}, false
	}
	d.recordMove(tp, current, target)

	// A reorder may include brokers that are down. It copies nothing, and during an outage it
	// decides which replica an unclean election picks.
	isReorder := !current.IsBeingReassigned() && leaders.SameReplicas(target, current.Replicas)
	if !isReorder {
		d.checkBrokersAreUp([][]int32{target}, d.brokers())
	}
	return resolvedEntry{partition: tp, before: current, after: target}, true
}

// checkCancellable reports whether a partition has a reassignment that can be cancelled, and refuses
// the plan if not.
func (d *draft) checkCancellable(tp model.TopicPartition, topic *znode.TopicAssignment) bool {
	if d.isReassignedByOldController(tp, topic) {
		d.refuse("the reassignment can be cancelled", "%s", state.NoCancelBefore24)
		return false
	}
	current, _ := topic.Assignment(tp.Partition)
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

// isReassignedByOldController reports whether a controller older than Kafka 2.4 is reassigning a partition.
func (d *draft) isReassignedByOldController(tp model.TopicPartition, topic *znode.TopicAssignment) bool {
	if topic.Version > 1 {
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

// ReassignmentEntries converts moves to the entries of a request that starts them or, if cancel is set, cancels them.
func ReassignmentEntries(moves []znode.PartitionReassignment, cancel bool) []model.ReassignmentTarget {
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
