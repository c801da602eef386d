package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/story"
)

// The grid marks the old and new leaders of a partition during an election. The partition here is
// orders-1, which has replicas on brokers 1 to 3. Broker 2 leads it, but is down in OfflineFrame.
func TestReplicaSignsFollowLeaderChange(t *testing.T) {
	tests := []struct {
		name   string
		frame  *frame.Frame
		change story.LeaderChange
		want   map[int32]ReplicaSign // by broker
	}{
		{
			name:   "chosen but not yet elected",
			frame:  sample.LabFrame(),
			change: story.LeaderChange{From: 2, To: 3},
			want:   map[int32]ReplicaSign{1: inSyncSign, 2: leaderSign, 3: nextLeaderSign},
		},
		{
			name:   "elected",
			frame:  sample.LabFrame(),
			change: story.LeaderChange{From: 2, To: 3, Elected: true},
			want:   map[int32]ReplicaSign{1: inSyncSign, 2: oldLeaderSign, 3: newLeaderSign},
		},
		{
			name:   "same leader elected again",
			frame:  sample.LabFrame(),
			change: story.LeaderChange{From: 2, To: 2, Elected: true},
			want:   map[int32]ReplicaSign{1: inSyncSign, 2: leaderSign, 3: inSyncSign},
		},
		{
			name:   "old leader is dead",
			frame:  sample.OfflineFrame(),
			change: story.LeaderChange{From: 2, To: 3},
			want:   map[int32]ReplicaSign{1: outOfSyncSign, 2: deadLeaderSign, 3: nextLeaderSign},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			row, _ := existingRow(tt.frame, model.TP("orders", 1))
			row.change = &tt.change

			for broker, want := range tt.want {
				if got := row.sign(tt.frame, broker); got != want {
					t.Errorf("sign for broker %d = %v, want %v", broker, got, want)
				}
			}
		})
	}
}
