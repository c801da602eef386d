package ui

import (
	"testing"

	"kstate/model/frame"
)

func TestElectionDialogSaysWhyWinnerWon(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "winners", "brokers 3\ntopic orders assignment 1,2,3\nstart:\n wait idle\n")
	o.resize(160, 50)

	o.pressKeys(keyElect, offlineTab)
	o.waitForText("► broker 2 is the first live, in-sync replica")

	o.pressKeys(shutdownTab)
	o.waitForText("► broker 2 is the first in-sync replica that stays up")

	preferred := previewElectionTab(electionFrame(), preferredTab).pressKeys("enter")
	checkContains(t, "a preferred election", preferred.text(), "► broker 11 is the preferred replica and in sync")

	unclean := previewElectionTab(needsUncleanElectionFrame(), uncleanTab)
	checkContains(t, "an unclean election", unclean.text(), "► broker 1 is not in sync, but is the first live replica")
}

func TestElectionDialogWrapsLongReason(t *testing.T) {
	s := previewElectionTab(needsUncleanElectionFrame(), offlineTab)

	checkContains(t, "the tab", s.text(), "unclean election is not\n   allowed\n ► orders-0")
}

// Broker 3 was first in the saved order, but nothing says that it led then.
func TestElectionDialogSaysThatRestoreElectsPreferredLeaders(t *testing.T) {
	c := grammarCase{mode: frame.LabMode}
	s := newScreen(c.frame(), 80, 24).pressKeys(keyElect, restoreTab).answerLeaderPreview()

	checkContains(t, "the tab", s.text(), "and elects the preferred leaders.", "1 → 3", "replicas 2,1,3 → 3,2,1")
}
