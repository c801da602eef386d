package lab_test

import (
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// A ZooKeeper follower may serve stale data, so a command that makes a decision must sync first.
func TestDecisionsDoNotTrustLaggingZooKeeper(t *testing.T) {
	t.Parallel()
	tests := []struct{ line, want string }{
		{"check --if-down 1", "do not stop broker 1"},
		{"reassign --topic orders-of-the-day-0000 --partition 0 --replicas 2,3 --dry-run", "broker 2 is down"},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			out := runKstate(t, tt.line, "--zookeeper-only", "--zookeeper", startLaggingZooKeeper(t))

			if out.Code == clitest.ExitOK {
				t.Error("the command succeeded, want a refusal")
			}
			checkContains(t, "the output", out.Out+out.Err, tt.want)
		})
	}
}

// startLaggingZooKeeper serves a cluster with three brokers, and one partition on brokers 1 and 2. It
// shows that broker 2 has died only after a client's sync request.
func startLaggingZooKeeper(t *testing.T) (addr string) {
	var store *server.Store
	store = server.NewStore(server.Options{Intercept: func(request server.Request) server.Verdict {
		if request.Op == server.OpSync {
			deleteZnode(store, znode.BrokerIDPath(2))
		}
		return server.Verdict{}
	}})

	znodes := clitest.ClusterZnodes(3, 1, 1, func(_, _ int) (replicas []int32, leader int32) { return []int32{1, 2}, 0 })
	session, _ := store.CreateSession(time.Hour)
	broker3AsController := znode.EncodeController(2, 3, 1, -1)
	znodes = append(znodes, server.Znode{Path: znode.ControllerPath, Data: broker3AsController, Owner: session})
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	return clitest.ServeStore(t, store)
}
