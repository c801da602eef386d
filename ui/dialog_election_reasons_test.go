package ui

import (
	"testing"

	"kstate/internal/testkit/sample"
)

func TestElectionDialogSaysWhyWinnerWon(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "winners", "brokers 3\ntopic orders assignment 1,2,3\nstart:\n wait idle\n")
	o.resize(160, 50)

	o.pressKeys(keyElect, offlineTab)
	o.waitForText("► broker 2 is the first live, in-sync replica")

	o.pressKeys(shutdownTab)
	o.waitForText("► broker 2 is the first in-sync replica that stays up")

	preferred := previewElectionTab(sample.ElectionFrame(), preferredTab).pressKeys("enter")
	checkContains(t, "a preferred election", preferred.text(), "► broker 11 is the preferred replica and in sync")

	unclean := previewElectionTab(needsUncleanElectionFrame(), uncleanTab)
	checkContains(t, "an unclean election", unclean.text(), "► broker 1 is not in sync, but is the first live replica")
}
