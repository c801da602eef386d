package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

func TestBrokerBars(t *testing.T) {
	f := sample.OfflineFrame()
	f.Brokers[2].Leads = 1
	draw := func(a area) { DrawBrokerBars(a, f) }
	checkPicture(t, "all brokers", pictureOf(36, 4, draw), `
─ Leaders by broker ────────────────
 broker 2 down
 broker 1  2 ▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇
 broker 3  1 ▇▇▇▇▇▇▇▇`)
	checkPicture(t, "room for one", pictureOf(36, 2, draw), `
─ Leaders by broker ─ 1 of 3 ───────
 broker 2 down`)
	checkPicture(t, "side by side", pictureOf(60, 3, draw), `
─ Leaders by broker ────────────────────────────────────────
 broker 2 down                 broker 3  1 ▇▇▇▇▇▇▇▇
 broker 1  2 ▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇▇`)
}

func TestLeadersThatChangeMostAreShown(t *testing.T) {
	counts := []model.LeaderCount{NewLeaderCount(1, 2, 4), NewLeaderCount(2, 0, 0), NewLeaderCount(3, 6, 3), NewLeaderCount(4, 1, 2)}
	draw := func(a area) { DrawLeaderChanges(a, sample.OfflineFrame(), NowAndAfter, counts) }
	checkPicture(t, "all brokers", pictureOf(40, 5, draw), `
─ Leaders per broker: now → after ──────
 broker 1  2 → 4  +2  ▇▇▇▇▇▇▇▇▇▇▇▇
 broker 2  down
 broker 3  6 → 3  -3  ▇▇▇▇▇▇▇▇▇░░░░░░░░
 broker 4  1 → 2  +1  ▇▇▇▇▇▇`)
	checkPicture(t, "a small pane", pictureOf(32, 3, draw), `
─ Leaders: now → after ─────────
 broker 3  6 → 3  -3  ▇▇▇▇▇░░░░
 3 more brokers: 0 to +2 each`)
}
