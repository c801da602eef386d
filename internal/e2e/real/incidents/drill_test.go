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
		Package:     "-tags real ./internal/e2e/real/incidents",
	}
}

// kstate must tell routine work that is in progress from work that is stuck behind a suspended controller.
func TestRealDrillDuringWork(t *testing.T) {
	const roundsAtOnce, seeds = 1, 2
	site := drill.OnKafka(realkafka.Require(t, "3.9.2"))
	drilltest.CheckWork(t, site, roundsAtOnce, seeds, func(int) drill.Work {
		return drill.Work{Jobs: drilltest.AllJobs, HeldJobs: drill.RequestJobs, LeaderDies: true}
	})
}

// Each round takes back a deletion that a dead broker has blocked, or recreates a topic by hand, and
// then does whatever kstate calls safe.
func TestRealDrillWithUnfinishedDeletions(t *testing.T) {
	// A plan reads "TOPICS | ACTIONS". The letters a to c are brokers 1 to 3, and topics are numbered
	// from 0. So "m1=abc,cab" is a topic with min.insync.replicas=1 and two partitions, and
	// "kill:c delete:0" kills broker 3 and then deletes the first topic.
	//
	// A name must have no comma, because it becomes part of the paths in log.dirs.
	tests := []struct{ name, plan string }{
		{
			name: "controller changes after marker removal",
			plan: "m1=abc,cab m1=ab | kill:c delete:0 unmark:0 stopctl:a movectl elect fix",
		},
		{
			name: "controller dies after marker removal",
			plan: "m1=abc m1=ab | kill:c delete:0 unmark:0 killctl start:a fix",
		},
		{
			name: "deletion cancelled with two brokers down",
			plan: "m1=abc m1=ac | kill:c delete:0 kill:b cancel:0 fix",
		},
		{
			name: "topic recreated by hand",
			plan: "m1=ab m1=abc | recreate:0:cb stopctl:a movectl elect",
		},
	}
	for _, version := range []string{"2.2.2", "3.9.2"} {
		for _, tt := range tests {
			t.Run(version+" "+tt.name, func(t *testing.T) {
				site := drill.OnKafka(realkafka.Require(t, version))
				result := drill.Play(t, site, drilltest.RunKstate, drilltest.MustParsePlan(t, tt.plan))
				t.Logf("%s\n%s", tt.plan, result.Diary)
				if len(result.Violations) > 0 {
					t.Errorf("plan %q violates %v", tt.plan, result.Violations)
				}
			})
		}
	}
}
