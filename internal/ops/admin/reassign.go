package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A move is the reassignment of one partition. A reorder is a move that keeps the same brokers and only
// changes their order, so it copies no data. A list of nothing but reorders normally runs in batches,
// like elections (see planAsReorder).

// reassignVia plans moves as a znode or as a request, whichever the route needs.
func (p *Planner) reassignVia(list []znode.PartitionReassignment, via string) (*Plan, error) {
	if via == viaZooKeeper {
		return p.Reassign(list)
	}
	const cancel = false
	return p.AskReassignment(Targets(list, cancel), via)
}

// Reassign plans the reassignment of partitions to the replicas given in list. It writes the request
// to ZooKeeper, whereas AskReassignment sends it to the controller.
// Kafka: ReassignPartitionsCommand.executeAssignment.
func (p *Planner) Reassign(list []znode.PartitionReassignment) (*Plan, error) {
	topics := topicsOf(partitionsOfMoves(list))
	confirmWord := ""
	if len(topics) == 1 {
		confirmWord = topics[0]
	}
	d := p.newDraft(reassignmentTitle(list, topics), confirmWord)
	d.plan.Topics = topics

	topicZnodes := d.checkReassignment(list, topics)
	if d.refused() || d.plan.Nothing != "" {
		return d.finish()
	}
	if handled := d.planAsReorder(list, viaZooKeeper); handled {
		return d.finish()
	}
	if d.isRequestZnodeInUse() {
		d.requireRequest(viaZooKeeper, "adding to the running reassignments")
		return d.finish()
	}
	if !d.checkNoPendingRequest(znode.ReassignPartitionsPath, "reassignment") {
		return d.finish()
	}

	d.createParents(znode.ReassignPartitionsPath)
	d.create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(list))
	for _, z := range topicZnodes {
		d.requireUnchanged(z)
	}

	releases := d.releases()
	sizeAdvice := splitTheChange + ", for example with --topic"
	if !releases.Lacks(model.IBP_2_4_IV0) {
		sizeAdvice = "pass --bootstrap-server so that kstate asks the controller instead, or " + sizeAdvice
	}
	d.checkSize(sizeAdvice)
	d.checkSpace()

	d.plan.Outcome = d.moves.tally.String()
	d.warnOfShrinking()
	d.warnOfOtherMoves(list)
	if len(d.plan.reassignment.copies) > 0 && !releases.Has(model.IBP_2_4_IV0) {
		d.warn("Kafka before 2.4 cannot cancel a reassignment, and yours is %s", releases)
	}
	d.plan.followMoves("the request and each partition until the controller has removed the old replicas", list)
	return d.finish()
}

// isRequestZnodeInUse reports whether the request znode only waits for reassignments that are running, under a
// controller that accepts more of them as a request. If it hasn't started them, a request would not help either.
func (d *draft) isRequestZnodeInUse() bool {
	requested := slices.Collect(maps.Keys(d.requestedMoves()))
	if len(requested) == 0 || !d.controllerReleases().Has(model.IBP_2_4_IV0) {
		return false
	}

	running, _ := d.runningMoves()
	isRunning := setOf(running)
	return slices.ContainsFunc(requested, func(tp model.TopicPartition) bool { return isRunning[tp] })
}

func reassignmentTitle(list []znode.PartitionReassignment, topics []string) string {
	switch {
	case len(list) == 1:
		return fmt.Sprintf("reassign %s to %s", list[0].TopicPartition, model.JoinIDs(list[0].Replicas))
	case len(topics) == 1:
		return fmt.Sprintf("reassign %s of topic %s", text.Plural(len(list), "partition"), topics[0])
	}
	return fmt.Sprintf("reassign %s of %s", text.Plural(len(list), "partition"), text.Plural(len(topics), "topic"))
}

