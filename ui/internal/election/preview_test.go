package election

import (
	"testing"
	"testing/synctest"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/ui/internal/dialogtest"
)

// The election dialog requests a preview whenever its tab or the cluster changes, and the answer arrives in
// a later frame. These tests check that the dialog shows the current preview, and that y runs only an
// election whose preview the operator has seen. The fixtures are in fixtures_test.go.

func TestElectionRunsOnlyAfterItsPreviewIsDrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openWithPreview(sample.ElectionFrame()).Press(uncleanTab).AnswerPreview()
		frameWithUncleanPreview := s.Env.Frame

		// After a switch of tabs, the next frame still has the preview of the unclean election.
		s.Press(preferredTab)
		s.SetFrame(frameWithUncleanPreview)
		s.Press("y")
		dialogtest.CheckLastSent(t, s, command.PreviewElection{Strategy: model.PreferredStrategy})

		// The right preview has arrived, but has not been drawn.
		dialogtest.LetGoOfKey()
		s.AnswerPreview()
		s.PressWithoutDrawing("y")
		dialogtest.CheckLastSentIsNot[command.RunElection](t, s)

		// It has been drawn, but y is still held down.
		s.Press("y")
		dialogtest.CheckLastSentIsNot[command.RunElection](t, s)

		// A fresh y runs the election.
		dialogtest.LetGoOfKey()
		s.Press("y")
		dialogtest.MustHaveSent[command.RunElection](t, s)
	})
}

// The dialog takes the cluster to have changed if the controller's history has grown.
func TestElectionPreviewIsRenewedWhenClusterChanges(t *testing.T) {
	s := openWithPreview(sample.FrameOf(sample.Cluster()))

	unchanged := s.Env.Frame
	s.SetFrame(unchanged)
	dialogtest.CheckSentExactly(t, s.Commands, command.PreviewElection{}) // no second request

	changed := sample.NeedsUncleanElectionFrame() // orders-0 now prefers the dead broker 9
	changed.History = sample.History(40).Snapshot()
	s.SetFrame(changed)
	s.AnswerPreview()
	dialogtest.CheckContains(t, "after a change", s.Text(), "1 prefers broker 9, which is down")
}

func TestElectionKeepsPreviewWhenCurrentTabIsChosen(t *testing.T) {
	s := openWithPreview(sample.ElectionFrame())
	dialogtest.CheckContains(t, "the dialog", s.Text(), "[1 preferred]")

	s.Press(preferredTab, "y")

	dialogtest.CheckLastSent(t, s, electPreferred)
	dialogtest.CheckDialogsOpen(t, s, 0)
}

func TestElectionShowsWhyPreviewWasRefused(t *testing.T) {
	s := open(sample.OfflineFrame())

	s.Refuse("there is no controller to ask")
	s.Press("down") // a key clears the dialog's messages, but must leave the refusal

	dialogtest.CheckContains(t, "after the refusal", s.Text(), "There is no controller to ask.")
}
