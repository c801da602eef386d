//go:build real

package incidents_test

import (
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/realkafka"
)

const thisPackage = "-tags real ./internal/e2e/real/incidents"

func TestRealDrill(t *testing.T) {
	drilltest.Driller{Kstate: drilltest.DrilledKstate, Site: drill.OnKafka(realkafka.Require(t, "3.9.2")), AtOnce: 1, Package: thisPackage}.Hold(t, 1, 3)
}

func TestRealDrillOnOlderReleases(t *testing.T) {
	drilltest.Driller{Kstate: drilltest.DrilledKstate, Site: drill.OnKafka(realkafka.Require(t, "2.4.1")), AtOnce: 1, Package: thisPackage}.Hold(t, 4, 6)
}

func TestRealDrillDuringWork(t *testing.T) {
	drilltest.HoldWork(t, drill.OnKafka(realkafka.Require(t, "3.9.2")), 1, 2, func(int) drill.Work {
		return drill.Work{Jobs: drilltest.AllJobs, Held: drill.Requests, LeaderDies: true}
	})
}

// Each round takes back a deletion that a dead broker has blocked, or recreates a topic by hand, and then does whatever
// kstate calls safe.
func TestRealDrillOfUnfinishedDeletions(t *testing.T) {
	for _, release := range []string{"2.2.2", "3.9.2"} {
		for _, line := range []string{
			"m1=abc,cab m1=ab | kill:c delete:0 unmark:0 stopctl:a movectl elect fix",
			"m1=abc m1=ab | kill:c delete:0 unmark:0 killctl start:a fix",
			"m1=abc m1=ac | kill:c delete:0 kill:b cancel:0 fix",
			"m1=ab m1=abc | recreate:0:cb stopctl:a movectl elect",
		} {
			t.Run(release, func(t *testing.T) {
				r := drill.Play(t, drill.OnKafka(realkafka.Require(t, release)), drilltest.DrilledKstate, drilltest.DrillPlan(t, line))
				t.Logf("%s\n%s", line, r.Diary)
				if len(r.Wrong) > 0 {
					t.Errorf("%s violates %v", line, r.Wrong)
				}
			})
		}
	}
}
