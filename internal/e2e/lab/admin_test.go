package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestAdminRefusesToStart(t *testing.T) {
	t.Run("no cluster", func(t *testing.T) {
		checkStderr(t, runKstate(t, "admin"), clitest.ExitUsage, "which cluster?")
	})
	t.Run("no terminal", func(t *testing.T) {
		_, op := servePlainCluster(t)
		checkStderr(t, op.run("admin"), clitest.ExitUsage, "standard output is not a terminal")
	})
	t.Run("unwritable audit log", func(t *testing.T) {
		out := runKstate(t, "admin --zookeeper h:1 --audit-log", uncreatablePath)
		checkStderr(t, out, clitest.ExitError, "audit log "+uncreatablePath)
	})
	t.Run("bootstrap server without a port", func(t *testing.T) {
		out := runKstate(t, "admin --zookeeper h:1 --bootstrap-server nowhere")
		checkStderr(t, out, clitest.ExitUsage, "must be HOST:PORT")
	})
}
