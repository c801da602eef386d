//go:build unix

package terminal_test

import (
	"net"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
)

// These tests cover what the dashboard shows in a terminal while it can't reach ZooKeeper.

func TestDashboardSaysThatItIsConnecting(t *testing.T) {
	silent, err := net.Listen("tcp", "127.0.0.1:0") // it never responds
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	addr := silent.Addr().String()

	pane := clitest.OpenPane(t, 120, 24, "observe", "--zookeeper", addr)

	pane.Await(time.Minute, "that it is connecting", clitest.ContainsAll("connecting to ZooKeeper at "+addr))
}

func TestQEndsTheWaitForZooKeeper(t *testing.T) {
	t.Parallel()
	clitest.NeedTmux(t)
	pane := clitest.OpenPane(t, 160, 24, "observe", "--zookeeper", system.ClosedAddress(t))
	waitForText(pane, "q cancels", "connection refused; trying again")

	pane.Keys("q")

	waitForText(pane, "interrupted")
}
