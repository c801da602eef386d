package lab_test

import (
	"testing"

	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// The drill injects random faults into a simulated cluster, follows kstate's advice, and checks
// kstate's claims against what clients experience. See docs/dev/drill.md.
func TestDrill(t *testing.T) {
	parallelUnlessHeavy(t)
	lastSeed := rounds.Tiered(6, 15, 500)
	newDrillRunner(drilltest.RunKstate).CheckSeeds(t, 1, lastSeed) // fails if any of these rounds goes wrong
}

// The same holds for an operator who passes --zookeeper-only, as far as the znodes can show it.
func TestDrillWithZooKeeperOnly(t *testing.T) {
	parallelUnlessHeavy(t)
	runner := newDrillRunner(drilltest.RunKstate)
	runner.Site = runner.Site.WithZooKeeperOnly()
	runner.CheckSeeds(t, 1, rounds.Tiered(6, 15, 500))
}
