package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// Reassign plans the reassignment of partitions to the replicas given in list.
// Kafka: ReassignPartitionsCommand.executeAssignment.
func (p *Planner) Reassign(list []model.PartitionReassignment) (*Plan, error) {
	topics := map[string]bool{}
	for i := range list {
		topics[list[i].Topic] = true
	}
	names := slices.Sorted(maps.Keys(topics))
	what, subject := fmt.Sprintf("reassign %s of %s", model.Plural(len(list), "partition"), model.Plural(len(names), "topic")), ""
	if len(names) == 1 {
		subject = names[0]
		what = fmt.Sprintf("reassign %s of topic %s", model.Plural(len(list), "partition"), subject)
	}
	if len(list) == 1 {
		what = fmt.Sprintf("reassign %s to %s", list[0].TopicPartition, model.JoinIDs(list[0].Replicas))
	}
	d := p.newDraft(what, subject)
	d.plan.Topics = names
	read := d.checkReassignment(list, names)
	if d.refused() || d.plan.Nothing != "" || d.planAsReorder(list, "") || !d.checkNoRequest(model.ReassignPartitionsPath, "reassignment") {
		return d.finish()
	}
	d.createParents(model.ReassignPartitionsPath)
	d.create(model.ReassignPartitionsPath, model.EncodeReassignPartitions(list))
	for _, z := range read {
		d.requireUnchanged(z)
	}
	release, smaller := d.release(), splitTheChange+", for example with --topic"
	if !release.Lacks(model.IBP_2_4_IV0) {
		smaller = "pass --bootstrap-server so that kstate asks the controller instead, or " + smaller
	}
	d.checkSize(smaller)
	d.plan.Outcome = d.moved.String()
	d.warnOfLoad(list)
	if d.plan.copies != nil && !release.Has(model.IBP_2_4_IV0) {
		d.warn("Kafka before 2.4 cannot cancel a reassignment, and yours is %s", release)
	}
	d.plan.followMoves("the request and each partition until the controller has removed the old replicas", list)
	return d.finish()
}

// planAsReorder plans a reassignment in batches, if all that it changes is the order of replicas. It tells
// whether the plan is finished, or refused.
func (d *draft) planAsReorder(list []model.PartitionReassignment, via string) bool {
	tps := partitionsMoved(list)
	c := d.survey(topicsOf(tps), nil)
	for _, e := range list {
		if why := c.Edited(e.TopicPartition); why != "" && leaders.SameReplicas(c.View.Assignment(e.TopicPartition).Replicas, e.Replicas) {
			d.check("a reorder copies no data", false, "a reorder of %s could move its data: %s. See: kstate why %s", e.TopicPartition, why, model.PartitionAsSubject(e.TopicPartition).Arguments())
			return true
		}
	}
	var changes []model.LeaderChange
	for _, e := range list {
		now := c.View.Assignment(e.TopicPartition).Replicas
		if !leaders.SameReplicas(now, e.Replicas) || c.Unorderable(e.TopicPartition) != "" {
			return false
		}
		if leader := c.View.Partition(e.TopicPartition).Leader(); !slices.Equal(now, e.Replicas) {
			changes = append(changes, model.LeaderChange{TopicPartition: e.TopicPartition, From: now, To: e.Replicas, OldLeader: leader, Leader: leader})
		}
	}
	if len(changes) == 0 {
		return false
	}
	slices.SortFunc(changes, func(a, b model.LeaderChange) int { return a.Compare(b.TopicPartition) })
	d.plan.Leaders = &model.LeaderPlan{What: d.plan.What, Changes: changes}
	d.plan.Outcome = model.Plural(len(changes), "reordered partition") + ". No data will be copied."
	d.plan.moved = tps
	d.planBatches(c, changes, via, func(d *draft) (*model.View, *model.LeaderPlan) { return d.surveyOf(tps).View, &model.LeaderPlan{} })
	return true
}

// followMoves follows these reassignments until they have finished.
func (p *Plan) followMoves(what string, moves []model.PartitionReassignment) {
	p.Follow = what
	p.Watch = []string{model.ReassignPartitionsPath}
	p.moved = partitionsMoved(moves)
	for _, name := range topicsOf(p.moved) {
		p.Watch = append(p.Watch, model.TopicPath(name))
	}
	p.follower = func() Follower { return &reassignmentFollower{list: moves, expected: p.effects.partitions} }
}

// checkReassignment returns the znodes of the topics.
func (d *draft) checkReassignment(list []model.PartitionReassignment, names []string) (read []model.Znode) {
	if len(list) == 0 {
		d.check("there is something to reassign", false, "the list of partitions is empty")
		return nil
	}
	assignments := map[string]model.TopicAssignment{}
	for _, name := range names {
		z, a, ok := d.readExistingTopic(name)
		if !ok || !d.checkNotBeingDeleted(name) {
			return nil
		}
		read = append(read, z)
		assignments[name] = a
	}
	requested := d.requestedMoves()
	if running := alreadyRunning(list, assignments, requested); running != nil {
		d.awaitMoves(running)
		return nil
	}
	seen := map[model.TopicPartition]bool{}
	var targets [][]int32
	same := 0
	reordersAtOnce := d.release().Has(model.IBP_2_4_IV0) // even if a replica is down; an older controller waits for it
	for i := range list {
		e := &list[i]
		a := assignments[e.Topic]
		now, there := a.Assignment(e.Partition)
		switch {
		case !d.checkListedOnce(e.TopicPartition, seen):
		case !there:
			d.check("the partitions exist", false, "there is no partition %s", e.TopicPartition)
		case len(e.Replicas) == 0:
			d.check("the new replicas are valid", false, "no new replicas were specified for %s", e.TopicPartition)
		case model.Repeats(e.Replicas):
			d.check("the new replicas are valid", false, "the new replicas for %s contain the "+
				"same broker twice: %s", e.TopicPartition, model.JoinIDs(e.Replicas))
		case now.IsBeingReassigned():
			d.check("the partitions are not being reassigned", false, "%s is already being reassigned (replicas %s, adding %s, removing %s). Wait until that is done, or pass --bootstrap-server to replace it", e.TopicPartition, model.JoinIDs(now.Replicas), model.IDsOrNone(now.Adding), model.IDsOrNone(now.Removing))
		default:
			if slices.Equal(now.Replicas, e.Replicas) && requested[e.TopicPartition] == nil {
				same++
			}
			d.expectMove(e.TopicPartition, now, e.Replicas)
		}
		if !leaders.SameReplicas(now.Replicas, e.Replicas) || !reordersAtOnce {
			targets = append(targets, e.Replicas)
		}
	}
	if targets != nil {
		d.checkLive(targets, d.brokers())
	}
	if same == len(list) {
		d.plan.Nothing = "every partition already has this assignment"
	}
	return read
}

