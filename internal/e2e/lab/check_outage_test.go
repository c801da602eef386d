//go:build unix

package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// newRackedTree returns the znodes of a healthy cluster. Brokers 1 and 2 are in rack a, broker 3 in
// rack b, and broker 4 in rack c. Its topic, orders-of-the-day-0000, has three partitions.
func newRackedTree() *state.File {
	racks := map[int32]string{1: "a", 2: "a", 3: "b", 4: "c"}
	replicas := [][]int32{{1, 2, 3}, {2, 4, 3}, {4}}
	znodes := clitest.ClusterZnodes(int32(len(racks)), 1, len(replicas), func(_, partition int) ([]int32, int32) {
		return replicas[partition], replicas[partition][0]
	})
	znodes = append(znodes, server.Znode{Path: znode.ControllerPath, Data: clitest.ControllerData()})

	tree := &state.File{Config: state.DefaultConfig()}
	for _, node := range znodes {
		ref := znode.ParsePath(node.Path)
		if ref.Kind == znode.BrokerKind {
			// Insert the rack after the registration's opening brace.
			node.Data = fmt.Appendf(nil, `{"rack":%q,%s`, racks[ref.Broker], node.Data[1:])
		}
		ephemeral := ref.Kind == znode.BrokerKind || ref.Kind == znode.ControllerKind
		tree.Znodes = append(tree.Znodes, state.Znode{Path: node.Path, Data: node.Data, Ephemeral: ephemeral})
	}
	return tree
}

func TestCheckIfSeveralBrokersAreDown(t *testing.T) {
	tree := encodeTree(t, newRackedTree())
	tests := []struct {
		name                   string
		flags                  string
		wantCode               int
		wantStdout, wantStderr string
	}{
		{
			name:       "list of brokers",
			flags:      "--if-down 2,1 --override min.insync.replicas=1",
			wantCode:   clitest.ExitOK,
			wantStdout: "safe to stop brokers 1 and 2",
		},
		{
			name:       "rack",
			flags:      "--if-down-rack a --override min.insync.replicas=1",
			wantCode:   clitest.ExitOK,
			wantStdout: "safe to stop brokers 1 and 2",
		},
		{
			name:       "min ISR is unknown",
			flags:      "--if-down-rack a",
			wantCode:   clitest.ExitUnknown,
			wantStderr: "cannot tell whether it is safe to stop brokers 1 and 2",
		},
		{
			name:       "too few replicas would remain",
			flags:      "--if-down-rack a --override min.insync.replicas=2",
			wantCode:   clitest.ExitFound,
			wantStdout: "Waiting will not help: the other brokers have fewer replicas than min.insync.replicas for orders-of-the-day-0000-0",
		},
		{
			name:       "rack and another broker",
			flags:      "--if-down-rack a --if-down 3 --override min.insync.replicas=1",
			wantCode:   clitest.ExitFound,
			wantStdout: "do not stop brokers 1, 2 and 3: 1 partition would go offline: orders-of-the-day-0000-0",
		},
		{
			name:       "only replica",
			flags:      "--if-down 4 --override min.insync.replicas=1",
			wantCode:   clitest.ExitFound,
			wantStdout: "Waiting will not help: no other broker has a replica of orders-of-the-day-0000-2",
		},
		{
			name:       "Prometheus format",
			flags:      "--if-down 1,2 --format prometheus --override min.insync.replicas=1",
			wantCode:   clitest.ExitOK,
			wantStdout: "kstate_may_stop_broker{broker=\"1\"} 1\nkstate_may_stop_broker{broker=\"2\"} 1\n",
		},
		{
			name:       "unknown broker",
			flags:      "--if-down 1,9",
			wantCode:   clitest.ExitError,
			wantStderr: "there is no broker 9",
		},
		{
			name:       "malformed broker ID",
			flags:      "--if-down 1,x",
			wantCode:   clitest.ExitUsage,
			wantStderr: "must be a non-negative whole number",
		},
		{
			name:       "unknown rack",
			flags:      "--if-down-rack d",
			wantCode:   clitest.ExitError,
			wantStderr: "the racks are a, b, c",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			out := runKstateWithInput(t, tree, "check --tree - "+tt.flags)
			out.Check(t, tt.wantCode, tt.wantStdout, tt.wantStderr)
		})
	}
}

// A broker's rack is in its registration, so the rack of a broker that is down is unknown.
func TestCheckIfRackIsDownSkipsDeadBroker(t *testing.T) {
	tree := newRackedTree()
	tree.Znodes = slices.DeleteFunc(tree.Znodes, func(z state.Znode) bool { return z.Path == znode.BrokerIDPath(2) })

	out := runKstateWithInput(t, encodeTree(t, tree), "check --tree - --if-down-rack a --override min.insync.replicas=3")

	checkContains(t, "stdout", out.Out, "a broker that is down, so this skips broker 2")
}
