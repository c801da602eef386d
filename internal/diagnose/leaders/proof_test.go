package leaders

import (
	"fmt"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

func TestSplitOffProofs(t *testing.T) {
	const offsets, deadBroker = "__consumer_offsets", 4
	elect := func(topic string, n, from, to int32) command.LeaderChange {
		return command.LeaderChange{
			TopicPartition: model.TP(topic, n), OldLeader: from, Leader: to, Election: model.PreferredStrategy,
		}
	}
	type changes = []command.LeaderChange

	tests := []struct {
		name    string
		changes changes
		want    string
	}{
		{
			name:    "each broker gets one",
			changes: changes{elect("t", 0, 3, 1), elect("t", 1, 3, 1), elect("t", 2, 3, 2), elect("t", 3, 3, 2)},
			want:    "[t-0 t-2]",
		},
		{
			name:    "a single partition needs no proof",
			changes: changes{elect("t", 0, 3, 1), elect("t", 1, 3, 2)},
			want:    "[]",
		},
		{
			name:    "an internal topic is spared",
			changes: changes{elect(offsets, 0, 3, 1), elect("t", 0, 3, 1)},
			want:    "[t-0]",
		},
		{
			name:    "there is only an internal topic",
			changes: changes{elect(offsets, 0, 3, 1), elect(offsets, 1, 3, 1)},
			want:    "[__consumer_offsets-0]",
		},
		{
			name:    "partitions without a working leader have nothing to lose",
			changes: changes{elect("t", 0, model.NoLeader, 1), elect("t", 1, deadBroker, 1), elect("t", 2, 3, 1)},
			want:    "[]",
		},
		{
			name:    "an election that will fail proves nothing",
			changes: changes{elect("t", 0, 1, 1), elect("t", 1, 3, 1), elect("t", 2, 3, 1)},
			want:    "[t-1]",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			proofs, rest := newClusterWithout(t, []int32{deadBroker}).SplitOffProofs(tt.changes)

			var got []model.TopicPartition
			for _, change := range proofs {
				got = append(got, change.TopicPartition)
			}
			if fmt.Sprint(got) != tt.want {
				t.Errorf("got the proofs %v, want %s", got, tt.want)
			}
			if total := len(proofs) + len(rest); total != len(tt.changes) {
				t.Errorf("got %d changes in all, want %d", total, len(tt.changes))
			}
		})
	}
}
