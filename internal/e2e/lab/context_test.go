package lab_test

import (
	"testing"

	. "kstate/internal/testkit/clitest"
)

func TestAContextTellsTwoLabsApart(t *testing.T) {
	OwnContexts(t)
	a, b := Launch(t, "lab", "--headless", "--brokers", "1"), Launch(t, "lab", "--headless", "--brokers", "1")
	Kstate(t, "context", "save", "a", "--zookeeper", a.Addr).Check(t, ExitOK, "Saved", "")
	Kstate(t, "state", "--context", "a", "--zookeeper", b.Addr).Check(t, ExitError, "", "context a is for another cluster")
}
