package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/zkwatch"
)

// A busyCluster is a simulated cluster on which every kind of change has something to do, with an
// operator to run the commands. clitest.BusyLab lists its brokers and topics.
type busyCluster struct {
	*clitest.BusyLab
	op        operator
	orderFile string // a path for the --save flag of elect drain and elect balance
}

// startBusyCluster starts a busyCluster. The seed determines the assignment of topic t.
func startBusyCluster(t *testing.T, seed int) busyCluster {
	busy := clitest.StartBusyLab(t, uint64(seed))
	return busyCluster{BusyLab: busy, op: operator{busy.Changer}, orderFile: tempPath(t, "order.json")}
}

// expand replaces $BROKER4 in a command line with that broker's address, and $ORDER_FILE with orderFile.
func (c busyCluster) expand(line string) string {
	endpoint := c.Frame().View.Broker(4).Endpoints[0]
	broker4 := fmt.Sprintf("%s:%d", endpoint.Host, endpoint.Port)
	return strings.NewReplacer("$BROKER4", broker4, "$ORDER_FILE", c.orderFile).Replace(line)
}

// readWhenSettled waits until the controller is idle, and reads the cluster from ZooKeeper.
func (c busyCluster) readWhenSettled() *state.Cluster {
	c.AwaitSettled()
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: c.op.Addr}}
	snap, err := live.Snapshot(c.T.Context(), source.ControllerZnodes)
	if err != nil {
		c.T.Fatal(err)
	}
	return state.ClusterOf(snap)
}
