package model

import (
	"slices"
	"testing"

	"kstate/internal/testkit/cost"
)

// Partitions with equal assignments share one from a pool. The pool must not confuse similar
// assignments, and must not grow beyond maxPooled.
func TestAssignmentPoolKeepsAssignmentsApart(t *testing.T) {
	similar := []ReplicaAssignment{
		{},
		{Replicas: []int32{0}},
		{Replicas: []int32{0, 0}},
		{Replicas: []int32{1, 2}},
		{Replicas: []int32{2, 1}},
		{Replicas: []int32{1, 2, 0}},
		{Replicas: []int32{1, 2}, Adding: []int32{1}},
		{Replicas: []int32{1, 2}, Removing: []int32{2}},
		{Replicas: []int32{1, 2, 3, 4, 5}},
		{Replicas: []int32{1, 2, 3, 4, 5, 6}},
		{Replicas: []int32{1, 2, 3, 4, 5, 7}},
	}
	var overflow []ReplicaAssignment // more distinct assignments than the pool holds
	for n := range int32(maxPooled + 10) {
		overflow = append(overflow, ReplicaAssignment{Replicas: []int32{n % 200, n / 200}})
	}
	// The similar ones are assigned when they are new, when they are pooled, and after the overflow.
	assignments := slices.Concat(similar, similar, overflow, similar)

	c := NewCluster()
	for n, assignment := range assignments {
		c.UpdateAssignment(TP("t", int32(n)), assignment)
	}

	for n, want := range assignments {
		if got := c.Assignment(TP("t", int32(n))); !got.Equal(want) {
			t.Errorf("partition %d: got assignment %v, want %v", n, got, want)
		}
	}
	if got := len(c.assignments); got > maxPooled {
		t.Errorf("got %d pooled assignments, want at most %d", got, maxPooled)
	}
}

// A partition and its three replicas are one heap object, and the assignment is shared.
func TestPartitionAllocatesAboutOneObject(t *testing.T) {
	cost.SkipUnderRace(t)
	const (
		partitions = 10_000
		brokers    = 30
		maxObjects = partitions * 5 / 4
		maxBytes   = partitions * 125
	)
	c := NewCluster()
	replicas := make([]int32, 3)

	objects, bytes := cost.Allocations(func() {
		for n := range int32(partitions) {
			for i := range replicas {
				replicas[i] = (n + int32(i)) % brokers
			}
			c.UpdateAssignment(TP("t", n), ReplicaAssignment{Replicas: replicas})
			for _, broker := range replicas {
				c.PutReplicaState(Replica{TP("t", n), broker}, OnlineReplica)
			}
		}
	})

	if objects > maxObjects {
		t.Errorf("%d partitions allocated %d objects, want at most %d", partitions, objects, maxObjects)
	}
	if bytes > maxBytes {
		t.Errorf("%d partitions allocated %d bytes, want at most %d", partitions, bytes, maxBytes)
	}
}
