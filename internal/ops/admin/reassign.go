package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Reassign plans the reassignment of partitions to the replicas given in list. It writes the request
// to ZooKeeper, whereas AskReassignment sends it to the controller.
// Kafka: ReassignPartitionsCommand.executeAssignment.
func (p *Planner) Reassign(list []model.PartitionReassignment) (*Plan, error) {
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
	if !d.checkNoPendingRequest(model.ReassignPartitionsPath, "reassignment") {
		return d.finish()
	}

	d.createParents(model.ReassignPartitionsPath)
	d.create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(list))
	for _, z := range topicZnodes {
		d.requireUnchanged(z)
	}

	release := d.release()
	sizeAdvice := splitTheChange + ", for example with --topic"
	if !release.Lacks(model.IBP_2_4_IV0) {
		sizeAdvice = "pass --bootstrap-server so that kstate asks the controller instead, or " + sizeAdvice
	}
	d.checkSize(sizeAdvice)

	d.plan.Outcome = d.moves.tally.String()
	d.warnOfShrinking()
	d.warnOfOtherMoves(list)
	if len(d.plan.reassignment.copies) > 0 && !release.Has(model.IBP_2_4_IV0) {
		d.warn("Kafka before 2.4 cannot cancel a reassignment, and yours is %s", release)
	}
	d.plan.followMoves("the request and each partition until the controller has removed the old replicas", list)
	return d.finish()
}

func reassignmentTitle(list []model.PartitionReassignment, topics []string) string {
	switch {
	case len(list) == 1:
		return fmt.Sprintf("reassign %s to %s", list[0].TopicPartition, model.JoinIDs(list[0].Replicas))
	case len(topics) == 1:
		return fmt.Sprintf("reassign %s of topic %s", model.Plural(len(list), "partition"), topics[0])
	}
	return fmt.Sprintf("reassign %s of %s", model.Plural(len(list), "partition"), model.Plural(len(topics), "topic"))
}

