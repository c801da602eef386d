//go:build real

package incidents_test

import (
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/realkafka"
)

// These tests run the drill on real Kafka. A round of the drill breaks a cluster at random, follows
// kstate's advice until the cluster is healthy, and checks that no records were lost unannounced.
// docs/dev/drill.md describes it in full.

// Each seed gives one round.
func TestRealDrill(t *testing.T) {
	const firstSeed, lastSeed = 1, 3
	newDrillRunner(t, "3.9.2").CheckSeeds(t, firstSeed, lastSeed)
}

func TestRealDrillOnOlderReleases(t *testing.T) {
	const firstSeed, lastSeed = 4, 6
	newDrillRunner(t, "2.4.1").CheckSeeds(t, firstSeed, lastSeed)
}

func newDrillRunner(t *testing.T, version string) drilltest.Runner {
	return drilltest.Runner{
		Kstate:      drilltest.RunKstate,
		Site:        drill.OnKafka(realkafka.Require(t, version)),
		Parallelism: 1,
		Package:     "-tags real ./internal/e2e/real/incidents", // for the command that repeats a failed round
	}
}

// kstate must tell routine work that is in progress from work that is stuck behind a suspended controller.
func TestRealDrillDuringWork(t *testing.T) {
	const roundsAtOnce, seeds = 1, 2
	site := drill.OnKafka(realkafka.Require(t, "3.9.2"))
	drilltest.CheckWork(t, site, roundsAtOnce, seeds, func(int) drill.Work {
		return drill.Work{
			Jobs:       drilltest.AllJobs, // these run normally
			HeldJobs:   drill.RequestJobs, // these run while the controller is suspended
			LeaderDies: true,              // at the start, also while the controller is suspended
		}
	})
}
