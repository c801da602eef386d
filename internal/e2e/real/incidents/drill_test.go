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
