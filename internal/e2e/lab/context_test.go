package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// A saved context remembers its cluster, so it can't be used with another cluster's address.
func TestContextRejectsAnotherCluster(t *testing.T) {
	clitest.UseTempContexts(t)
	saved := clitest.Launch(t, "lab", "--headless", "--brokers", "1")
	other := clitest.Launch(t, "lab", "--headless", "--brokers", "1")
	checkStdout(t, runKstate(t, "context save a --zookeeper", saved.Addr), clitest.ExitOK, "Saved")

	out := runKstate(t, "state --context a --zookeeper", other.Addr)

	checkStderr(t, out, clitest.ExitError, "context a is for another cluster")
}
