package lab_test

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/clitest"
)

// After its confirmation, a command checks that its plan is still valid. A new topic's placement is
// random, and a drain's depends on the leaders of all topics. Planning either again could therefore give
// a different result, which must not stop the command.
func TestRecheckKeepsConfirmedChoices(t *testing.T) {
	t.Parallel()
	const partitions = 4
	cluster, op := startSkewedLab(t, partitions) // broker 1 leads them all
	lines := []string{
		"elect drain --broker 1 --save " + tempPath(t, "order.json"),
		"topics create --topic new --partitions 3 --replication-factor 2",
	}

	for i, line := range lines {
		giveBroker2FourLeaders := func() {
			op.apply(clitest.ExitOK, fmt.Sprintf("topics create --replica-assignment 2,2,2,2 --topic other%d", i))
		}
		code, output := op.ConfirmAfter(line, giveBroker2FourLeaders)
		if code != clitest.ExitOK {
			t.Errorf("%s: got exit code %d, want %d; output:\n%s", line, code, clitest.ExitOK, output)
		}
	}

	// The drain gave broker 2 its planned share, although that broker had gained other leaders.
	cluster.waitForLeaders(perBroker{broker1: 0, broker2: 2, broker3: 2})
}