// checkReassignment checks each entry of list and adds it to the expected results. It sets
// Plan.Nothing if there is nothing to request. It returns the znodes of the topics.
func (d *draft) checkReassignment(list []model.PartitionReassignment, topics []string) (topicZnodes []model.Znode) {
	if len(list) == 0 {
		d.refuse("there is something to reassign", "the list of partitions is empty")
		return nil
	}

	assignments := map[string]model.TopicAssignment{}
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

	// Since Kafka 2.4, a reorder completes even if a replica is down. An older controller waits for it.
	reorderNeedsAllUp := !d.release().Has(model.IBP_2_4_IV0)
	var mustBeLive [][]int32
	seen := map[model.TopicPartition]bool{}
	unchanged := 0
	for _, move := range list {
		assignment := assignments[move.Topic]
		current, _ := assignment.Assignment(move.Partition)
		if d.checkListedOnce(move.TopicPartition, seen) && d.checkMove(move, &assignment) {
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
	if unchanged == len(list) {
		d.plan.Nothing = "every partition already has this assignment"
	}
	return topicZnodes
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

// checkMove reports whether a move can be requested through ZooKeeper, and refuses the plan if not.
func (d *draft) checkMove(move model.PartitionReassignment, assignment *model.TopicAssignment) bool {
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
		d.refuse("the partitions are not being reassigned",
			"%s is already being reassigned (replicas %s, adding %s, removing %s). Wait until that is done, or pass --bootstrap-server to replace it",
			tp, model.JoinIDs(current.Replicas), model.IDsOrNone(current.Adding), model.IDsOrNone(current.Removing))
	default:
		return true
	}
	return false
}

// planAsReorder plans a reassignment in batches if it changes only the order of replicas. It reports
// whether it has dealt with the reassignment, by either planning or refusing it.
func (d *draft) planAsReorder(list []model.PartitionReassignment, via string) (handled bool) {
	partitions := partitionsOfMoves(list)
	cluster := d.survey(topicsOf(partitions), nil)
	v := cluster.View

	// An unsafe reorder is refused even as part of a reassignment that also moves replicas.
	for _, move := range list {
		tp := move.TopicPartition
		if why := cluster.Edited(tp); why != "" && leaders.SameReplicas(v.Assignment(tp).Replicas, move.Replicas) {
			d.refuse("a reorder copies no data", "a reorder of %s could move its data: %s. See: kstate why %s",
				tp, why, model.PartitionAsSubject(tp).Arguments())
			return true
		}
	}

	var changes []model.LeaderChange
	for _, move := range list {
		tp := move.TopicPartition
		current := v.Assignment(tp).Replicas
		if !leaders.SameReplicas(current, move.Replicas) || cluster.Unorderable(tp) != "" {
			return false
		}
		if !slices.Equal(current, move.Replicas) {
			leader := v.Partition(tp).Leader()
			changes = append(changes, model.LeaderChange{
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
	slices.SortFunc(changes, func(a, b model.LeaderChange) int { return a.Compare(b.TopicPartition) })

	d.plan.Leaders = &model.LeaderPlan{What: d.plan.What, Changes: changes}
	d.plan.Outcome = model.Plural(len(changes), "reordered partition") + ". No data will be copied."
	d.plan.reassignment.partitions = partitions
	d.planBatches(cluster, changes, via, func(later *draft) (*model.View, *model.LeaderPlan) {
		return later.surveyPartitions(partitions).View, &model.LeaderPlan{} // a reorder has no goal beyond its changes
	})
	return true
}

// followMoves makes the plan follow the moves until they have finished. The description tells the
// operator what is followed.
func (p *Plan) followMoves(description string, moves []model.PartitionReassignment) {
	p.reassignment.partitions = partitionsOfMoves(moves)
	p.Follow = description
	p.Watch = []string{model.ReassignPartitionsPath}
	for _, topic := range topicsOf(p.reassignment.partitions) {
		p.Watch = append(p.Watch, model.TopicPath(topic))
	}
	p.newFollower = func() Follower { return &reassignmentFollower{list: moves, expected: p.effects.partitions} }
}

// A moveSummary collects what a plan's reassignments do, for its Outcome and its warnings.
type moveSummary struct {
	tally    moveTally
	shrunk   []shrinking // the partitions that will have fewer replicas
	replaced []string    // the running reassignments whose target will change
}

// expectMove records the effects of one partition's reassignment, and checks that a replica that it
// promotes can lead.
func (d *draft) expectMove(tp model.TopicPartition, current model.ReplicaAssignment, target []int32) {
	change := describeReplicaChange(current.Replicas, target)
	d.expect("%s: %s -> %s%s", tp, model.JoinIDs(current.Replicas), model.JoinIDs(target), change)
	d.plan.effects.partitions[tp] = effect{from: current.Replicas, to: target}
	d.moves.tally.add(current, target)

	original := current.Origin()
	if added := model.Without(target, original); len(added) > 0 {
		d.plan.reassignment.copies = append(d.plan.reassignment.copies, model.PartitionReassignment{TopicPartition: tp, Replicas: added})
	}
	if len(target) < len(original) {
		d.moves.shrunk = append(d.moves.shrunk, shrinking{partition: tp, before: len(original), after: len(target)})
	}
	if d.promotesFirstReplica(tp, target) {
		d.checkPreferred(tp, target, "Put another broker first")
	}
}

// describeReplicaChange returns a suffix such as ", adding 3, removing 1".
func describeReplicaChange(from, to []int32) string {
	text := ""
	if added := model.Without(to, from); len(added) > 0 {
		text += ", adding " + model.JoinIDs(added)
	}
	if removed := model.Without(from, to); len(removed) > 0 {
		text += ", removing " + model.JoinIDs(removed)
	}
	if text == "" && !slices.Equal(from, to) {
		text = ", reorder only"
	}
	return text
}

// promotesFirstReplica reports whether a reassignment makes the first replica of target the new
// leader or the new preferred replica. It reports false if the brokers weren't queried, or if they
// disagree with ZooKeeper about the partition, which the preflight warns of.
func (d *draft) promotesFirstReplica(tp model.TopicPartition, target []int32) bool {
	queried := d.planner.queried
	if queried == nil || queried.IsDisputed(tp) {
		return false
	}
	p := queried.View().Partition(tp)
	first := target[0]
	if p == nil || p.Leader() == first {
		return false
	}

	if removesLeader := !slices.Contains(target, p.Leader()); removesLeader {
		return true
	}
	wasPreferred := slices.Index(p.Assignment.Replicas, first) == 0
	return !wasPreferred
}

// shrinking describes a partition whose replica count will decrease.
type shrinking struct {
	partition     model.TopicPartition
	before, after int
}

func (s shrinking) String() string {
	return fmt.Sprintf("%s has %s and will have %d", s.partition, model.Plural(s.before, "replica"), s.after)
}

// compare sorts the worst case first: the fewest replicas left, and then the most replicas lost.
func (s shrinking) compare(other shrinking) int {
	return cmp.Or(cmp.Compare(s.after, other.after), cmp.Compare(other.before, s.before))
}

// warnOfShrinking warns of each partition that will have fewer replicas. If there are more than a
// few, it names only the worst.
func (d *draft) warnOfShrinking() {
	const maxWarnings = 3
	slices.SortStableFunc(d.moves.shrunk, shrinking.compare)
	if len(d.moves.shrunk) > maxWarnings {
		d.warnOf(lossOfService, "%s, and %d more partitions will have fewer replicas too", d.moves.shrunk[0], len(d.moves.shrunk)-1)
		return
	}
	for _, s := range d.moves.shrunk {
		d.warnOf(lossOfService, "%s", s)
	}
}

// warnOfOtherMoves warns if other reassignments than the plan's own are already loading the brokers.
// In that case, Kafka's tool would start none without --additional.
func (d *draft) warnOfOtherMoves(moves []model.PartitionReassignment) {
	own := setOf(partitionsOfMoves(moves))
	running, unreadable := d.runningMoves()
	others := slices.DeleteFunc(running, func(tp model.TopicPartition) bool { return own[tp] })

	if len(others) > 0 {
		d.warnOf(sideEffect, "other partitions are being reassigned, and this reassignment will add to the load: %s",
			model.FirstOf(others, maxListed, ", "))
	}
	if len(unreadable) > 0 {
		d.addNote("kstate cannot tell whether these topics are being reassigned, because it cannot read them: %s",
			model.FirstOf(unreadable, maxListed, ", "))
	}
}

// runningMoves returns the cluster's partitions that are being reassigned, and the topics that can't
// be read. An unrelated topic must not fail the plan, so the read bypasses draft.call.
func (d *draft) runningMoves() (running []model.TopicPartition, unreadable []string) {
	topics := d.children(model.TopicsPath)
	if len(topics) == 0 {
		return nil, nil
	}
	ops := make([]model.Op, len(topics))
	for i, topic := range topics {
		ops[i] = model.Op{Kind: model.OpGet, Path: model.TopicPath(topic)}
	}
	results := d.planner.Source.Do(&model.Call{Purpose: "plan", Ops: ops}).Ops
	if len(results) != len(ops) {
		return nil, topics
	}

	for i, topic := range topics {
		assignment, _, err := model.DecodeTopic(ops[i].Path, results[i].Data)
		isValid := results[i].Code == model.CodeOK && err == nil
		if !isValid && results[i].Code != model.CodeNoNode {
			unreadable = append(unreadable, topic)
		}
		for _, p := range assignment.Partitions {
			if p.IsBeingReassigned() {
				running = append(running, model.TP(topic, p.Partition))
			}
		}
	}
	return running, unreadable
}
