package state

import (
	"fmt"
	"testing"

	"kstate/model"
)

func TestCancellationLetsOnlyTheSoleHolderLead(t *testing.T) {
	replicas := []int32{1, 2, 3}
	deleted := model.LeaderAndIsr{Leader: model.NoLeader, ISR: []int32{2}}
	untouched := model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2}}

	tests := []struct {
		name         string
		state        model.LeaderAndIsr
		emptied      []int32
		wantISR      string
		wantElection bool
	}{
		{name: "the deletion has not begun", state: untouched, emptied: []int32{1}, wantISR: "[1 2]"},
		{name: "one holder", state: deleted, emptied: []int32{1, 2}, wantISR: "[3]"},
		{name: "two holders, one of them in sync", state: deleted, emptied: []int32{1}, wantISR: "[]", wantElection: true},
		{name: "two holders, neither in sync", state: deleted, emptied: []int32{2}, wantISR: "[]", wantElection: true},
		{name: "no holder", state: deleted, emptied: replicas, wantISR: "[]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := CancellationOf(&tt.state, replicas, tt.emptied)

			checkEqual(t, "ISR", fmt.Sprint(got.ISR), tt.wantISR)
			checkEqual(t, "needs an election", got.NeedsElection(), tt.wantElection)
		})
	}
}
