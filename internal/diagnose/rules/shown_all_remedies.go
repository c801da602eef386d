package rules

import (
	"slices"

	"kstate/model/finding"
)

// This file lists every remedy in full, whereas the audit report prints only a selection.

// AllRemedies returns the distinct remedies for all errors and warnings among the given findings. Each
// remedy lists its steps and any data loss in full. The remedies that WriteFindings prints come
// first, in the same order. The rest follow from least to most harmful. The result is never nil.
func AllRemedies(findings []finding.Finding) []finding.Remedy {
	// Group the findings as the report does, into one paragraph for each root cause.
	report := mergeDeadBrokers(groupIntoParagraphs(findings))
	report = slices.DeleteFunc(report, func(p *paragraph) bool { return p.severity == finding.SeverityInfo })

	expanded := []finding.Remedy{}
	for _, r := range distinctRemedies(remediesPrintedIn(report), remediesAvailableIn(report)) {
		expanded = append(expanded, expandedRemedy(r))
	}
	return expanded
}

// remediesPrintedIn returns the needed and alternative remedies that the report prints, in its order.
func remediesPrintedIn(report []*paragraph) []finding.Remedy {
	var printed []finding.Remedy
	for _, chosen := range chooseReportRemedies(report) {
		printed = append(printed, chosen.needed...)
		printed = append(printed, chosen.alternatives...)
	}
	return printed
}

// remediesAvailableIn returns all the remedies of the report's findings, least harmful first.
func remediesAvailableIn(report []*paragraph) []finding.Remedy {
	var findings []*finding.Finding
	for _, p := range report {
		findings = append(findings, p.findingsWorthFixing()...)
	}
	return remediesByHarm(findings)
}

// remediesByHarm returns the findings' distinct remedies, least harmful first.
func remediesByHarm(findings []*finding.Finding) []finding.Remedy {
	// Thousands of findings may share one remedy, so skip the duplicates instead of copying them.
	lists := make([][]finding.Remedy, len(findings))
	for i, f := range findings {
		lists[i] = f.Remedies
	}

	remedies := distinctRemedies(lists...)
	SortRemedies(remedies)
	return remedies
}

// distinctRemedies concatenates the lists, keeping only the first occurrence of each remedy.
func distinctRemedies(lists ...[]finding.Remedy) []finding.Remedy {
	var distinct []finding.Remedy
	seen := map[finding.RemedyKey]bool{}
	for _, list := range lists {
		for i := range list {
			if r := &list[i]; !seen[r.ID()] {
				seen[r.ID()] = true
				distinct = append(distinct, *r)
			}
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
