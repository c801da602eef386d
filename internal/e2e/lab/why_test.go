package lab_test

import (
	"testing"

	"kstate/internal/testkit/clitest"
)

// The explanation of a live cluster must be the same as that of its tree file.
func TestWhyOfALiveCluster(t *testing.T) {
	t.Parallel()
	addr := clitest.Serve(t, clitest.LoadReport(t, "20-isr-only-member-dead.json"))
	o := clitest.Kstate(t, "why", "partition", "payments-0", "--json", "--zookeeper", addr)
	o.Check(t, clitest.ExitFound, `"why": [
  "leader-not-live",
  "no-live-isr-member",
  "unclean-election-disabled"
 ]`, "")
}
