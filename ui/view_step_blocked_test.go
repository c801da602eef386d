package ui

import (
	"fmt"
	"slices"
	"strings"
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
//	[Online 6 ●●●●●●  ]════ 6 ════►[Offline        ]

// These return the text of an edge around its count.
func lastEdgeText(count int) string { return fmt.Sprintf("━ %d ━", count) }
func nextEdgeText(count int) string { return fmt.Sprintf("═ %d ═", count) }

// These are parts of two boxes, each with a count of 3.
const (
	threeOfflineBox    = "[Offline 3 ●●● "
	threeIneligibleBox = "3 ✗✗✗"
)

// A deletionScreen describes the Step view after one step, from top to bottom. Empty fields are not checked.
type deletionScreen struct {
	progress   string
	graphs     []string
	gridRow    []string // the cells of a partition's replicas
	last, next string   // regular expressions, because brokers 1 and 2 respond in any order
	effect     string   // the row below the sentences
}

var blockedDeletionScreens = []deletionScreen{
	{
		last:   `Queued orders for deletion`,
		next:   `Take 3 partitions offline`,
		effect: "In-memory change only",
	},
	{
		graphs: []string{lastEdgeText(3), threeOfflineBox, nextEdgeText(3)},
		last:   `Took 3 partitions offline`,
		next:   `Remove 3 partitions: this erases the consumers' committed offsets`,
	},
	{
		progress: "✓ partitions gone",
		last:     `Removed 3 partitions`,
		next:     `Mark 3 replicas on broker 3 ineligible for deletion`,
	},
	{
		graphs: []string{nextEdgeText(6), threeIneligibleBox},
		last:   `Marked 3 replicas on broker 3 ineligible for deletion`,
		next:   `Take 6 replicas on brokers 1 and 2 offline`,
	},
	{
		graphs:  []string{lastEdgeText(6), nextEdgeText(6)},
		gridRow: []string{"▾ stopped", "▾ stopped", "✗ waiting"},
		last:    `Took 6 replicas on brokers 1 and 2 offline`,
		next:    `Ask brokers 1 and 2 to delete 6 replicas`,
	},
	{
		last: `Asked brokers 1 and 2 to delete 6 replicas`,
		next: `Record that broker \d deleted 3 replicas`,
	},
	{
		progress: "3 of 9",
		last:     `Broker \d deleted 3 replicas`,
		next:     `Record that broker \d deleted 3 replicas`,
	},
	{
		progress: "6 of 9",
		last:     `Broker \d deleted 3 replicas`,
		next:     `Move 3 replicas on broker 3 to Offline for a retry`,
	},
}

// parts returns the arguments for waitForInOrder.
func (d deletionScreen) parts() []any {
	parts := []any{d.progress}
	for _, text := range d.graphs {
		parts = append(parts, text)
	}
	return append(parts, rowWithCells(d.gridRow...), d.sentenceRows())
}

// sentenceRows matches the rows Last, Next and Effect, one directly below the other.
func (d deletionScreen) sentenceRows() screenPattern {
	rows := []string{`Last ━  ` + d.last + `\.`, ` Next ═  ` + d.next + `\.`}
	if d.effect != "" {
		rows = append(rows, ` Effect +`+d.effect)
	}
	return screenPattern(strings.Join(rows, "\n"))
}

// blockedDeletionEnd is the screen after one more step, which is the last.
var blockedDeletionEnd = []any{
	rowWithCells("6 of 9", "waiting for broker 3"),
	rowWithCells("1 retry", "fix: start broker 3"),
	rowWithCells("Now", "orders is waiting for broker 3 (f to start it)"),
}

// pauseBeforeBlockedDeletion requests the deletion, and waits until its first step is next.
func pauseBeforeBlockedDeletion(t *testing.T) *operator {
	t.Helper()
	o, _ := startScenario(t, "blocked", deadBrokerScenario)
	o.pauseInStepView()
	o.deleteTopicInLab("orders")
	o.waitForText("Next ═  Handle event")
	return o
}

func TestBlockedDeletionIsNarratedForwardsAndBackwards(t *testing.T) {
	t.Parallel()
	o := pauseBeforeBlockedDeletion(t)

	for _, screen := range blockedDeletionScreens {
		o.pressKeys(keyStep)
		o.waitForInOrder(screen.parts()...)
	}
	o.pressKeys(keyStep)
	o.waitForInOrder(blockedDeletionEnd...)

	// There is no step left, and the status row says why.
	o.pressKeys(keyStep)
	o.waitForText("PAUSED  orders is waiting for broker 3 (f to start it")

	stepBackThroughBlockedDeletion(o)
}

// stepBackThroughBlockedDeletion goes back to just after the first step, waiting for each screen on the way.
func stepBackThroughBlockedDeletion(o *operator) {
	o.t.Helper()
	for _, screen := range slices.Backward(blockedDeletionScreens) {
		o.pressKeys(keyStepBack)
		o.waitForInOrder(append(screen.parts(), pastBadge)...)
	}
}

// stepUntilDeletionIsBlocked takes the same steps forwards as the test above.
func stepUntilDeletionIsBlocked(t *testing.T) *operator {
	t.Helper()
	o := pauseBeforeBlockedDeletion(t)
	for _, screen := range blockedDeletionScreens {
		o.pressKeys(keyStep)
		o.waitForInOrder(screen.parts()...)
	}
	o.pressKeys(keyStep)
	o.waitForInOrder(blockedDeletionEnd...)
	return o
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
	o.switchStepSizeTo(model.PhaseGrain)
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
