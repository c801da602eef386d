package ui

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file finds out, from ZooKeeper and the requests, whether a step has lost records.
// TestStepDoesOnlyWhatWasAnnounced wants a warning before each such step.

// deletedLogs describes each log that the step has deleted as part of a topic's deletion.
func (e *stepEffects) deletedLogs() []string {
	var losses []string
	for _, send := range e.sent {
		stop, ok := send.Request.(*model.StopReplicaRequest)
		if !ok {
			continue
		}
		for _, entry := range stop.Entries {
			isMarkedForDeletion := !e.before.Znode(znode.DeleteTopicPath(entry.Topic)).Missing
			if entry.Delete && isMarkedForDeletion && !e.isReassignedAway(entry.TopicPartition, send.Broker) {
				losses = append(losses, "a log of "+entry.Topic+" is deleted")
			}
		}
	}
	return losses
}

// isReassignedAway reports whether a reassignment removes a replica. The new replicas have its records by then.
func (e *stepEffects) isReassignedAway(tp model.TopicPartition, broker int32) bool {
	assignmentIn := func(tree *znodes.Tree) model.ReplicaAssignment {
		return state.ClusterOf(state.SnapshotOf(*tree, nil)).View().Assignment(tp)
	}
	before := assignmentIn(e.before)
	after := assignmentIn(e.after)

	// One event can be a whole reassignment.
	wasRemoved := len(after.Replicas) > 0 && !slices.Contains(after.Replicas, broker)
	return slices.Contains(before.Removing, broker) || wasRemoved
}

// uncleanElections describes each unclean election by the step.
func (e *stepEffects) uncleanElections() []string {
	var losses []string
	znodes.Diff(e.before, e.after, func(z model.Znode) {
		tp := znode.ParsePath(z.Path).TopicPartition()
		states := e.statesOf(tp)
		for i := 1; i < len(states); i++ {
			leader := states[i].Leader
			if leader != model.NoLeader && !slices.Contains(states[i-1].ISR, leader) {
				losses = append(losses, tp.String()+" gets a leader from outside its ISR")
			}
		}
	})
	return losses
}

// statesOf lists the states that a partition went through, in order. The first and the last are not
// enough to recognize an unclean election, because one event can add a replica to the ISR and then elect it.
func (e *stepEffects) statesOf(tp model.TopicPartition) []model.LeaderAndIsr {
	var states []model.LeaderAndIsr
	if first, ok := partitionStateIn(e.before, tp); ok {
		states = append(states, first)
	}

	for _, r := range e.records {
		if !isWrite(r.Step) || r.Result == nil {
			continue
		}
		for i, result := range r.Result.Ops {
			op := r.Step.(*model.Call).Ops[i]
			if op.Path != znode.TopicPartitionStatePath(tp) || result.Code != model.CodeOK {
				continue
			}
			if written, ok, err := znode.DecodePartitionState(op.Path, op.Data); ok && err == nil {
				states = append(states, written.LeaderAndIsr)
			}
		}
	}

	if last, ok := partitionStateIn(e.after, tp); ok {
		states = append(states, last)
	}
	return states
}
