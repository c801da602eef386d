package lab_test

import (
	"testing"

	. "kstate/internal/testkit/clitest"
)

// belowAFile is a path that cannot be created on any system.
const belowAFile = "doc.go/x"

func TestAdminNeedsATerminal(t *testing.T) {
	Kstate(t, "admin").Check(t, ExitUsage, "", "which cluster?")
	_, c := PlainCluster(t)
	Kstate(t, "admin", "--zookeeper", c.Addr, "--audit-log", c.Log).Check(t, ExitUsage, "", "standard output is not a terminal")
	Kstate(t, "admin", "--zookeeper", "h:1", "--audit-log", belowAFile).Check(t, ExitError, "", "audit log "+belowAFile)
	Kstate(t, "admin", "--zookeeper", "h:1", "--bootstrap-server", "nowhere").Check(t, ExitUsage, "", "must be HOST:PORT")
}
