package model

import (
	"fmt"
	"slices"
)

// A PartitionState is a state in the controller's partition state machine. The values are one
// higher than Kafka's, so that zero can mean unknown.
// Kafka: kafka.controller.PartitionState.
type PartitionState uint8

const (
	NoPartitionState PartitionState = iota
	NewPartition
	OnlinePartition
	OfflinePartition
	NonExistentPartition
)

// PartitionStates lists the four partition states in Kafka's numeric order.
var PartitionStates = []PartitionState{NewPartition, OnlinePartition, OfflinePartition, NonExistentPartition}

var partitionStateNames = [...]string{
	NewPartition:         "NewPartition",
	OnlinePartition:      "OnlinePartition",
	OfflinePartition:     "OfflinePartition",
	NonExistentPartition: "NonExistentPartition",
}

// String returns Kafka's name for the state, or "" for NoPartitionState.
func (s PartitionState) String() string { return partitionStateNames[s] }

// A ReplicaState is a state in the controller's replica state machine. The values 1 to 7 match
// Kafka's, and zero means unknown.
// Kafka: kafka.controller.ReplicaState.
type ReplicaState uint8

const (
	NoReplicaState ReplicaState = iota
	NewReplica
	OnlineReplica
	OfflineReplica
	ReplicaDeletionStarted
	ReplicaDeletionSuccessful
	ReplicaDeletionIneligible
	NonExistentReplica
)

// ReplicaStates lists the seven replica states in Kafka's numeric order.
var ReplicaStates = []ReplicaState{
	NewReplica,
	OnlineReplica,
	OfflineReplica,
	ReplicaDeletionStarted,
	ReplicaDeletionSuccessful,
	ReplicaDeletionIneligible,
	NonExistentReplica,
}

var replicaStateNames = [...]string{
	NewReplica:                "NewReplica",
	OnlineReplica:             "OnlineReplica",
	OfflineReplica:            "OfflineReplica",
	ReplicaDeletionStarted:    "ReplicaDeletionStarted",
	ReplicaDeletionSuccessful: "ReplicaDeletionSuccessful",
	ReplicaDeletionIneligible: "ReplicaDeletionIneligible",
	NonExistentReplica:        "NonExistentReplica",
}

// String returns Kafka's name for the state, or "" for NoReplicaState.
func (s ReplicaState) String() string { return replicaStateNames[s] }

// An Edge is a transition from one state to another.
type Edge[S comparable] struct{ From, To S }

// A Graph holds a state machine's states and legal transitions. The dashboard draws these
// transitions, and the engine rejects all others.
type Graph[S comparable] struct {
	States []S
	Edges  []Edge[S]
}

// Allows reports whether the transition from the first state to the second is legal.
func (g *Graph[S]) Allows(from, to S) bool {
	return slices.Contains(g.Edges, Edge[S]{From: from, To: to})
}

// Before returns the states that have a legal transition to the given state, in the order of g.States.
// Kafka: PartitionState.validPreviousStates, ReplicaState.validPreviousStates.
func (g *Graph[S]) Before(to S) []S {
	var previous []S
	for _, from := range g.States {
		if g.Allows(from, to) {
			previous = append(previous, from)
		}
	}
	return previous
}

// PartitionGraph holds the 8 legal transitions of the partition state machine.
var PartitionGraph = &Graph[PartitionState]{
	States: PartitionStates,
	Edges: []Edge[PartitionState]{
		{NonExistentPartition, NewPartition},

		{NewPartition, OnlinePartition},
		{NewPartition, OfflinePartition},

		{OnlinePartition, OnlinePartition},
		{OnlinePartition, OfflinePartition},

		{OfflinePartition, OnlinePartition},
		{OfflinePartition, OfflinePartition},
		{OfflinePartition, NonExistentPartition},
	},
}

// ReplicaGraph holds the 14 legal transitions of the replica state machine.
var ReplicaGraph = &Graph[ReplicaState]{
	States: ReplicaStates,
	Edges: []Edge[ReplicaState]{
		{NonExistentReplica, NewReplica},

		{NewReplica, OnlineReplica},
		{NewReplica, OfflineReplica},

		{OnlineReplica, OnlineReplica},
		{OnlineReplica, OfflineReplica},

		{OfflineReplica, OnlineReplica},
		{OfflineReplica, OfflineReplica},
		{OfflineReplica, ReplicaDeletionStarted},
		{OfflineReplica, ReplicaDeletionIneligible},

		{ReplicaDeletionStarted, ReplicaDeletionSuccessful},
		{ReplicaDeletionStarted, ReplicaDeletionIneligible},

		{ReplicaDeletionSuccessful, NonExistentReplica},

		{ReplicaDeletionIneligible, OnlineReplica},
		{ReplicaDeletionIneligible, OfflineReplica},
	},
}

// Parse returns the state with the given Kafka name, such as "OnlinePartition", and reports whether
// there is one. S must implement fmt.Stringer, as PartitionState and ReplicaState do.
func (g *Graph[S]) Parse(name string) (state S, ok bool) {
	for _, s := range g.States {
		if any(s).(fmt.Stringer).String() == name {
			return s, true
		}
	}
	return state, false
}
