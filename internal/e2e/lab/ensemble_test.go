package lab_test

import (
	"io"
	"net"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestZooKeeperServerOutOfQuorumIsOnlyAWarning(t *testing.T) {
	// One server answers the "srvr" command as ZooKeeper does without a quorum. The other one serves a
	// healthy cluster.
	notServing := clitest.ListenWith(t, func(client net.Conn) {
		command := make([]byte, 4)
		io.ReadFull(client, command)
		if string(command) == "srvr" {
			io.WriteString(client, "This ZooKeeper instance is not currently serving requests\n")
		}
	})
	working := clitest.StartZooKeeperProxy(t, func(client, _ net.Conn) net.Conn { return client })
	both := notServing + "," + working

	// The bad server is reported, but doesn't affect whether a broker may be stopped.
	checkStdout(t, runKstate(t, "check --zookeeper", both), clitest.ExitFound, notServing+" is not serving requests")
	const ifDown = "check --if-down 2 --override min.insync.replicas=1 --zookeeper"
	got := runKstate(t, ifDown, both).Out
	want := runKstate(t, ifDown, working).Out
	if got != want {
		t.Errorf("--if-down with both servers: got %q, want %q", got, want)
	}

	// With only the bad server, kstate explains why it can't read the cluster.
	checkStderr(t, runKstate(t, "audit --zookeeper", notServing), clitest.ExitUnknown, "ZooKeeper has no quorum")
}
