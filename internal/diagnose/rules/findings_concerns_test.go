package rules

import (
	"testing"

	"kstate/model/finding"
)

// Each finding's remedies are in order already, but those of a later finding may do less harm.
func TestFixesOfSeveralFindingsBeginWithTheLeastHarmful(t *testing.T) {
	findingWith := func(remedy finding.Remedy) *finding.Finding {
		return &finding.Finding{Remedies: []finding.Remedy{remedy}}
	}
	findings := []*finding.Finding{
		findingWith(finding.Remedy{Do: "lose records", Harm: finding.LosesRecords}),
		findingWith(finding.Remedy{Do: "stop writes", Harm: finding.HarmsWrites}),
		findingWith(finding.Remedy{Do: "retreat", Retreat: true}),
	}

	order := ""
	for _, fix := range concernRemedies(findings) {
		order += fix.Do + "; "
	}

	checkEqual(t, "order", order, "retreat; stop writes; lose records; ")
}

func TestConcernLabelIsTheHeadlineWithoutItsCount(t *testing.T) {
	for _, rule := range All() {
		for _, format := range []string{rule.Summary, rule.SummaryIfWorse, rule.SummaryInProgress} {
			if format == "" {
				continue
			}
			f := &finding.Finding{Kind: UnderReplicated}
			b := bundle{rule: &Rule{Summary: format}, findings: []*finding.Finding{f, f}}

			concern := b.concern()

			checkEqual(t, string(rule.Kind), "2 "+concern.Label, concern.Headline)
		}
	}
}
