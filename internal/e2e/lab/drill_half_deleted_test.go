package lab_test

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/drill"
	"kstate/internal/testkit/drilltest"
	"kstate/internal/testkit/rounds"
)

// halfDeletedHistories returns the rounds in which one replica of topic 0 is down during its deletion, and so has the
// last copy. The request is removed by hand, and the emptied replica that was left in the ISR goes down.
func halfDeletedHistories() (lines []string) {
	layouts := []struct{ topics, holder, lastInSync string }{
		{topics: "m1=abc,bca m1=ab", holder: "c", lastInSync: "b"},
		{topics: "m1=abc,bca", holder: "a", lastInSync: "c"},
		{topics: "m1=bca m1=ca", holder: "b", lastInSync: "c"},
		{topics: "m1=bc,cb m1=ac", holder: "c", lastInSync: "b"},
	}

	for _, layout := range layouts {
		withdrawals := []string{"kill:" + layout.lastInSync + " unmark:0", "unmark:0 stop:" + layout.lastInSync}
		afterwards := []string{
			"",
			"killctl",
			"killctl start:" + layout.holder,
			"kill:a kill:b kill:c",
			"kill:a kill:b kill:c killctl",
			"killctl blackout:" + layout.holder,
		}
		for _, withdrawal := range withdrawals {
			for _, actions := range afterwards {
				lines = append(lines,
					fmt.Sprintf("%s | kill:%s delete:0 %s %s", layout.topics, layout.holder, withdrawal, actions))
			}
		}
	}
	return lines
}

// In these rounds, not even a saved copy is enough: every record must stay on a broker's disk.
func TestFirstRemedyKeepsTheLastCopyOfAHalfDeletedTopic(t *testing.T) {
	parallelUnlessHeavy(t)
	sites := map[string]drill.Site{"by default": drill.OnLab(), "ZooKeeper only": drill.OnLab().WithZooKeeperOnly()}

	for name, site := range sites {
		t.Run(name, func(t *testing.T) {
			runner := newDrillRunner(drilltest.RunKstate)
			runner.Site = site
			var plans []drill.Plan
			for _, line := range rounds.Sample(halfDeletedHistories(), 5) {
				plans = append(plans, drilltest.MustParsePlan(t, line))
			}

			for i, result := range runner.Play(t, plans) {
				if result.RecordsLost > 0 || len(result.Violations) > 0 || !result.AtRisk {
					t.Errorf("'%v' lost %d records, want 0; at risk: %t; violations: %v\n%s",
						plans[i], result.RecordsLost, result.AtRisk, result.Violations, result.Diary)
				}
			}
		})
	}
}

// Broker a hangs before the deletion, and so has the last copy. Then the others stop responding too.
func TestCancellationKeepsTheLastCopyIfNoBrokerResponds(t *testing.T) {
	parallelUnlessHeavy(t)
	lines := []string{
		"m2=abc | hang:a delete:0 hang:b hang:c cancel:0",
		"m1=ab m2=cab | hang:a delete:0 hang:b hang:c cancel:0",
	}
	var plans []drill.Plan
	for _, line := range lines {
		plans = append(plans, drilltest.MustParsePlan(t, line))
	}
	runner := newDrillRunner(drilltest.RunKstate)
	runner.Site = drill.OnLab()

	for i, result := range runner.Play(t, plans) {
		if result.RecordsLost > 0 || len(result.Violations) > 0 {
			t.Errorf("'%v' lost %d records, want 0; violations: %v\n%s",
				plans[i], result.RecordsLost, result.Violations, result.Diary)
		}
	}
}
