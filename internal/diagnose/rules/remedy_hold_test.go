package rules

import (
	"testing"

	"kstate/model/finding"
	"kstate/model/frame"
)

// kstate's controller is paused with a request waiting. If that request loses records, so does ending
// the pause, and the first way out must be to abandon the request.
func TestEndingPauseHasHarmOfHeldRequest(t *testing.T) {
	tests := []struct {
		name         string
		losesRecords bool
		wantHarm     finding.Harm
	}{
		{name: "unclean election", losesRecords: true, wantHarm: finding.LosesRecords},
		{name: "clean election", losesRecords: false, wantHarm: finding.Harmless},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := &frame.Frame{
				Mode:     frame.LabMode,
				Run:      frame.Paused,
				QueueLen: 1,
				Pause:    frame.Pause{Request: &frame.HeldRequest{What: "the election", LosesRecords: tt.losesRecords}},
			}

			plans := waysOutOfPause(nil, f, nil)

			last := plans[len(plans)-1]
			checkEqual(t, "kind of the last plan", last.Kind(), EndPause)
			checkEqual(t, "harm of the last plan", last.harm, tt.wantHarm)
			checkEqual(t, "first plan abandons the request", plans[0].Has(AbandonRequest), tt.losesRecords)
		})
	}
}
