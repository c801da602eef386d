package rules

import (
	"testing"

	"kstate/model"
)

// Each finding's remedies are in order already, but those of a later finding may do less harm.
func TestFixesOfSeveralFindingsBeginWithTheLeastHarmful(t *testing.T) {
	findingWith := func(remedy model.Remedy) *model.Finding {
		return &model.Finding{Remedies: []model.Remedy{remedy}}
	}
	findings := []*model.Finding{
		findingWith(model.Remedy{Do: "lose records", Harm: model.LosesRecords}),
		findingWith(model.Remedy{Do: "stop writes", Harm: model.HarmsWrites}),
		findingWith(model.Remedy{Do: "retreat", Retreat: true}),
	}

	order := ""
	for _, fix := range concernRemedies(findings) {
		order += fix.Do + "; "
	}

	checkEqual(t, "order", order, "retreat; stop writes; lose records; ")
}
