package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
)

// This file writes the line of a report that sums up the work in progress. The line has one clause for
// each type of work, and the findings behind one clause are called a bundle:
//
//	3 topics are being deleted; 2 reassignments are throttled

// describeWorkInProgress returns the line for the given findings, using formatClause to write each clause.
func describeWorkInProgress(findings []*finding.Finding, formatClause func(bundle) string) string {
	// Throttles come last, after the work that they slow down.
	var work, throttles []string
	for _, group := range groupByTypeOfWork(withoutRedundantWork(findings)) {
		if group.findings[0].Is(ReassignmentThrottled, LeftoverThrottle) {
			throttles = append(throttles, formatClause(group))
		} else {
			work = append(work, formatClause(group))
		}
	}
	return strings.Join(append(work, throttles...), "; ")
}

// withoutRedundantWork returns the findings, except those that repeat or follow from another one.
func withoutRedundantWork(findings []*finding.Finding) []*finding.Finding {
	reassigning := slices.ContainsFunc(findings, func(f *finding.Finding) bool {
		return f.Is(ReassignmentInProgress, ReassignmentCompleteInISR)
	})
	electing := slices.ContainsFunc(findings, func(f *finding.Finding) bool { return f.Is(ElectionPending) })

	var kept []*finding.Finding
	seenTexts := map[string]bool{}
	for _, f := range findings {
		partOfReassignment := reassigning && f.Is(ReassignmentZnodePresent, ReassignmentEntryStale)
		partOfElection := electing && f.Is(LeaderNotPreferred)
		if partOfReassignment || partOfElection || seenTexts[f.Text] {
			continue
		}
		seenTexts[f.Text] = true
		kept = append(kept, f)
	}
	return kept
}

// groupByTypeOfWork groups findings whose rules have the same SummaryInProgress wording, in order of
// first appearance. A finding without such wording gets its own group.
func groupByTypeOfWork(findings []*finding.Finding) []bundle {
	var groups []bundle
	for _, f := range findings {
		wording := Of(f).SummaryInProgress
		i := slices.IndexFunc(groups, func(b bundle) bool { return b.rule.Summary == wording })
		if i >= 0 && wording != "" {
			groups[i].findings = append(groups[i].findings, f)
			continue
		}

		// A bundle takes its wording from a rule. This one may mix the findings of several rules, so it
		// gets a placeholder.
		groups = append(groups, bundle{rule: &Rule{Summary: wording}, findings: []*finding.Finding{f}})
	}
	return groups
}

// totalCopiedSuffix returns the findings' combined replication progress as a suffix of the form
// " (X of Y copied)". It returns "" if there is only one finding or the progress of any is unknown.
func totalCopiedSuffix(findings []*finding.Finding) string {
	if len(findings) == 1 {
		return ""
	}

	var copiedBytes, totalBytes int64
	for _, f := range findings {
		if f.Reported == nil || f.Reported.CopyProgress == nil {
			return ""
		}
		copiedBytes += f.CopyProgress.BytesCopied
		totalBytes += f.CopyProgress.BytesTotal
	}
	return fmt.Sprintf(" (%s of %s copied)", text.ByteSize(copiedBytes), text.ByteSize(totalBytes))
}
