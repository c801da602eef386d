package rules

import (
	"testing"

	"kstate/model"
)

func TestContinuingAHeldUncleanElectionHasItsPrice(t *testing.T) {
	for loses, want := range map[bool]model.Harm{true: model.LosesRecords, false: model.Harmless} {
		f := &model.Frame{Mode: model.LabMode, Run: model.Paused, QueueLen: 1, Request: &model.HeldRequest{What: "the election", LosesRecords: loses}}
		plans := waysOutOfPause(nil, f, nil)
		if last := plans[len(plans)-1]; last.Kind() != EndPause || last.harm != want || plans[0].Has(AbandonRequest) != loses {
			t.Errorf("if it loses records (%t), the ways out are %+v", loses, plans)
		}
	}
}
