package model

import "slices"

// An assignmentPool lets partitions with identical replica lists share one ReplicaAssignment.
// Because Kafka places replicas round-robin, n brokers produce only about n² distinct lists,
// regardless of the number of partitions.
type assignmentPool map[replicaKey]*ReplicaAssignment

// A replicaKey holds a list of up to five replicas in a form that can be used as a map key.
type replicaKey struct {
	n   int32
	ids [5]int32
}

// maxPooled bounds the pool at about 2 MB, for a cluster whose lists hardly repeat.
const maxPooled = 1 << 15

// intern returns an assignment that is equal to a, and must never be changed.
func (pool *assignmentPool) intern(a ReplicaAssignment) *ReplicaAssignment {
	key := replicaKey{n: int32(len(a.Replicas))}
	if key.n == 0 || copy(key.ids[:], a.Replicas) < len(a.Replicas) || a.IsBeingReassigned() {
		return new(a)
	}
	if known := (*pool)[key]; known != nil {
		return known
	}
	if *pool == nil || len(*pool) == maxPooled {
		*pool = assignmentPool{}
	}
	// The list is copied, or it would keep those of its whole topic in memory.
	fresh := &ReplicaAssignment{Replicas: slices.Clip(slices.Clone(a.Replicas))}
	(*pool)[key] = fresh
	return fresh
}
