package model

import "testing"

func TestReassignToListsTargetReplicasFirst(t *testing.T) {
	original := ReplicaAssignment{Replicas: []int32{1, 2}}

	got := original.ReassignTo([]int32{3, 2})

	checkEqual(t, "replicas", got.Replicas, []int32{3, 2, 1})
	checkEqual(t, "adding", got.Adding, []int32{3})
	checkEqual(t, "removing", got.Removing, []int32{1})
}
