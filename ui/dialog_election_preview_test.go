package ui

import (
	"testing"
	"testing/synctest"

	"kstate/model"
	"kstate/model/command"
)

// The election dialog requests a preview whenever its tab or the cluster changes, and the answer arrives in
// a later frame. These tests check that the dialog shows the current preview, and that y runs only an
// election whose preview the operator has seen. The fixtures are in dialog_election_fixtures_test.go.

func TestElectionRunsOnlyAfterItsPreviewIsDrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openElectionDialog(electionFrame()).pressKeys(uncleanTab).answerElectionPreview()
		frameWithUncleanPreview := s.frame

		// After a switch of tabs, the next frame still has the preview of the unclean election.
		s.pressKeys(preferredTab)
		s.setFrame(frameWithUncleanPreview)
		s.pressKeys("y")
		checkLastSent(t, s, command.PreviewElection{Strategy: model.PreferredStrategy})

		// The right preview has arrived, but has not been drawn.
		letGoOfKey()
		s.answerElectionPreview()
		s.pressWithoutDrawing("y")
		checkLastSentIsNot[command.RunElection](t, s)

		// It has been drawn, but y is still held down.
		s.pressKeys("y")
		checkLastSentIsNot[command.RunElection](t, s)

		// A fresh y runs the election.
		letGoOfKey()
		s.pressKeys("y")
		mustHaveSent[command.RunElection](t, s)

		// A new dialog must not use the preview of the last one.
		s.pressKeys(keyElect, "y")
		checkLastSentIsNot[command.RunElection](t, s)
	})
}

// The dialog takes the cluster to have changed if the controller's history has grown.
func TestElectionPreviewIsRenewedWhenClusterChanges(t *testing.T) {
	s := openElectionDialog(frameWithCluster(sampleCluster()))

	unchanged := s.frame
	s.setFrame(unchanged)
	checkSentExactly(t, s.commands, command.PreviewElection{}) // no second request

	changed := needsUncleanElectionFrame() // orders-0 now prefers the dead broker 9
	changed.History = sampleHistory(40).Snapshot()
	s.setFrame(changed)
	s.answerElectionPreview()
	checkContains(t, "after a change", s.text(), "1 prefers broker 9, which is down")
}

func TestElectionKeepsPreviewWhenCurrentTabIsChosen(t *testing.T) {
	s := openElectionDialog(electionFrame())
	checkContains(t, "the dialog", s.text(), "[1 preferred]")

	s.pressKeys(preferredTab, "y")

	checkLastSent(t, s, electPreferred)
	checkDialogsOpen(t, s, 0)
}

func TestElectionShowsWhyPreviewWasRefused(t *testing.T) {
	s := newScreen(offlineFrame(), 80, 24).pressKeys(keyElect)

	s.refuseLastCommand("there is no controller to ask")
	s.pressKeys("down") // a key clears the dialog's messages, but must leave the refusal

	checkContains(t, "after the refusal", s.text(), "There is no controller to ask.")
}

func TestElectionClearsOldMessageForNewPreview(t *testing.T) {
	t.Parallel()
	const scenario = `brokers 2
topic orders 2x2
start:
 wait idle
 kill broker 1
 expect eventually broker 1 down
 wait idle
`
	o, _ := startScenario(t, "return", scenario)
	o.pressKeys(keyElect, preferredTab)
	o.waitForText("prefers broker 1")
	o.pressKeys("y")
	o.waitForText("There is nothing to do.")

	o.sendCommand(command.StartBroker{Broker: 1})
	o.waitForText("1 leader will change")

	checkOmits(t, "the new preview", o.text(), "nothing to do")
}

func TestElectionFrameAllocationsDoNotGrowWithCluster(t *testing.T) {
	allocationsPerFrame := func(partitions int, tab string) float64 {
		cluster := newLargeCluster(partitions)
		defer cluster.engine.Close()
		s := newScreen(cluster.frameWithoutFindings(), 160, 50).pressKeys(keyElect, tab)
		answerAnyPreview(s)
		return testing.AllocsPerRun(2, func() { s.drawFrame(s.frame) })
	}

	// In both clusters, a row for each topic fills the screen.
	for _, tab := range []string{reassignTab, drainTab} {
		small := allocationsPerFrame(5000, tab)
		large := allocationsPerFrame(10_000, tab)
		if large > small*1.2 {
			t.Errorf("tab %s: got %.0f allocations for 10,000 partitions, want about the %.0f for 5,000", tab, large, small)
		}
	}
}

func BenchmarkElectionDialog(b *testing.B) {
	s := newScreen(hugeFrame(), 160, 50).pressKeys(keyElect)
	b.Run("preview", func(b *testing.B) {
		for b.Loop() {
			s.answerElectionPreview()
		}
	})
	drawFrames := func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			s.setFrame(s.frame)
			s.draw()
		}
	}

	s.answerElectionPreview()
	b.Run("frame", drawFrames)

	s.pressKeys(reassignTab, "end")
	b.Run("reassign", drawFrames)
}