// checkReassignment checks each entry of list and adds it to the expected results. It sets
// Plan.Nothing if there is nothing to request. It returns the znodes of the topics.
func (d *draft) checkReassignment(list []znode.PartitionReassignment, topics []string) (topicZnodes []model.Znode) {
	if len(list) == 0 {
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
	if running := alreadyRunning(list, assignments, requested); running != nil {
		d.awaitMoves(running)
		return nil
	}

	unchanged := d.planMoves(list, assignments, requested)
	if unchanged == len(list) {
		d.plan.Nothing = "every partition already has this assignment"
	}
	return topicZnodes
}

// planMoves checks each move and adds the valid ones to the expected results. It returns the number
// of moves that change nothing. The requested argument holds the targets of pending reassignments.
func (d *draft) planMoves(
	list []znode.PartitionReassignment, assignments map[string]znode.TopicAssignment,
	requested map[model.TopicPartition][]int32,
) (unchanged int) {
	// Since Kafka 2.4, a reorder completes even if a replica is down. An older controller waits for it.
	reorderNeedsAllUp := !d.releases().Has(model.IBP_2_4_IV0)
	var mustBeLive [][]int32
	seen := map[model.TopicPartition]bool{}
	for _, move := range list {
		assignment := assignments[move.Topic]
		current, _ := assignment.Assignment(move.Partition)
		if d.checkListedOnce(move.TopicPartition, seen) && d.checkCanMove(move, &assignment) {
			if slices.Equal(current.Replicas, move.Replicas) && requested[move.TopicPartition] == nil {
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
		d.checkLive(mustBeLive, d.brokers())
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
		d.refuse("the new replicas are valid", refuseRepeatedBroker, tp, model.JoinIDs(move.Replicas))
	case current.IsBeingReassigned():
		d.requireRequest(viaZooKeeper, "replacing the running reassignment of "+tp.String())
	default:
		return true
	}
	return false
}

// planAsReorder plans a reassignment in batches if it changes only the order of replicas. It reports
// whether it has dealt with the reassignment, by either planning or refusing it.
func (d *draft) planAsReorder(list []znode.PartitionReassignment, via string) (handled bool) {
	partitions := partitionsOfMoves(list)
	cluster := d.survey(topicsOf(partitions), nil)
	v := cluster.View

	// An unsafe reorder is refused even as part of a reassignment that also moves replicas.
	for _, move := range list {
		tp := move.TopicPartition
		whyUnsafe := cluster.Edited(tp)
		if whyUnsafe != "" && leaders.SameReplicas(v.Assignment(tp).Replicas, move.Replicas) {
			d.refuse("a reorder copies no data", "a reorder of %s could move its data: %s. See: kstate why %s",
				tp, whyUnsafe, finding.WhyArguments(model.PartitionAsSubject(tp)))
			return true
		}
	}

	var changes []command.LeaderChange
	for _, move := range list {
		tp := move.TopicPartition
		current := v.Assignment(tp).Replicas
		if !leaders.SameReplicas(current, move.Replicas) || cluster.Unorderable(tp) != "" {
			return false
		}
		if !slices.Equal(current, move.Replicas) {
			leader := v.Partition(tp).Leader()
			changes = append(changes, command.LeaderChange{
				TopicPartition: tp,
				From:           current,
				To:             move.Replicas,
				OldLeader:      leader,
				Leader:         leader,
			})
		}
	}
	if len(changes) == 0 {
		return false
	}
	slices.SortFunc(changes, func(a, b command.LeaderChange) int { return a.Compare(b.TopicPartition) })

	d.plan.Leaders = &command.LeaderPlan{What: d.plan.What, Changes: changes}
	d.plan.Outcome = text.Plural(len(changes), "reordered partition") + ". No data will be copied."
	d.plan.reassignment.partitions = partitions
	d.planBatches(cluster, changes, via, func(later *draft) (*model.View, *command.LeaderPlan) {
		// A reorder has no goal beyond its changes.
		return later.surveyPartitions(partitions).View, &command.LeaderPlan{}
	})
	return true
}

// followMoves makes the plan follow the moves until they have finished. The description tells the
// operator what is followed.
func (p *Plan) followMoves(description string, moves []znode.PartitionReassignment) {
	p.reassignment.partitions = partitionsOfMoves(moves)
	p.Follow = description
	p.Watch = []string{znode.ReassignPartitionsPath}
	for _, topic := range topicsOf(p.reassignment.partitions) {
		p.Watch = append(p.Watch, znode.TopicPath(topic))
	}
	p.newFollower = func() Follower {
		return &reassignmentFollower{list: moves, expected: p.effects.partitions, cancels: p.reassignment.onlyCancels}
	}
}

const refuseRepeatedBroker = "the new replicas for %s contain the same broker twice: %s"
