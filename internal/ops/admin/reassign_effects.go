package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file adds the effects of reassignments to a plan, and warns of those that the operator may not
// expect. A move is the reassignment of one partition, and its target is the partition's new replica
// list.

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
	d.plan.expectFor(tp, "%s -> %s%s", model.JoinIDs(current.Replicas), model.JoinIDs(target), change)
	d.plan.effects.partitions[tp] = effect{from: current.Replicas, to: target}
	d.moves.tally.add(current, target)

	original := current.Origin()
	if added := model.Without(target, original); len(added) > 0 {
		copied := znode.PartitionReassignment{TopicPartition: tp, Replicas: added}
		d.plan.reassignment.copies = append(d.plan.reassignment.copies, copied)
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
	description := ""
	if added := model.Without(to, from); len(added) > 0 {
		description += ", adding " + model.JoinIDs(added)
	}
	if removed := model.Without(from, to); len(removed) > 0 {
		description += ", removing " + model.JoinIDs(removed)
	}
	if description == "" && !slices.Equal(from, to) {
		description = ", reorder only"
	}
	return description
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
	return fmt.Sprintf("%s has %s and will have %d", s.partition, text.Plural(s.before, "replica"), s.after)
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
		d.warnOf(lossOfService, "%s, and %d more partitions will have fewer replicas too",
			d.moves.shrunk[0], len(d.moves.shrunk)-1)
		return
	}
	for _, s := range d.moves.shrunk {
		d.warnOf(lossOfService, "%s", s)
	}
}

// warnOfOtherMoves warns if other reassignments than the plan's own are already loading the brokers.
// In that case, Kafka's tool would start none without --additional.
func (d *draft) warnOfOtherMoves(moves []znode.PartitionReassignment) {
	own := setOf(partitionsOfMoves(moves))
	running, unreadable := d.runningMoves()
	others := slices.DeleteFunc(running, func(tp model.TopicPartition) bool { return own[tp] })

	if len(others) > 0 {
		d.warnOf(sideEffect, "other partitions are being reassigned, and this reassignment will add to the load: %s",
			text.FirstOf(others, maxListed, ", "))
	}
	if len(unreadable) > 0 {
		d.addNote("kstate cannot tell whether these topics are being reassigned, because it cannot read them: %s",
			text.FirstOf(unreadable, maxListed, ", "))
	}
}

// runningMoves returns the cluster's partitions that are being reassigned, and the topics that can't
// be read. An unrelated topic must not fail the plan, so the read bypasses draft.readOps.
func (d *draft) runningMoves() (running []model.TopicPartition, unreadable []string) {
	topics := d.children(znode.TopicsPath)
	if len(topics) == 0 {
		return nil, nil
	}
	ops := make([]model.Op, len(topics))
	for i, topic := range topics {
		ops[i] = model.Op{Kind: model.OpGet, Path: znode.TopicPath(topic)}
	}
	results := d.planner.Source.Do(&model.Call{Purpose: "plan", Ops: ops}).Ops
	if len(results) != len(ops) {
		return nil, topics
	}

	for i, topic := range topics {
		assignment, _, err := znode.DecodeTopic(ops[i].Path, results[i].Data)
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
