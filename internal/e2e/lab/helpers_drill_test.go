package lab_test

import (
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// concurrentDrillRounds far exceeds the number of processors, because a round spends most of its time
// waiting for kstate to query the brokers a second time.
const concurrentDrillRounds = 30

// newDrillRunner returns a runner that tests the given kstate on simulated clusters.
func newDrillRunner(kstate drill.Kstate) drilltest.Runner {
	return drilltest.Runner{
		Kstate:      kstate,
		Site:        drill.OnLab(),
		Parallelism: concurrentDrillRounds,
		Package:     "./internal/e2e/lab",
	}
}

// parallelUnlessHeavy runs a drill in parallel with other tests, unless it needs the processors to
// itself: in a thorough run, or with -short, which CI passes when it uses the race detector.
func parallelUnlessHeavy(t *testing.T) {
	if !rounds.Thorough() && !testing.Short() {
		t.Parallel()
	}
}
