package model

// A Transition is a state change that the operator has requested for a partition or a replica. If
// Broker is NoBroker, it applies to the partition, and ToPartition is the target state. Otherwise
// it applies to that broker's replica, and ToReplica is the target state.
type Transition struct {
	TopicPartition
	Broker      int32
	ToPartition PartitionState
	ToReplica   ReplicaState
}

// NoBroker is the broker ID that means "no broker".
const NoBroker int32 = -1

// Replica returns the replica that t applies to. It is meaningful only if t.Broker is not NoBroker.
func (t Transition) Replica() Replica {
	return Replica{TopicPartition: t.TopicPartition, Broker: t.Broker}
}

// String returns the partition or replica and its target state, such as "orders-0 to NewPartition".
func (t Transition) String() string {
	if t.Broker == NoBroker {
		return t.TopicPartition.String() + " to " + t.ToPartition.String()
	}
	return t.Replica().String() + " to " + t.ToReplica.String()
}

// Illegal reports whether the state machine would reject t, given the current state in v. It
// returns false if the current or target state is unknown.
func (t Transition) Illegal(v *View) bool {
	if t.Broker == NoBroker {
		from := v.PartitionState(t.TopicPartition)
		bothKnown := from != NoPartitionState && t.ToPartition != NoPartitionState
		return bothKnown && !PartitionGraph.Allows(from, t.ToPartition)
	}

	from := v.ReplicaState(t.Replica())
	bothKnown := from != NoReplicaState && t.ToReplica != NoReplicaState
	return bothKnown && !ReplicaGraph.Allows(from, t.ToReplica)
}
