package lab_test

import (
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// labsAtOnce is far more than there are processors: a round mostly waits for kstate's second look at the brokers.
const labsAtOnce = 30

func TestDrill(t *testing.T) {
	parallelIfFew(t)
	seeds := rounds.Tiered(6, 15, 500)
	drilltest.Driller{Kstate: drilltest.DrilledKstate, Site: drill.OnLab(), AtOnce: labsAtOnce, Package: "./internal/e2e/lab"}.Hold(t, 1, seeds)
}

// parallelIfFew lets a drill wait beside other tests. The labs of a thorough run, and those of the race stage
// (-short), need the processors for themselves.
func parallelIfFew(t *testing.T) {
	if !rounds.Thorough() && !testing.Short() {
		t.Parallel()
	}
}
