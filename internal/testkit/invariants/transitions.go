package invariants

import (
	"slices"

	"kstate/model"
)

// legalPartitionMoves lists the states that a partition can move to from each state.
var legalPartitionMoves = map[model.PartitionState][]model.PartitionState{
	model.NonExistentPartition: {model.NewPartition},
	model.NewPartition:         {model.OnlinePartition, model.OfflinePartition},
	model.OnlinePartition:      {model.OnlinePartition, model.OfflinePartition},
	model.OfflinePartition:     {model.OnlinePartition, model.OfflinePartition, model.NonExistentPartition},
}

// legalReplicaMoves lists the states that a replica can move to from each state.
var legalReplicaMoves = map[model.ReplicaState][]model.ReplicaState{
	model.NonExistentReplica: {model.NewReplica},
	model.NewReplica:         {model.OnlineReplica, model.OfflineReplica},
	model.OnlineReplica:      {model.OnlineReplica, model.OfflineReplica},
	model.OfflineReplica: {
		model.OnlineReplica, model.OfflineReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionIneligible,
	},
	model.ReplicaDeletionStarted:    {model.ReplicaDeletionSuccessful, model.ReplicaDeletionIneligible},
	model.ReplicaDeletionSuccessful: {model.NonExistentReplica},
	model.ReplicaDeletionIneligible: {model.OnlineReplica, model.OfflineReplica},
}

// machineStates holds the state of each partition and replica that has one.
type machineStates struct {
	partitions map[model.TopicPartition]model.PartitionState
	replicas   map[model.Replica]model.ReplicaState
}

func newMachineStates() machineStates {
	return machineStates{
		partitions: map[model.TopicPartition]model.PartitionState{},
		replicas:   map[model.Replica]model.ReplicaState{},
	}
}

// statesIn returns the states in v, including those that removed topics have left behind.
func statesIn(v *model.View) machineStates {
	states := newMachineStates()
	for topic := range v.Entries() {
		for number, partition := range topic.Entries() {
			tp := model.TP(topic.Name, number)
			if partition.State != model.NoPartitionState {
				states.partitions[tp] = partition.State
			}
			for _, replica := range partition.Replicas {
				if replica.State != model.NoReplicaState {
					states.replicas[model.Replica{TopicPartition: tp, Broker: replica.Broker}] = replica.State
				}
			}
		}
	}
	return states
}

// checkPartitionMove checks that a transition is legal and starts where the previous one ended.
func (c *Checker) checkPartitionMove(move *model.MovePartition) {
	if !slices.Contains(legalPartitionMoves[move.From], move.To) {
		c.report(invLegalTransitions, "%s", move)
	}

	previous, known := c.states.partitions[move.TopicPartition]
	mayStartOver := move.From == model.NonExistentPartition && c.discardsStaleStates()
	if known && previous != move.From && !mayStartOver {
		c.report(invLegalTransitions, "%s, but it was in %s", move, previous)
	}

	c.states.partitions[move.TopicPartition] = move.To
}

// checkReplicaMove checks that a transition is legal and starts where the previous one ended.
func (c *Checker) checkReplicaMove(move *model.MoveReplica) {
	if !slices.Contains(legalReplicaMoves[move.From], move.To) {
		c.report(invLegalTransitions, "%s", move)
	}
	if move.From == model.ReplicaDeletionSuccessful && move.To != model.NonExistentReplica {
		c.report(invDeletedReplicaStaysDeleted, "%s", move)
	}

	previous, known := c.states.replicas[move.Replica]
	mayStartOver := move.From == model.NonExistentReplica && c.discardsStaleStates()
	if known && previous != move.From && !mayStartOver {
		c.report(invLegalTransitions, "%s, but it was in %s", move, previous)
	}

	c.states.replicas[move.Replica] = move.To
	if move.To == model.ReplicaDeletionStarted {
		c.batch.deletionStarted[move.Replica] = true
	}
}

// discardsStaleStates reports whether the engine, unlike Kafka, discards the states of a topic that
// was deleted without its involvement. It does so without a transition, when the topic is recreated.
func (c *Checker) discardsStaleStates() bool { return c.engine.Config().Fix.GhostStates }

// checkStatesMatchTransitions checks that no state has changed without a transition. A partition or
// replica that has had no transition yet may be NonExistent.
func (c *Checker) checkStatesMatchTransitions(actual machineStates) {
	for tp, state := range actual.partitions {
		expected, known := c.states.partitions[tp]
		isInitial := !known && state == model.NonExistentPartition
		if state != expected && !isInitial {
			c.report(invLegalTransitions, "%s is in %s, but was moved to %q", tp, state, expected)
		}
	}

	for replica, state := range actual.replicas {
		expected, known := c.states.replicas[replica]
		isInitial := !known && state == model.NonExistentReplica
		if state != expected && !isInitial {
			c.report(invLegalTransitions, "replica %s is in %s, but was moved to %q", replica, state, expected)
		}
	}
}
