package state

import (
	"testing"

	"kstate/model"
)

// LedBy lists the partitions that would get a new leader if a broker failed. In a testTree (see
// fixture_test.go), broker 1 starts as the leader of t-0 and u-0.

// Each case must remove t-0 from broker 1's list.
func TestLedByOmitsPartitionsThatControllerWouldNotMove(t *testing.T) {
	newerState := stateZnode{leader: 1, isr: []int32{1}, controllerEpoch: 9}.encode()
	tests := []struct {
		name  string
		setup treeChange
	}{
		{"another broker leads", func(tree *testTree) { tree.setLeaderAndISR("t", 2, "1,2,3") }},
		{"leader is not a replica", func(tree *testTree) { tree.assign("t", `"0":[2,3]`) }},
		{"topic is being deleted", func(tree *testTree) { tree.markForDeletion("t") }},
		{"ACL protects the state", func(tree *testTree) { tree.denyWrite(t0StatePath) }},
		{"state has a newer controller epoch", func(tree *testTree) { tree.Apply(newerState) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			checkEqual(t, "LedBy(1)", clusterAfter(tt.setup).LedBy(1), []model.TopicPartition{model.TP("u", 0)})
		})
	}
}
