package history

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file classifies the controller's steps, so that runningPhase can decide which of them belong
// to one phase.

// A phaseKind is the kind of work that a phase does.
type phaseKind uint8

const (
	noPhase            phaseKind = iota // no phase is under way
	electionPhase                       // carries out the decisions of an election
	newPartitionsPhase                  // creates the state znodes of new partitions
	stateWritePhase                     // changes state znodes without an election
	transitionPhase                     // begins with a transition
	rejectionPhase                      // begins with a rejected transition
	topicRemovalPhase                   // deletes the znodes of one topic
	reorderPhase                        // changes the order of replicas, one partition after another
	otherPhase                          // any other write, or only requests
)

// phaseKindOf returns the kind of work that an effect (see Record.IsEffect) does, judging by the
// effect alone. The result is never electionPhase, which only the steps before the effect can reveal.
func phaseKindOf(effect model.Step) phaseKind {
	switch s := effect.(type) {
	case *model.MovePartition, *model.MoveReplica:
		return transitionPhase
	case *model.RefusePartition, *model.RefuseReplica:
		return rejectionPhase
	case *model.Call:
		return phaseKindOfWrite(s)
	}
	return otherPhase
}

func phaseKindOfWrite(write *model.Call) phaseKind {
	op := &write.Ops[0]
	kind := znode.ParsePath(op.Path).Kind
	isPartitionZnode := kind == znode.TopicPartitionsKind || kind == znode.TopicPartitionKind ||
		kind == znode.PartitionStateKind

	switch {
	case TopicDeletedIn(write) != "":
		return topicRemovalPhase
	case reordersReplicas(write):
		return reorderPhase
	case op.Kind == model.OpSet && kind == znode.PartitionStateKind:
		return stateWritePhase
	case op.Kind == model.OpCreate && isPartitionZnode:
		return newPartitionsPhase
	}
	return otherPhase
}

// reordersReplicas reports whether c changes the order of a partition's replicas, and nothing else.
func reordersReplicas(c *model.Call) bool {
	if c.Intent == nil || c.Intent.Is == nil {
		return false
	}
	before, after := c.Intent.Was, c.Intent.Is
	return !before.IsBeingReassigned() && !after.IsBeingReassigned() && !slices.Equal(before.Replicas, after.Replicas)
}

// movesPartitionTo reports whether s is a partition's transition to the given state.
func movesPartitionTo(s model.Step, state model.PartitionState) bool {
	move, ok := s.(*model.MovePartition)
	return ok && move.To == state
}

// movesReplicaTo reports whether s is a replica's transition to the given state.
func movesReplicaTo(s model.Step, state model.ReplicaState) bool {
	move, ok := s.(*model.MoveReplica)
	return ok && move.To == state
}

// topicDeletedBy returns the topic whose znodes s deletes, or "" if s does something else.
func topicDeletedBy(s model.Step) string {
	if call, ok := s.(*model.Call); ok {
		return TopicDeletedIn(call)
	}
	return ""
}
