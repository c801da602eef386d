package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
)

// progressNote returns a one-line summary of findings about work in progress. It groups them by
// type of work and formats each group with the given function.
func progressNote(findings []*finding.Finding, format func(bundle) string) string {
	// Throttles come last, after the work that they slow down.
	var work, throttles []string
	for _, group := range groupByTypeOfWork(findings) {
		if group.findings[0].Is(ReassignmentThrottled, LeftoverThrottle) {
			throttles = append(throttles, format(group))
		} else {
			work = append(work, format(group))
		}
	}
	return strings.Join(append(work, throttles...), "; ")
}

// groupByTypeOfWork groups findings whose rules have the same SummaryInProgress wording, in order of
// first appearance. A finding without such wording gets its own group. Findings that repeat or
// follow from another one are dropped.
func groupByTypeOfWork(findings []*finding.Finding) []bundle {
	reassigning := slices.ContainsFunc(findings, func(f *finding.Finding) bool {
		return f.Is(ReassignmentInProgress, ReassignmentCompleteInISR)
	})
	electing := slices.ContainsFunc(findings, func(f *finding.Finding) bool { return f.Is(ElectionPending) })

	var groups []bundle
	seenTexts := map[string]bool{}
	for _, f := range findings {
		partOfReassignment := reassigning && f.Is(ReassignmentZnodePresent, ReassignmentEntryStale)
		partOfElection := electing && f.Is(LeaderNotPreferred)
		if partOfReassignment || partOfElection || seenTexts[f.Text] {
			continue
		}
		seenTexts[f.Text] = true

		wording := Of(f).SummaryInProgress
		i := slices.IndexFunc(groups, func(b bundle) bool { return wording != "" && b.rule.Summary == wording })
		if i < 0 {
			// A group may mix kinds, so it gets a stand-in rule that has only the wording.
			i = len(groups)
			groups = append(groups, bundle{rule: &Rule{Summary: wording}})
		}
		groups[i].findings = append(groups[i].findings, f)
	}
	return groups
}

// totalCopiedSuffix returns the findings' combined replication progress as a suffix of the form " (X
// of Y copied)". It returns "" if there is only one finding or the progress of any is unknown.
func totalCopiedSuffix(findings []*finding.Finding) string {
	if len(findings) == 1 {
		return ""
	}

	var copiedBytes, totalBytes int64
	for _, f := range findings {
		if f.Reported == nil || f.CopyProgress == nil {
			return ""
		}
		copiedBytes += f.BytesCopied
		totalBytes += f.BytesTotal
	}
	return fmt.Sprintf(" (%s of %s copied)", text.ByteSize(copiedBytes), text.ByteSize(totalBytes))
}
