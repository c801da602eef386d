package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
	"kstate/ui/internal/story"
)

func TestReplicaSignsFollowAChangeOfLeader(t *testing.T) {
	for _, c := range []struct {
		what   string
		frame  *model.Frame
		change story.LeaderChange
		want   [3]ReplicaSign // on brokers 1 to 3
	}{
		{"chosen", sample.LabFrame(), story.LeaderChange{From: 2, To: 3}, [3]ReplicaSign{inSyncSign, leaderSign, nextLeaderSign}},
		{"elected", sample.LabFrame(), story.LeaderChange{From: 2, To: 3, Elected: true}, [3]ReplicaSign{inSyncSign, oldLeaderSign, newLeaderSign}},
		{"the same", sample.LabFrame(), story.LeaderChange{From: 2, To: 2, Elected: true}, [3]ReplicaSign{inSyncSign, leaderSign, inSyncSign}},
		{"from a dead broker", sample.OfflineFrame(), story.LeaderChange{From: 2, To: 3}, [3]ReplicaSign{outOfSyncSign, deadLeaderSign, nextLeaderSign}},
	} {
		row, _ := existingRow(c.frame, model.TP("orders", 1))
		row.change = &c.change
		for i, want := range c.want {
			if got := row.sign(c.frame, int32(i+1)); got != want {
				t.Errorf("%s: broker %d has %v, want %v", c.what, i+1, got, want)
			}
		}
	}
}
