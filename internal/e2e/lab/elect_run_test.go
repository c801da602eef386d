package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// If a preferred replica is down, the election must give that as the reason, rather than something
// derived from znodes that it hasn't read, such as the controller epoch.
func TestImpossibleElectionNamesDeadBroker(t *testing.T) {
	t.Parallel()
	cluster := startLab(t)
	cluster.killBroker(3)
	op := newOperator(t, cluster.addr())

	// There is nothing to confirm, so the command doesn't prompt.
	out := op.run("elect run --topic orders")
	checkStderr(t, out, clitest.ExitFound, "no leader can be elected now")

	result := op.apply(clitest.ExitFound, "elect run --strategy preferred --topic orders")
	checkContains(t, "the outcome", result.Outcome.Text, "broker 3")
	checkOmits(t, "the outcome", result.Outcome.Text, "epoch")
}
