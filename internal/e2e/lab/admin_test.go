package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// belowAFile is a path that cannot be created on any system.
const belowAFile = "doc.go/x"

func TestAdminNeedsATerminal(t *testing.T) {
	clitest.Kstate(t, "admin").Check(t, clitest.ExitUsage, "", "which cluster?")
	_, c := clitest.PlainCluster(t)
	clitest.Kstate(t, "admin", "--zookeeper", c.Addr, "--audit-log", c.Log).Check(t, clitest.ExitUsage, "", "standard output is not a terminal")
	clitest.Kstate(t, "admin", "--zookeeper", "h:1", "--audit-log", belowAFile).Check(t, clitest.ExitError, "", "audit log "+belowAFile)
	clitest.Kstate(t, "admin", "--zookeeper", "h:1", "--bootstrap-server", "nowhere").Check(t, clitest.ExitUsage, "", "must be HOST:PORT")
}
