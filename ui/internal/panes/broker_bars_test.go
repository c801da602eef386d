package panes

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
)

func TestBrokerBars(t *testing.T) {
	frame := sample.OfflineFrame() // broker 2 is down, and broker 1 leads two partitions
	frame.Brokers[2].Leads = 1     // broker 3
	draw := func(a area) { DrawBrokerBars(a, frame) }

	// A broker that is down comes first.
	checkScreen(t, render(36, 4, draw), `
─ Leaders by broker ────────────────
 broker 2 down
 broker 1  2 ▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇
 broker 3  1 ▇▇▇▇▇▇▇▇`)

	// If not all brokers fit, the title says so.
	checkScreen(t, render(36, 2, draw), `
─ Leaders by broker ─ 1 of 3 ───────
 broker 2 down`)

	// A wide pane has two columns.
	checkScreen(t, render(60, 3, draw), `
─ Leaders by broker ────────────────────────────────────────
 broker 2 down                 broker 3  1 ▇▇▇▇▇▇▇▇
 broker 1  2 ▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇`)
}

func TestLeaderChangesShowLargestChangeIfSpaceIsShort(t *testing.T) {
	counts := []model.LeaderCount{
		// The broker, and how many partitions it leads before and after.
		NewLeaderCount(1, 2, 4),
		NewLeaderCount(2, 0, 0),
		NewLeaderCount(3, 6, 3),
		NewLeaderCount(4, 1, 2),
	}
	draw := func(a area) { DrawLeaderChanges(a, sample.OfflineFrame(), NowAndAfter, counts) }

	checkScreen(t, render(40, 5, draw), `
─ Leaders per broker: now → after ──────
 broker 1  2 → 4  +2  ▇▇▇▇▇▇▇▇▇▇▇▇
 broker 2  down
 broker 3  6 → 3  -3  ▇▇▇▇▇▇▇▇▇░░░░░░░░
 broker 4  1 → 2  +1  ▇▇▇▇▇▇`)

	checkScreen(t, render(32, 3, draw), `
─ Leaders: now → after ─────────
 broker 3  6 → 3  -3  ▇▇▇▇▇░░░░
 3 more brokers: 0 to +2 each`)
}
