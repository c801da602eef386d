package graph

import (
	"strings"

	"kstate/model"
)

// A State is either a partition state or a replica state. At most one of its fields is set.
type State struct {
	Partition model.PartitionState
	Replica   model.ReplicaState
}

func OfPartitions(s model.PartitionState) State { return State{Partition: s} }
func OfReplicas(s model.ReplicaState) State     { return State{Replica: s} }

// String returns Kafka's name for the state.
func (s State) String() string { return s.Partition.String() + s.Replica.String() }

// Short returns the state's name without "Partition" or "Replica".
func (s State) Short() string { return stateWords.Replace(s.String()) }

// Noun returns "replica" for a replica state and "partition" otherwise.
func (s State) Noun() string {
	if s.Replica != model.NoReplicaState {
		return "replica"
	}
	return "partition"
}

// An Edge is a transition from one State to another.
type Edge = model.Edge[State]

var stateWords = strings.NewReplacer("Partition", "", "Replica", "")

// EdgeText formats an edge, as in "Online → Offline".
func EdgeText(e Edge) string { return e.From.Short() + " → " + e.To.Short() }

// Of returns machine m's states, in lifecycle order, and its legal transitions.
func Of(m model.Machine) model.Graph[State] {
	if m == model.PartitionStateMachine {
		return converted(model.PartitionGraph, OfPartitions)
	}
	return converted(model.ReplicaGraph, OfReplicas)
}

var statesOf = map[model.Machine][]State{
	model.PartitionStateMachine: Of(model.PartitionStateMachine).States,
	model.ReplicaStateMachine:   Of(model.ReplicaStateMachine).States,
}

// States returns Of(m).States without rebuilding the graph. The caller must not modify the result.
func States(m model.Machine) []State { return statesOf[m] }

func converted[S comparable](g *model.Graph[S], of func(S) State) (out model.Graph[State]) {
	for i := range g.States {
		out.States = append(out.States, of(g.States[(i+len(g.States)-1)%len(g.States)])) // Kafka numbers NonExistent last
	}
	for _, e := range g.Edges {
		out.Edges = append(out.Edges, Edge{From: of(e.From), To: of(e.To)})
	}
	return out
}

// A Transition is an attempted state change of one partition or replica. For a partition,
// Subject.Broker is model.NoBroker.
type Transition struct {
	Edge
	Subject  model.Replica
	Refused  bool
	Illegal  bool // it was refused because the state machine has no such edge
	Reason   string
	NoLeader string // see model.RefusePartition
}

// MemberName returns the name of replica r, or just its partition's name if r.Broker is
// model.NoBroker.
func MemberName(r model.Replica) string {
	if r.Broker == model.NoBroker {
		return r.TopicPartition.String()
	}
	return r.String()
}

func TransitionOf(s model.Step) (t Transition, ok bool) {
	whole := func(tp model.TopicPartition) model.Replica {
		return model.Replica{TopicPartition: tp, Broker: model.NoBroker}
	}

	switch s := s.(type) {
	case *model.MovePartition:
		edge := Edge{From: OfPartitions(s.From), To: OfPartitions(s.To)}
		return Transition{Edge: edge, Subject: whole(s.TopicPartition), Reason: s.Reason}, true
	case *model.RefusePartition:
		edge := Edge{From: OfPartitions(s.From), To: OfPartitions(s.To)}
		return Transition{Edge: edge, Subject: whole(s.TopicPartition), Refused: true, Illegal: s.Invalid, Reason: s.Reason, NoLeader: s.NoLeader}, true
	case *model.MoveReplica:
		edge := Edge{From: OfReplicas(s.From), To: OfReplicas(s.To)}
		return Transition{Edge: edge, Subject: s.Replica, Reason: s.Reason}, true
	case *model.RefuseReplica:
		edge := Edge{From: OfReplicas(s.From), To: OfReplicas(s.To)}
		return Transition{Edge: edge, Subject: s.Replica, Refused: true, Illegal: s.Invalid, Reason: s.Reason}, true
	}
	return t, false
}
