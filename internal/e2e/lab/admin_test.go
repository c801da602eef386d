package lab_test

import (
	"testing"

	. "kstate/internal/testkit/clitest"
)

func TestAdminNeedsATerminal(t *testing.T) {
	Kstate(t, "admin").Check(t, ExitUsage, "", "which cluster?")
	_, c := PlainCluster(t)
	Kstate(t, "admin", "--zookeeper", c.Addr, "--audit-log", c.Log).Check(t, ExitUsage, "", "standard output is not a terminal")
	Kstate(t, "admin", "--zookeeper", "h:1", "--audit-log", "/dev/null/x").Check(t, ExitError, "", "audit log /dev/null/x")
	Kstate(t, "admin", "--zookeeper", "h:1", "--bootstrap-server", "nowhere").Check(t, ExitUsage, "", "must be HOST:PORT")
}
