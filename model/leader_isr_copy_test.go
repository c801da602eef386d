package model

import (
	"slices"
	"testing"
)

func TestADerivedReplicaListIsACopy(t *testing.T) {
	shared := ReplicaAssignment{Replicas: []int32{1, 2, 3}}
	for name, derived := range map[string][]int32{
		"Without nothing":    Without(shared.Replicas, nil),
		"Without a stranger": Without(shared.Replicas, []int32{9}),
		"Without the last":   Without(shared.Replicas, []int32{3}),
		"Diff":               Diff(shared.Replicas, nil),
		"Target":             shared.Target(),
	} {
		clear(derived)
		if !slices.Equal(shared.Replicas, []int32{1, 2, 3}) {
			t.Fatalf("changing the result of %s changed the assignment to %v", name, shared.Replicas)
		}
	}
}
