package ui

import (
	"strings"

	"kstate/model"
)

// machineState is a state of either machine. At most one of its fields is set.
type machineState struct {
	partition model.PartitionState
	replica   model.ReplicaState
}

func ofPartitions(s model.PartitionState) machineState { return machineState{partition: s} }
func ofReplicas(s model.ReplicaState) machineState     { return machineState{replica: s} }

// String is Kafka's name.
func (s machineState) String() string { return s.partition.String() + s.replica.String() }

// short is the name without "Partition" or "Replica".
func (s machineState) short() string { return stateWords.Replace(s.String()) }

// noun is what can be in the state.
func (s machineState) noun() string {
	if s.replica != model.NoReplicaState {
		return "replica"
	}
	return "partition"
}

// edge leads from one state to another.
type edge = model.Edge[machineState]

var stateWords = strings.NewReplacer("Partition", "", "Replica", "")

// edgeText is "Online → Offline".
func edgeText(e edge) string { return e.From.short() + " → " + e.To.short() }

// graphOf is the legal graph of a machine, with its states in the order of a life.
func graphOf(m model.Machine) model.Graph[machineState] {
	if m == model.PartitionStateMachine {
		return converted(model.PartitionGraph, ofPartitions)
	}
	return converted(model.ReplicaGraph, ofReplicas)
}

func converted[S comparable](g *model.Graph[S], of func(S) machineState) (out model.Graph[machineState]) {
	for i := range g.States {
		out.States = append(out.States, of(g.States[(i+len(g.States)-1)%len(g.States)])) // Kafka numbers NonExistent last
	}
	for _, e := range g.Edges {
		out.Edges = append(out.Edges, edge{From: of(e.From), To: of(e.To)})
	}
	return out
}

// transition is a step of either machine. That of a partition has model.NoBroker.
type transition struct {
	edge
	subject model.Replica
	refused bool
	reason  string
}

// memberName is that of a replica, or with model.NoBroker of a partition.
func memberName(r model.Replica) string {
	if r.Broker == model.NoBroker {
		return r.TopicPartition.String()
	}
	return r.String()
}

func transitionOf(s model.Step) (t transition, ok bool) {
	whole := func(tp model.TopicPartition) model.Replica {
		return model.Replica{TopicPartition: tp, Broker: model.NoBroker}
	}
	switch s := s.(type) {
	case *model.MovePartition:
		return transition{edge{From: ofPartitions(s.From), To: ofPartitions(s.To)}, whole(s.TopicPartition), false, s.Reason}, true
	case *model.RefusePartition:
		return transition{edge{From: ofPartitions(s.From), To: ofPartitions(s.To)}, whole(s.TopicPartition), true, s.Reason}, true
	case *model.MoveReplica:
		return transition{edge{From: ofReplicas(s.From), To: ofReplicas(s.To)}, s.Replica, false, s.Reason}, true
	case *model.RefuseReplica:
		return transition{edge{From: ofReplicas(s.From), To: ofReplicas(s.To)}, s.Replica, true, s.Reason}, true
	}
	return t, false
}
