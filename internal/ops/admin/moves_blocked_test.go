package admin

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

func TestMoveToDeadBrokerIsBlocked(t *testing.T) {
	const moving = `{"partitions":{"0":[1,2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{"0":[1]},"version":3}`
	move := moveTo("t-0", 2, 3)

	for dead, wantBlocked := range map[int32]bool{1: false, 3: true} {
		cluster := state.NewCluster(state.DefaultConfig())
		cluster.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(moving)})
		for _, id := range model.Without([]int32{1, 2, 3}, []int32{dead}) {
			broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1"}}}
			cluster.Apply(model.Znode{Path: znode.BrokerIDPath(id), Data: znode.EncodeBroker(broker, 5, -1, 1)})
		}

		follower := &reassignmentFollower{targets: []znode.PartitionReassignment{move}}
		if got := follower.Poll(cluster, time.Time{}); got.Blocked != wantBlocked {
			t.Errorf("broker %d is down: got %+v, want blocked = %t", dead, got, wantBlocked)
		}

		verified, _ := VerifyMoves(cluster.View(), follower.targets)
		for _, m := range append(verified, Moves(cluster.View())...) {
			if got := strings.Contains(m.String(), "until you start broker 3"); got != wantBlocked {
				t.Errorf("broker %d is down: got %q, want blocked = %t", dead, m.String(), wantBlocked)
			}
		}
	}
}
