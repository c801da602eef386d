package model

import "slices"

// An assignmentPool lets partitions with identical replica lists share one ReplicaAssignment.
// Because Kafka places replicas round-robin, n brokers produce only about n² distinct lists,
// regardless of the number of partitions. The zero value is an empty pool.
type assignmentPool map[replicaKey]*ReplicaAssignment

const (
	// maxPooled is the most assignments that a pool holds. It limits the pool to about 2 MB in a
	// cluster whose replica lists rarely repeat.
	maxPooled = 1 << 15
	// maxPooledReplicas is the length of the longest replica list that can be pooled.
	maxPooledReplicas = 5
)

// A replicaKey holds a replica list in a form that can be used as a map key.
type replicaKey struct {
	count   int32
	brokers [maxPooledReplicas]int32
}

// intern returns an assignment that is equal to a. The result may be shared with other partitions,
// so the caller must not modify it.
func (pool *assignmentPool) intern(a ReplicaAssignment) *ReplicaAssignment {
	// A key can't represent a long list, or the replicas that a reassignment adds and removes.
	count := len(a.Replicas)
	if count == 0 || count > maxPooledReplicas || a.IsBeingReassigned() {
		return new(a)
	}

	key := replicaKey{count: int32(count)}
	copy(key.brokers[:], a.Replicas)
	if pooled := (*pool)[key]; pooled != nil {
		return pooled
	}

	// A full pool starts over. The assignments that it has handed out remain valid.
	if *pool == nil || len(*pool) == maxPooled {
		*pool = assignmentPool{}
	}

	// Copy the list, because it may be part of one array that holds the lists of the whole topic.
	// The pool would otherwise keep that array in memory.
	pooled := &ReplicaAssignment{Replicas: slices.Clip(slices.Clone(a.Replicas))}
	(*pool)[key] = pooled
	return pooled
}
