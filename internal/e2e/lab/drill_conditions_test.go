package lab_test

import (
	"math/rand/v2"
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// Each condition of a broker is put on the leader, a follower, the controller and all brokers, during each kind
// of work. The advice must fit that condition, and keep every record that a disk has. See docs/dev/drill.md.
func TestDrillInEveryCondition(t *testing.T) {
	parallelUnlessHeavy(t)
	askers := []struct {
		name string
		site drill.Site
	}{
		{"command", drill.OnLab()},
		{"zookeeper-only", drill.OnLab().WithZooKeeperOnly()},
		{"dashboard", drill.OnLab().OnDashboard()},
	}

	subtests := newSubtestGroup(t)
	for seed, asker := range askers {
		plans := asker.site.ConditionPlans()
		rand.New(rand.NewPCG(uint64(seed), 0)).Shuffle(len(plans), func(i, j int) { plans[i], plans[j] = plans[j], plans[i] })
		plans = plans[:rounds.Tiered(2, len(plans)/20, len(plans))]

		runner := newDrillRunner(drilltest.RunKstate)
		runner.Site = asker.site
		subtests.start(asker.name, func(t *testing.T) { runner.CheckPlans(t, plans) })
	}
	subtests.wait()
}
