package ui

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests step through the deletion of orders, which has three partitions on brokers 1 to 3. Broker 3 is
// down, so the deletion ends up blocked. From top to bottom, the Step view shows the progress, the state graphs,
// a grid of the replicas by broker, and two sentences:
//
//	Last ━  Marked 3 replicas on broker 3 ineligible for deletion.
//	Next ═  Take 6 replicas on brokers 1 and 2 offline.
//
// The graphs draw the edge of the last step with ━, and that of the next one with ═. Each has its count. A box
// has the number of partitions or replicas in its state, and as many marks:
//
//	[Online 6 ●●●●●●  ]═ 6 ►[Offline        ]

// A deletionScreen describes the Step view after one step.
type deletionScreen struct {
	above      []any  // parts of the screen above the sentences, for waitForInOrder
	last, next string // regular expressions, because brokers 1 and 2 respond in any order
	effect     string // the row below the sentences, if it is checked
}

var blockedDeletionScreens = []deletionScreen{
	{
		last:   `Queued orders for deletion`,
		next:   `Take 3 partitions offline`,
		effect: "In-memory change only",
	},
	{
		above: []any{
			"━ 3 ►[Offline 3 ●●● ", // the last edge, and the box that it leads to
			"═ 3 ═",                // the next edge
		},
		last: `Took 3 partitions offline`,
		next: `Remove 3 partitions: this erases the consumers' committed offsets`,
	},
	{
		above: []any{"✓ partitions gone"},
		last:  `Removed 3 partitions`,
		next:  `Mark 3 replicas on broker 3 ineligible for deletion`,
	},
	{
		above: []any{
			"═ 6 ►", // the next edge
			"3 ✗✗✗", // the box for DeletionIneligible
		},
		last: `Marked 3 replicas on broker 3 ineligible for deletion`,
		next: `Take 6 replicas on brokers 1 and 2 offline`,
	},
	{
		above: []any{
			"━ 6 ►", // the last edge
			"═ 6 ═", // the next edge
			rowWithCells("▾ stopped", "▾ stopped", "✗ waiting"), // a partition in the grid
		},
		last: `Took 6 replicas on brokers 1 and 2 offline`,
		next: `Ask brokers 1 and 2 to delete 6 replicas`,
	},
	{
		last: `Asked brokers 1 and 2 to delete 6 replicas`,
		next: `Record that broker \d deleted 3 replicas`,
	},
	{
		above: []any{"3 of 9"},
		last:  `Broker \d deleted 3 replicas`,
		next:  `Record that broker \d deleted 3 replicas`,
	},
	{
		above: []any{"6 of 9"},
		last:  `Broker \d deleted 3 replicas`,
		next:  `Move 3 replicas on broker 3 to Offline for a retry`,
	},
}

// parts returns the arguments for waitForInOrder.
func (d deletionScreen) parts() []any {
	sentences := `Last ━  ` + d.last + `\.\n Next ═  ` + d.next + `\.`
	if d.effect != "" {
		sentences += `\n Effect +` + d.effect
	}
	return append(slices.Clone(d.above), screenPattern(sentences))
}

// stepUntilDeletionIsBlocked starts the deletion, and takes all its steps, waiting for each one's screen.
func stepUntilDeletionIsBlocked(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "blocked", deadBrokerScenario)
	o.pauseInStepView()
	o.deleteTopicInLab("orders")
	o.waitForText("Next ═  Handle event")

	for _, screen := range blockedDeletionScreens {
		o.pressKeys(keyStep)
		o.waitForInOrder(screen.parts()...)
	}

	o.pressKeys(keyStep)
	o.waitForInOrder(
		rowWithCells("6 of 9", "waiting for broker 3"),
		rowWithCells("1 retry", "fix: start broker 3"),
		rowWithCells("Now", "orders is waiting for broker 3 (f to start it)"))
	return o
}

// stepBackThroughBlockedDeletion goes back to just after the first step, waiting for each screen on the way.
func stepBackThroughBlockedDeletion(o *operator) {
	o.t.Helper()
	for _, screen := range slices.Backward(blockedDeletionScreens) {
		o.pressKeys(keyStepBack)
		o.waitForInOrder(append(screen.parts(), pastBadge)...)
	}
}

func TestBlockedDeletionIsNarratedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o := stepUntilDeletionIsBlocked(t)

	// There is no step left, and the status row says why.
	o.pressKeys(keyStep)
	o.waitForText("PAUSED  orders is waiting for broker 3 (f to start it")

	stepBackThroughBlockedDeletion(o)
}

func TestStepSizeChangesNarrationOfPast(t *testing.T) {
	t.Parallel()
	o := stepUntilDeletionIsBlocked(t)
	stepBackThroughBlockedDeletion(o)
	o.pressKeys(keyStep)
	o.waitForText("Next ═  Remove 3 partitions")

	o.switchStepSizeTo(model.TransitionGrain)
	o.waitForInOrder("Last ━  Took orders-2 offline.\n Next ═  Remove orders-0", "[transition]")

	o.pressKeys(keyStep)
	o.waitForText("Removed orders-0.\n Next ═  Remove orders-1")

	// Back at the default size, the next step is what remains of the phase.
	o.switchStepSizeTo(model.EffectGrain)
	o.waitForInOrder("Removed orders-0.\n Next ═  Remove 2 partitions", "step size: phase")
}

func TestFixFinishesBlockedDeletionAfterLookAtPast(t *testing.T) {
	t.Parallel()
	o := stepUntilDeletionIsBlocked(t)
	stepBackThroughBlockedDeletion(o)
	o.pressKeys(keyPresent)
	o.waitForText("PAUSED")
	o.resumeController()

	o.waitForText("f to start it")
	o.pressKeys(keyFix, keyYes)

	o.waitForInOrder(rowWithCells("9 of 9", "deleted", "2 retries"), "orders was deleted")
}
