package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestAContextTellsTwoLabsApart(t *testing.T) {
	clitest.OwnContexts(t)
	a, b := clitest.Launch(t, "lab", "--headless", "--brokers", "1"), clitest.Launch(t, "lab", "--headless", "--brokers", "1")
	clitest.Kstate(t, "context", "save", "a", "--zookeeper", a.Addr).Check(t, clitest.ExitOK, "Saved", "")
	clitest.Kstate(t, "state", "--context", "a", "--zookeeper", b.Addr).Check(t, clitest.ExitError, "", "context a is for another cluster")
}
