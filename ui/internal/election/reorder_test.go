package election

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

// A named leader may lose records only after the preview has said so.
func TestNamedLeaderIsUncleanOnlyAfterWarning(t *testing.T) {
	t.Run("in sync", func(t *testing.T) {
		s := open(sample.FrameOf(sample.Cluster()))
		selectBroker(s.Press(namedLeaderTab), 2).AnswerPreview()

		s.Press("y")

		move := dialogtest.MustHaveSent[command.MoveLeaders](t, s)
		if move.Leader != 2 {
			t.Errorf("got leader %d, want 2", move.Leader)
		}
		if move.Unclean {
			t.Error("got an unclean move, want a clean one")
		}
	})

	t.Run("out of sync", func(t *testing.T) {
		s := open(sample.NeedsUncleanElectionFrame())
		s.Press(namedLeaderTab).AnswerPreview()
		dialogtest.CheckContains(t, "the preview", s.Text(), "orders-0 will lose records.")

		s.Press("y", "y") // the second confirms the loss

		move := dialogtest.MustHaveSent[command.MoveLeaders](t, s)
		if !move.Unclean {
			t.Error("got a clean move, want an unclean one")
		}
	})
}

// Broker 2 looks drained, but the saved replica order never preferred it. Restoring that order wouldn't help.
func TestRestoreIsNotProposedForUnrelatedSavedOrder(t *testing.T) {
	s := open(sample.FrameOf(sample.Cluster()))
	f := *s.Env.Frame
	f.Preview = &model.ElectionPreview{Uneven: true, Drained: []int32{2}}
	f.PreviewRequest = s.LastRequest()
	f.SavedOrder = &command.SavedOrder{Partitions: []command.SavedPartition{{Replicas: []int32{1, 2}}}}

	s.SetFrame(&f)
	s.AnswerPreview() // the dialog has settled on a tab, and asked for its preview

	dialogtest.CheckContains(t, "the dialog", s.Text(),
		"[1 preferred]", "If you drained broker 2, run kstate elect restore.")
}

func TestLeaderPlanIsRefreshedWhenBrokersRespondAgain(t *testing.T) {
	f := sample.LabFrame()
	f.Asking = &frame.Asking{On: true, At: f.Now}
	s := open(f).Press(balanceTab).AnswerPreview()

	later := *s.Env.Frame
	later.Now += 5000
	s.SetFrame(&later)
	if got := len(s.Commands); got != 2 { // one for the first tab, and one for this
		t.Errorf("without new responses, got %d requests, want 2", got)
	}

	later.Asking = &frame.Asking{On: true, At: later.Now}
	s.SetFrame(&later)
	if got := len(s.Commands); got != 3 {
		t.Errorf("after new responses, got %d requests, want 3", got)
	}
}
