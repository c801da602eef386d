package model

import "slices"

// assignmentPool lets partitions with the same replicas share one ReplicaAssignment. Kafka places
// replicas in turn, so n brokers have about n² different lists, however many partitions there are.
type assignmentPool map[replicaKey]*ReplicaAssignment

// replicaKey is a short list of replicas.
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
