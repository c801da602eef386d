package election

import (
	"testing"

	"kstate/internal/testkit/sample"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/dialogtest"
)

// Previews are computed in the background, so the one that arrives may answer an earlier request. If the
// dialog showed it, y would run what the operator no longer wants.
func TestElectionShowsOnlyPreviewOfItsLatestRequest(t *testing.T) {
	tests := []struct {
		name    string
		tab     string
		changes []string // keys that change what is previewed
	}{
		{name: "other strategy", tab: preferredTab, changes: []string{uncleanTab}},
		{name: "same strategy again", tab: preferredTab, changes: []string{uncleanTab, preferredTab}},
		{name: "other scope", tab: preferredTab, changes: []string{"/", "o", "r", "d", "enter"}},
		{name: "other goal", tab: drainTab, changes: []string{balanceTab}},
		{name: "other broker to drain", tab: drainTab, changes: []string{"down"}},
		{name: "other leader", tab: namedLeaderTab, changes: []string{"down"}},
		{name: "other broker to stop", tab: shutdownTab, changes: []string{"down"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := open(sample.NeedsUncleanElectionFrame()).Press(tt.tab)
			s.AnswerPreview()
			dialogtest.CheckOmits(t, "the first preview", s.Text(), "computing")
			earlier := *s.Env.Frame

			s.Press(tt.changes...)
			s.SetFrame(&earlier)
			dialogtest.CheckContains(t, "with the earlier preview", s.Text(), "computing")

			s.AnswerPreview()
			dialogtest.CheckOmits(t, "with the requested preview", s.Text(), "computing")
		})
	}
}

func TestReadOnlyElectionSendsOnlyPreviews(t *testing.T) {
	for _, mode := range []frame.Mode{frame.ObserveMode, frame.AdminMode} {
		t.Run(string(mode), func(t *testing.T) {
			f := sample.NeedsUncleanElectionFrame()
			f.Mode = mode
			f.ReadOnly = true
			f.Brokers = append(sample.Brokers(), history.BrokerStatus{ID: 9, State: history.BrokerDown})

			// In the lab, y would run the unclean election, and f would offer to start broker 9.
			s := previewTab(f, uncleanTab).Press("y", "y")
			s.Press(preferredTab).AnswerPreview().Press("f")

			dialogtest.CheckNothingSent(t, changesSent(s))
		})
	}
}
