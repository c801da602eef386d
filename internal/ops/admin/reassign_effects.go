package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// This file adds the effects of reassignments to a plan, and warns of those that the operator may not
// expect. A move is the reassignment of one partition, and its target is the partition's new replica
// list.

// A moveSummary collects what a plan's reassignments do, for its Outcome and its warnings.
type moveSummary struct {
	tally  moveTally
	shrunk []shrinkingPartition // the partitions that will have fewer replicas
}

// recordMove records the replicas that a move gives its partition. It refuses the plan if the move promotes a
// replica that must not lead.
func (d *draft) recordMove(tp model.TopicPartition, current model.ReplicaAssignment, target []int32) {
	d.plan.effects.partitions[tp] = effect{from: current.Replicas, to: target}
	if d.promotesFirstReplica(tp, target) {
		d.checkPreferredLeader(tp, target, "Put another broker first")
	}
}

// expectMove adds a move to the plan's expected results, and notes whether it adds replicas or leaves fewer.
func (d *draft) expectMove(tp model.TopicPartition, current model.ReplicaAssignment, target []int32) {
	d.plan.expectFor(tp, "%s", describeReplicaChange(current.Replicas, target))
	d.moves.tally.add(current, target)

	// A running reassignment may still be adding some of the current replicas, so compare with the original ones.
	original := current.Origin()
	if added := model.Without(target, original); len(added) > 0 {
		copied := znode.PartitionReassignment{TopicPartition: tp, Replicas: added}
		d.plan.reassignment.copies = append(d.plan.reassignment.copies, copied)
	}
	if len(target) < len(original) {
		shrunk := shrinkingPartition{partition: tp, before: len(original), after: len(target)}
		d.moves.shrunk = append(d.moves.shrunk, shrunk)
	}
}

// describeReplicaChange returns a description such as "1,2 -> 2,3, adding 3, removing 1".
func describeReplicaChange(from, to []int32) string {
	added := model.Without(to, from)
	removed := model.Without(from, to)

	description := model.JoinIDs(from) + " -> " + model.JoinIDs(to)
	if len(added) > 0 {
		description += ", adding " + model.JoinIDs(added)
	}
	if len(removed) > 0 {
		description += ", removing " + model.JoinIDs(removed)
	}
	if len(added) == 0 && len(removed) == 0 && !slices.Equal(from, to) {
		description += ", reorder only"
	}
	return description
}

// promotesFirstReplica reports whether a reassignment makes the first replica of target the new
// leader or the new preferred replica. It reports false if the brokers weren't queried, or if they
// disagree with ZooKeeper about the partition, which the preflight warns of.
func (d *draft) promotesFirstReplica(tp model.TopicPartition, target []int32) bool {
	cluster := d.planner.queriedCluster
	if cluster == nil || cluster.IsDisputed(tp) {
		return false
	}
	p := cluster.View().Partition(tp)
	first := target[0]
	if p == nil || p.Leader() == first {
		return false
	}

	if removesLeader := !slices.Contains(target, p.Leader()); removesLeader {
		return true
	}
	current := p.Assignment.Replicas
	isAlreadyPreferred := len(current) > 0 && current[0] == first
	return !isAlreadyPreferred
}

func reassignmentLine(tp model.TopicPartition, from, to []int32) string {
	return reassignmentResult(tp, from, to).String()
}

func reassignmentResult(tp model.TopicPartition, from, to []int32) command.Expectation {
	return command.ExpectationFor(tp, fmt.Sprintf("replicas %s -> %s", model.JoinIDs(from), model.JoinIDs(to)))
}

// A shrinkingPartition is a partition that will have fewer replicas.
type shrinkingPartition struct {
	partition     model.TopicPartition
	before, after int // the number of replicas
}

// String returns a sentence such as "orders-0 has 3 replicas and will have 2".
func (s shrinkingPartition) String() string {
	return fmt.Sprintf("%s has %s and will have %d", s.partition, text.Plural(s.before, "replica"), s.after)
}

// compare sorts the worst case first: the fewest replicas left, and then the most replicas lost.
func (s shrinkingPartition) compare(other shrinkingPartition) int {
	return cmp.Or(cmp.Compare(s.after, other.after), cmp.Compare(other.before, s.before))
}

// warnOfShrinking warns of each partition that will have fewer replicas. If there are more than a
// few, it names only the worst.
func (d *draft) warnOfShrinking() {
	const maxWarnings = 3
	shrunk := d.moves.shrunk
	slices.SortStableFunc(shrunk, shrinkingPartition.compare)

	if len(shrunk) > maxWarnings {
		worst := shrunk[0]
		d.warnOf(lossOfService, "%s, and %d more partitions will have fewer replicas too", worst, len(shrunk)-1)
		return
	}
	for _, s := range shrunk {
		d.warnOf(lossOfService, "%s", s)
	}
}

// warnOfOtherMoves warns if reassignments other than the plan's own are already loading the brokers.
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
// be read.
func (d *draft) runningMoves() (running []model.TopicPartition, unreadable []string) {
	topics := d.children(znode.TopicsPath)
	if len(topics) == 0 {
		return nil, nil
	}

	// Read from the source directly. The draft's own methods would fail the plan over an unrelated topic.
	ops := make([]model.Op, len(topics))
	for i, topic := range topics {
		ops[i] = model.Op{Kind: model.OpGet, Path: znode.TopicPath(topic)}
	}
	results := d.planner.Znodes.Do(&model.Call{Purpose: "plan", Ops: ops}).Ops
	if len(results) != len(ops) {
		return nil, topics
	}

	for i, topic := range topics {
		result := results[i]
		assignment, _, err := znode.DecodeTopic(ops[i].Path, result.Data)
		failed := result.Code != model.CodeOK || err != nil
		wasDeleted := result.Code == model.CodeNoNode
		if failed && !wasDeleted {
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
