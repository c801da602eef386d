package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file lists every remedy in full, whereas the audit report prints only a selection.

// AllRemedies returns the distinct remedies for all errors and warnings among the given findings. Each
// remedy lists its steps and any data loss in full. The remedies that WriteFindings prints come
// first, in the same order. The rest follow from least to most harmful. The result is never nil.
func AllRemedies(list []finding.Finding) []finding.Remedy {
	// Group the findings as the report does, into one paragraph for each root cause.
	report := mergeDeadBrokers(paragraphs(list))
	report = slices.DeleteFunc(report, func(p *paragraph) bool { return p.severity == finding.SeverityInfo })

	var printed []finding.Remedy
	for _, chosen := range chooseReportRemedies(report) {
		printed = append(printed, chosen.needed...)
		printed = append(printed, chosen.alternatives...)
	}

	var findings []*finding.Finding
	for _, p := range report {
		findings = append(findings, p.findingsWorthFixing()...)
	}
	printedFirst := append(printed, distinctRemedies(findings)...)

	remedies := []finding.Remedy{}
	for _, r := range withoutDuplicateRemedies(printedFirst) {
		remedies = append(remedies, expandedRemedy(r))
	}
	return remedies
}

// distinctRemedies returns the findings' remedies without duplicates, least harmful first.
func distinctRemedies(findings []*finding.Finding) []finding.Remedy {
	// Thousands of findings may share one remedy, so skip the duplicates instead of copying them.
	var list []finding.Remedy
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

// withoutDuplicateRemedies returns a copy of list that has only the first occurrence of each remedy.
func withoutDuplicateRemedies(list []finding.Remedy) []finding.Remedy {
	var distinct []finding.Remedy
	seen := map[finding.RemedyKey]bool{}
	for _, r := range list {
		if !seen[r.ID()] {
			seen[r.ID()] = true
			distinct = append(distinct, r)
		}
	}
	return distinct
}

// expandedRemedy returns a copy of r with nothing abbreviated, in r itself or in its fallbacks (r.Else).
func expandedRemedy(r finding.Remedy) finding.Remedy {
	// Name every partition that may lose records, instead of a few and the number of the others.
	r.Loses = r.AllLosses
	r.More = 0

	// Replace each action that stands for a series of commands with those commands.
	var steps []finding.Action
	for _, action := range r.Order {
		steps = append(steps, action.Steps()...)
	}
	r.Order = steps

	if r.Else != nil {
		r.Else = new(expandedRemedy(*r.Else))
	}
	return r
}
