package state

import (
	"testing"

	"kstate/model"
)

func TestBytesToCopyAreMeasuredOnReplicasInSync(t *testing.T) {
	const target = 3
	sizes := brokersReportSizes(map[int32]int64{1: 500, 2: 400, target: 100})
	silent := func(id int32) treeChange { return func(tree *testTree) { delete(tree.Brokers.Brokers, id) } }

	tests := []struct {
		name   string
		change treeChange
		want   int64
	}{
		{name: "the leader responds", want: 400},
		{name: "only its follower does", change: silent(1), want: 300},
		{name: "neither does", change: inOrder(silent(1), silent(2)), want: Unknown},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := clusterAfter(stateChanges("t", 1, 1, "1,2"), sizes, tt.change)

			checkEqual(t, "bytes", s.BytesToCopy(model.TP("t", 0), target), tt.want)
		})
	}
}
