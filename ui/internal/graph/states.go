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

// OfPartitions converts a partition state to a State.
func OfPartitions(s model.PartitionState) State { return State{Partition: s} }

// OfReplicas converts a replica state to a State.
func OfReplicas(s model.ReplicaState) State { return State{Replica: s} }

// String returns Kafka's name for the state. The field that isn't set has an empty name.
func (s State) String() string { return s.Partition.String() + s.Replica.String() }

// Short returns the state's name without "Partition" or "Replica".
func (s State) Short() string { return nounRemover.Replace(s.String()) }

var nounRemover = strings.NewReplacer("Partition", "", "Replica", "")

// Noun returns "replica" for a replica state and "partition" otherwise.
func (s State) Noun() string {
	if s.Replica != model.NoReplicaState {
		return "replica"
	}
	return "partition"
}

// An Edge is a transition from one State to another.
type Edge = model.Edge[State]

func partitionEdge(from, to model.PartitionState) Edge {
	return Edge{From: OfPartitions(from), To: OfPartitions(to)}
}

func replicaEdge(from, to model.ReplicaState) Edge {
	return Edge{From: OfReplicas(from), To: OfReplicas(to)}
}

// EdgeText formats an edge, as in "Online → Offline".
func EdgeText(e Edge) string { return e.From.Short() + " → " + e.To.Short() }

// Of returns machine m's states, in lifecycle order, and its legal transitions.
func Of(m model.Machine) model.Graph[State] {
	if m == model.PartitionStateMachine {
		return convertGraph(model.PartitionGraph, OfPartitions)
	}
	return convertGraph(model.ReplicaGraph, OfReplicas)
}

var statesByMachine = map[model.Machine][]State{
	model.PartitionStateMachine: Of(model.PartitionStateMachine).States,
	model.ReplicaStateMachine:   Of(model.ReplicaStateMachine).States,
}

// States returns Of(m).States without rebuilding the graph. The caller must not modify the result.
func States(m model.Machine) []State { return statesByMachine[m] }

// convertGraph converts a graph of partition or replica states to a graph of States.
func convertGraph[S comparable](g *model.Graph[S], toState func(S) State) model.Graph[State] {
	var converted model.Graph[State]

	// Kafka numbers the NonExistent state last, but the lifecycle starts with it.
	last := len(g.States) - 1
	converted.States = append(converted.States, toState(g.States[last]))
	for _, s := range g.States[:last] {
		converted.States = append(converted.States, toState(s))
	}

	for _, e := range g.Edges {
		converted.Edges = append(converted.Edges, Edge{From: toState(e.From), To: toState(e.To)})
	}
	return converted
}

// A Transition is an attempted state change of one partition or replica. For a partition,
// Subject.Broker is model.NoBroker.
type Transition struct {
	Edge
	Subject  model.Replica
	Refused  bool // the state did not change
	Illegal  bool // it was refused because the state machine has no such edge
	Reason   string
	NoLeader string // why an election found no leader, if that is why the change was refused
}

// MemberName returns the name of replica r, or just its partition's name if r.Broker is
// model.NoBroker.
func MemberName(r model.Replica) string {
	if r.Broker == model.NoBroker {
		return r.TopicPartition.String()
	}
	return r.String()
}

// TransitionOf returns the state change that a step makes or rejects. It returns false for any
// other kind of step.
func TransitionOf(step model.Step) (Transition, bool) {
	switch step := step.(type) {
	case *model.MovePartition:
		return Transition{
			Edge:    partitionEdge(step.From, step.To),
			Subject: partitionSubject(step.TopicPartition),
			Reason:  step.Reason,
		}, true
	case *model.RefusePartition:
		return Transition{
			Edge:     partitionEdge(step.From, step.To),
			Subject:  partitionSubject(step.TopicPartition),
			Refused:  true,
			Illegal:  step.Invalid,
			Reason:   step.Reason,
			NoLeader: step.NoLeader,
		}, true
	case *model.MoveReplica:
		return Transition{
			Edge:    replicaEdge(step.From, step.To),
			Subject: step.Replica,
			Reason:  step.Reason,
		}, true
	case *model.RefuseReplica:
		return Transition{
			Edge:    replicaEdge(step.From, step.To),
			Subject: step.Replica,
			Refused: true,
			Illegal: step.Invalid,
			Reason:  step.Reason,
		}, true
	}
	return Transition{}, false
}

// partitionSubject returns the Transition.Subject that stands for a whole partition.
func partitionSubject(tp model.TopicPartition) model.Replica {
	return model.Replica{TopicPartition: tp, Broker: model.NoBroker}
}