// checkListedOnce checks that a partition was not seen before, and notes it.
func (d *draft) checkListedOnce(tp model.TopicPartition, seen map[model.TopicPartition]bool) bool {
	if seen[tp] {
		return d.check("each partition is listed once", false, "%s is listed twice", tp)
	}
	seen[tp] = true
	return true
}

// expectMove says where a partition goes.
func (d *draft) expectMove(tp model.TopicPartition, now model.ReplicaAssignment, to []int32) {
	d.expect("%s: %s -> %s%s", tp, model.JoinIDs(now.Replicas), model.JoinIDs(to), describeReplicaChange(now.Replicas, to))
	d.plan.effects.partitions[tp] = effect{from: now.Replicas, to: to}
	d.moved.add(now, to)
	if added := model.Without(to, now.Origin()); len(added) > 0 {
		d.plan.copies = append(d.plan.copies, model.PartitionReassignment{TopicPartition: tp, Replicas: added})
	}
	if d.promotes(tp, to) {
		d.checkPreferred(tp, to, "Put another broker first")
	}
	if have := len(now.Origin()); have > len(to) {
		d.shrunk = append(d.shrunk, shrinking{tp, have, len(to)})
	}
}

// shrinking describes a partition whose replica count will decrease.
type shrinking struct {
	partition     model.TopicPartition
	before, after int
}

func (s shrinking) String() string {
	return fmt.Sprintf("%s has %s and will have %d", s.partition, model.Plural(s.before, "replica"), s.after)
}

// compare puts the partition first that keeps the fewest replicas, and then the one that loses the most.
func (s shrinking) compare(other shrinking) int {
	return cmp.Or(cmp.Compare(s.after, other.after), cmp.Compare(other.before, s.before))
}

// promotes tells whether new replicas make their first one the leader or the preferred replica, as far as the
// brokers were asked.
func (d *draft) promotes(tp model.TopicPartition, to []int32) bool {
	if d.planner.queried == nil || d.planner.queried.IsDisputed(tp) { // the preflight says that it can't be tested
		return false
	}
	p := d.planner.queried.View().Partition(tp)
	return p != nil && p.Leader() != to[0] && (!slices.Contains(to, p.Leader()) || slices.Index(p.Assignment.Replicas, to[0]) != 0)
}

// shrunkListed is how many partitions get a warning each for losing replicas.
const shrunkListed = 3

// warnOfLoad says what the copying of these moves does to the brokers. While other moves run,
// Kafka's tool starts none without --additional.
func (d *draft) warnOfLoad(moves []model.PartitionReassignment) {
	slices.SortStableFunc(d.shrunk, shrinking.compare)
	if len(d.shrunk) > shrunkListed {
		d.warnOf(lossOfService, "%s, and %d more partitions will have fewer replicas too", d.shrunk[0], len(d.shrunk)-1)
	} else {
		for _, s := range d.shrunk {
			d.warnOf(lossOfService, "%s", s)
		}
	}
	own := map[model.TopicPartition]bool{}
	for i := range moves {
		own[moves[i].TopicPartition] = true
	}
	running, unread := d.runningMoves()
	if others := slices.DeleteFunc(running, func(tp model.TopicPartition) bool { return own[tp] }); len(others) > 0 {
		d.warnOf(sideEffect, "other partitions are being reassigned, "+
			"and this reassignment will add to the load: %s", model.FirstOf(others, maxListed, ", "))
	}
	if len(unread) > 0 {
		d.addNote("kstate cannot tell whether these topics are being reassigned, because it cannot read them: %s", model.FirstOf(unread, maxListed, ", "))
	}
}

// runningMoves reads all topics. One that cannot be read does not fail the plan, which is not
// about it.
func (d *draft) runningMoves() (running []model.TopicPartition, unread []string) {
	names := d.children(model.TopicsPath)
	if len(names) == 0 {
		return nil, nil
	}
	ops := make([]model.Op, len(names))
	for i, name := range names {
		ops[i] = model.Op{Kind: model.OpGet, Path: model.TopicPath(name)}
	}
	results := d.planner.Source.Do(&model.Call{Purpose: "plan", Ops: ops}).Ops
	if len(results) != len(ops) {
		return nil, names
	}
	for i, name := range names {
		a, _, err := model.DecodeTopic(ops[i].Path, results[i].Data)
		if code := results[i].Code; code != model.CodeNoNode && (code != model.CodeOK || err != nil) {
			unread = append(unread, name)
		}
		for _, p := range a.Partitions {
			if p.IsBeingReassigned() {
				running = append(running, model.TP(name, p.Partition))
			}
		}
	}
	return running, unread
}

// describeReplicaChange says which replicas are added and removed.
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
