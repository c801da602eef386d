package model

// The dashboard draws the partition and replica state machines as graphs, in which each transition
// is an edge. This file picks the edges to highlight from the history's records of steps.

// A PartitionEdge is a state transition of a particular partition.
type PartitionEdge struct {
	Edge[PartitionState]
	Subject  TopicPartition
	Refused  bool // the transition is illegal, or it was attempted and failed
	Inferred bool // inferred by observing another controller, so not certain
}

// A ReplicaEdge is a state transition of a particular replica. Its flags are the same as a
// PartitionEdge's.
type ReplicaEdge struct {
	Edge[ReplicaState]
	Subject  Replica
	Refused  bool
	Inferred bool
}

// Edges holds the last and next transitions, which the dashboard highlights in its state graphs.
// Each may be nil.
type Edges struct {
	LastPartition, ProposedPartition *PartitionEdge
	LastReplica, ProposedReplica     *ReplicaEdge
}

// Take stores r as the most recent partition or replica transition. It does nothing if r isn't a transition.
func (e *Edges) Take(r *Record) {
	if edge := partitionEdge(r); edge != nil {
		e.LastPartition = edge
	}
	if edge := replicaEdge(r); edge != nil {
		e.LastReplica = edge
	}
}

// Before returns a copy of e that shows next, the record of the next step, as the proposed transition.
func (e Edges) Before(next *Record) Edges {
	e.ProposedPartition = partitionEdge(next)
	e.ProposedReplica = replicaEdge(next)
	return e
}

// partitionEdge returns the partition transition that r records, or nil if it records something else.
func partitionEdge(r *Record) *PartitionEdge {
	switch step := r.Step.(type) {
	case *MovePartition:
		return &PartitionEdge{
			Edge:     Edge[PartitionState]{From: step.From, To: step.To},
			Subject:  step.TopicPartition,
			Inferred: r.Inferred,
		}
	case *RefusePartition:
		return &PartitionEdge{
			Edge:     Edge[PartitionState]{From: step.From, To: step.To},
			Subject:  step.TopicPartition,
			Refused:  true,
			Inferred: r.Inferred,
		}
	}
	return nil
}

// replicaEdge returns the replica transition that r records, or nil if it records something else.
func replicaEdge(r *Record) *ReplicaEdge {
	switch step := r.Step.(type) {
	case *MoveReplica:
		return &ReplicaEdge{
			Edge:     Edge[ReplicaState]{From: step.From, To: step.To},
			Subject:  step.Replica,
			Inferred: r.Inferred,
		}
	case *RefuseReplica:
		return &ReplicaEdge{
			Edge:     Edge[ReplicaState]{From: step.From, To: step.To},
			Subject:  step.Replica,
			Refused:  true,
			Inferred: r.Inferred,
		}
	}
	return nil
}
