package election

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
	"kstate/ui/internal/words"
)

// The reassign tab of the election dialog lists the partitions. After the tab key, the operator types new
// replicas for the selected one.

// The answer for "2" may arrive after the operator has typed "2,3". Neither target may then run.
func TestReassignTabIgnoresPreviewOfEarlierTarget(t *testing.T) {
	s := openTab(frame.LabMode, reassignTab).Press("tab").Type("2")
	s.AnswerPreview()
	withEarlierPreview := *s.Env.Frame
	withEarlierPreview.Preview = new(*s.Env.Frame.Preview)
	s.Type(",3")

	s.SetFrame(&withEarlierPreview)
	s.Press("y")

	dialogtest.CheckContains(t, "the tab", s.Text(), "computing", "the preview wasn't ready")
	dialogtest.CheckNothingSent(t, changesSent(s))
}

func TestReassignTabChoosesPartition(t *testing.T) {
	s := openOn(sample.FrameOf(sample.Cluster()), words.TopicSubject("orders"))

	s.Press(reassignTab)
	dialogtest.CheckContains(t, "at first", s.Text(), "Reassign orders-0")

	s.Press("/").Type("cli-1").Press("enter")
	dialogtest.CheckContains(t, "after a search", s.Text(), "Reassign clicks-1")
}

func TestReassignTabTakesPastedTarget(t *testing.T) {
	s := openTab(frame.LabMode, reassignTab).Press("tab")

	s.Paste("3, 1")

	if got := model.JoinIDs(dialogtest.MustHaveSent[command.PreviewElection](t, s).Move.Target); got != "3,1" {
		t.Errorf("got a preview for the target %s, want 3,1", got)
	}
}

func TestReassignTabWithoutPartitions(t *testing.T) {
	s := openTab(frame.LabMode, reassignTab).Press("tab").Type("3")
	s.AnswerPreview()

	s.SetFrame(sample.FrameOf(model.NewCluster()))
	s.Press("down", "enter", "y", "s")

	dialogtest.CheckContains(t, "the tab", s.Text(), "There are no partitions to reassign.")
	dialogtest.CheckNothingSent(t, changesSent(s))
}

func TestReassignTabAvoidsTopicsBeingDeleted(t *testing.T) {
	deleting := func(topics ...string) *frame.Frame {
		c := sample.Cluster()
		for _, topic := range topics {
			c.QueueTopicDeletion(topic)
		}
		return sample.FrameOf(c)
	}

	s := open(deleting("clicks")).Press(reassignTab)
	dialogtest.CheckContains(t, "from Home", s.Text(), "Reassign orders-0")

	s = openOn(deleting("clicks"), words.TopicSubject("clicks")).Press(reassignTab)
	dialogtest.CheckContains(t, "from the deleted topic's row", s.Text(), "Reassign orders-0")

	s = open(deleting("clicks", "orders", "unclean")).Press(reassignTab)
	dialogtest.CheckContains(t, "with no other topic", s.Text(), "Reassign clicks-0")
}
