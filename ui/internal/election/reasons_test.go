package election

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model/frame"
	"kstate/ui/internal/dialogtest"
)

func TestElectionDialogWrapsLongReason(t *testing.T) {
	s := previewTab(sample.NeedsUncleanElectionFrame(), offlineTab)

	dialogtest.CheckContains(t, "the tab", s.Text(), "unclean election is not\n   allowed\n ► orders-0")
}

// Broker 3 was first in the saved order, but nothing says that it led then.
func TestElectionDialogSaysThatRestoreElectsPreferredLeaders(t *testing.T) {
	c := grammarCase{mode: frame.LabMode}
	s := open(c.frame()).Press(restoreTab).AnswerPreview()

	dialogtest.CheckContains(t, "the tab", s.Text(),
		"and elects the preferred leaders.", "1 → 3", "replicas 2,1,3 → 3,2,1")
}
