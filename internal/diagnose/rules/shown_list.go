package rules

import (
	"slices"

	"kstate/model/finding"
)

// AllRemedies returns the distinct remedies for all errors and warnings among the given findings. Each
// remedy lists its steps and any data loss in full. The remedies that WriteFindings prints come
// first, in the same order. The rest follow from least to most harmful.
func AllRemedies(list []finding.Finding) []finding.Remedy {
	serious := slices.DeleteFunc(asOneOutage(paragraphs(list)), func(p *paragraph) bool {
		return p.severity == finding.SeverityInfo
	})

	var printed []finding.Remedy
	var findings []*finding.Finding
	for i, c := range chooseAll(serious) {
		printed = append(printed, c.needed...)
		printed = append(printed, c.alternatives...)
		findings = append(findings, serious[i].worthFixing()...)
	}

	remedies := []finding.Remedy{}
	seen := map[finding.RemedyKey]bool{}
	for _, r := range append(printed, distinctRemedies(findings)...) {
		if !seen[r.ID()] {
			seen[r.ID()] = true
			remedies = append(remedies, expandedRemedy(r))
		}
	}
	return remedies
}

// distinctRemedies returns the findings' remedies without duplicates, least harmful first.
func distinctRemedies(findings []*finding.Finding) (list []finding.Remedy) {
	seen := map[finding.RemedyKey]bool{}
	for _, f := range findings {
		for i := range f.Remedies {
			if r := &f.Remedies[i]; !seen[r.ID()] {
				seen[r.ID()] = true
				list = append(list, *r)
			}
		}
	}
	SortRemedies(list)
	return list
}

// expandedRemedy returns a copy of r with nothing abbreviated. It names every partition that may
// lose records, and lists the single commands of steps that were collapsed into one.
func expandedRemedy(r finding.Remedy) finding.Remedy {
	r.Loses = r.AllLosses
	r.More = 0

	var steps []finding.Action
	for _, a := range r.Order {
		steps = append(steps, a.Steps()...)
	}
	r.Order = steps

	if r.Else != nil {
		r.Else = new(expandedRemedy(*r.Else))
	}
	return r
}
