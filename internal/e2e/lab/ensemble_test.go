package lab_test

import (
	"io"
	"net"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestAZooKeeperServerThatIsOutIsOnlyAWarning(t *testing.T) {
	lonely := clitest.ListenWith(t, func(client net.Conn) {
		word := make([]byte, 4)
		if io.ReadFull(client, word); string(word) == "srvr" {
			io.WriteString(client, "This ZooKeeper instance is not currently serving requests\n")
		}
	})
	whole := clitest.ProxyTo(t, func(client, _ net.Conn) net.Conn { return client })
	both := lonely + "," + whole
	clitest.Kstate(t, "check", "--zookeeper", both).Check(t, clitest.ExitFound, lonely+" is not serving requests", "")
	ifDown := func(address string) string {
		return clitest.Kstate(t, "check", "--if-down", "2", "--override", "min.insync.replicas=1", "--zookeeper", address).Out
	}
	if got, want := ifDown(both), ifDown(whole); got != want {
		t.Errorf("--if-down says %q, want %q", got, want)
	}
	clitest.Kstate(t, "audit", "--zookeeper", lonely).Check(t, clitest.ExitUnknown, "", "ZooKeeper has no quorum")
}
