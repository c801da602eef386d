package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// TestFailoverOfALiveCluster expects the same answer as for the tree file.
func TestFailoverOfALiveCluster(t *testing.T) {
	name := "20-isr-only-member-dead.json"
	address := clitest.Serve(t, clitest.LoadReport(t, name))
	file := clitest.Kstate(t, "failover", "--tree", clitest.Reports+name)
	live := clitest.Kstate(t, "failover", "--zookeeper", address)
	if file.Code != clitest.ExitOK || live.Code != clitest.ExitOK || file.Out != live.Out {
		t.Errorf("exit codes %d and %d:\n%s\n%s%s", file.Code, live.Code, file.Out, live.Out, live.Err)
	}
}
