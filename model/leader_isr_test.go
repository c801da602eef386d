package model

import (
	"slices"
	"testing"
)

func TestReassignToListsTargetReplicasFirst(t *testing.T) {
	original := ReplicaAssignment{Replicas: []int32{1, 2}}

	got := original.ReassignTo([]int32{3, 2})

	checkEqual(t, "replicas", got.Replicas, []int32{3, 2, 1})
	checkEqual(t, "adding", got.Adding, []int32{3})
	checkEqual(t, "removing", got.Removing, []int32{1})
}

// Assignments are shared, so a list that is derived from one must not alias it, even if it is equal.
func TestDerivedReplicaListsAreCopies(t *testing.T) {
	shared := ReplicaAssignment{Replicas: []int32{1, 2, 3}}
	derivedLists := map[string][]int32{
		"Without no broker":        Without(shared.Replicas, nil),
		"Without an absent broker": Without(shared.Replicas, []int32{9}),
		"Without the last broker":  Without(shared.Replicas, []int32{3}),
		"Diff":                     Diff(shared.Replicas, nil),
		"Target":                   shared.Target(),
	}

	for name, derived := range derivedLists {
		clear(derived)
		if !slices.Equal(shared.Replicas, []int32{1, 2, 3}) {
			t.Fatalf("%s: clearing the result changed the assignment to %v", name, shared.Replicas)
		}
	}
}
