//go:build unix

package terminal_test

import (
	"strings"

	"kstate/internal/testkit/clitest"
)

// The keys that open the dashboard's views. Pressing one again moves on to the view's next page.
const (
	homeView    = "1"
	topicsView  = "2" // its second page lists the partitions
	brokersView = "3"
	stepView    = "4" // its second page is the deletion queue
	logView     = "5"
)

func openPartitionList(pane *clitest.Pane) { pane.Keys(topicsView, topicsView) }
func openDeletionQueue(pane *clitest.Pane) { pane.Keys(stepView, stepView) }

// scrollUpTo scrolls up until the screen contains text. It goes slowly, so that no row is missed.
func scrollUpTo(pane *clitest.Pane, text string) {
	pane.T.Helper()
	waitForScreen(pane, text, func(screen string) bool {
		if strings.Contains(screen, text) {
			return true
		}
		pane.Keys("Up", "Up", "Up")
		return false
	})
}

// press presses keys. The result can wait for their effect:
//
//	press(pane, "K").waitFor("Kill a broker")
func press(pane *clitest.Pane, keys ...string) pressedKeys {
	pane.T.Helper()
	pane.Keys(keys...)
	return pressedKeys{pane}
}

type pressedKeys struct{ pane *clitest.Pane }

// waitFor waits until the screen contains all the given texts.
func (p pressedKeys) waitFor(texts ...string) {
	p.pane.T.Helper()
	waitForText(p.pane, texts...)
}
