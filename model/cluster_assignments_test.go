package model

import (
	"slices"
	"testing"

	"kstate/internal/testkit/cost"
)

func TestEachPartitionHasTheAssignmentThatItWasGiven(t *testing.T) {
	given := []ReplicaAssignment{
		{}, {Replicas: []int32{0}}, {Replicas: []int32{0, 0}}, {Replicas: []int32{1, 2}}, {Replicas: []int32{2, 1}}, {Replicas: []int32{1, 2, 0}},
		{Replicas: []int32{1, 2}, Adding: []int32{1}}, {Replicas: []int32{1, 2}, Removing: []int32{2}},
		{Replicas: []int32{1, 2, 3, 4, 5}}, {Replicas: []int32{1, 2, 3, 4, 5, 6}}, {Replicas: []int32{1, 2, 3, 4, 5, 7}},
	}
	for n := range int32(maxPooled + 10) {
		given = append(given, ReplicaAssignment{Replicas: []int32{n % 200, n / 200}})
	}
	given = slices.Concat(given[:11], given, given[:11])
	c := NewCluster()
	for n, a := range given {
		c.UpdateAssignment(TP("t", int32(n)), a)
	}
	for n, want := range given {
		if got := c.Assignment(TP("t", int32(n))); !got.Equal(want) {
			t.Errorf("partition %d has %v, want %v", n, got, want)
		}
	}
	if len(c.assignments) > maxPooled {
		t.Errorf("the pool has %d assignments", len(c.assignments))
	}
}

// A partition with its three replicas is one object, and shares its assignment.
func TestWhatAPartitionCosts(t *testing.T) {
	cost.SkipUnderRace(t)
	const partitions, brokers = 10_000, 30
	c, ids := NewCluster(), make([]int32, 3)
	objects, bytes := cost.Allocations(func() {
		for n := range int32(partitions) {
			ids[0], ids[1], ids[2] = n%brokers, (n+1)%brokers, (n+2)%brokers
			c.UpdateAssignment(TP("t", n), ReplicaAssignment{Replicas: ids})
			for _, id := range ids {
				c.PutReplicaState(Replica{TP("t", n), id}, OnlineReplica)
			}
		}
	})
	if objects > partitions*5/4 || bytes > 125*partitions {
		t.Errorf("%d objects of %d bytes for %d partitions", objects, bytes, partitions)
	}
}
