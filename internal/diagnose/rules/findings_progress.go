package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
)

// This file writes the line of a report that sums up the work in progress. The line has one clause for
// each type of work:
//
//	in progress: 2 topics are being deleted: clicks, views; 2 reassignments are throttled: orders-0, orders-1

// describeWorkInProgress returns the line for the given findings. A clause lists at most maxNames subjects,
// with 0 meaning no limit.
func describeWorkInProgress(findings []*finding.Finding, maxNames int) string {
	var clauses []string
	for _, clause := range workClausesOf(findings) {
		clauses = append(clauses, clause.withDetails(maxNames))
	}
	return workInProgress.Label + ": " + strings.Join(clauses, "; ")
}

// workInProgressHeadline returns the same line without its details.
func workInProgressHeadline(findings []*finding.Finding) string {
	var clauses []string
	for _, clause := range workClausesOf(findings) {
		clauses = append(clauses, clause.headline())
	}
	return workInProgress.Label + ": " + strings.Join(clauses, "; ")
}

// A workClause holds the findings about one type of work. They may be of several kinds.
type workClause struct {
	findings     []*finding.Finding // never empty
	pluralFormat string             // their common Rule.SummaryInProgress, such as "%d topics are being deleted"
}

// workClausesOf groups findings into clauses, in order of first appearance. Throttles come last, after the
// work that they slow down.
func workClausesOf(findings []*finding.Finding) []workClause {
	var work, throttles []workClause
	for _, clause := range groupByTypeOfWork(withoutRedundantWork(findings)) {
		if clause.findings[0].Is(ReassignmentThrottled, LeftoverThrottle) {
			throttles = append(throttles, clause)
		} else {
			work = append(work, clause)
		}
	}
	return append(work, throttles...)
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

// groupByTypeOfWork returns a clause for the findings of each plural format, and one for each finding that
// has no such format.
func groupByTypeOfWork(findings []*finding.Finding) []workClause {
	var clauses []workClause
	for _, f := range findings {
		rule := Of(f)
		format := rule.SummaryInProgress
		i := slices.IndexFunc(clauses, func(c workClause) bool { return c.pluralFormat == format })
		if format != "" && i >= 0 {
			clauses[i].findings = append(clauses[i].findings, f)
		} else {
			clauses = append(clauses, workClause{findings: []*finding.Finding{f}, pluralFormat: format})
		}
	}
	return clauses
}

// headline returns the clause without details, such as "2 topics are being deleted".
func (c workClause) headline() string {
	if len(c.findings) == 1 {
		return printableHeadline(c.findings[0])
	}
	return fmt.Sprintf(c.pluralFormat, len(c.findings))
}

// withDetails returns the whole clause, such as "2 topics are being deleted: clicks, views".
func (c workClause) withDetails(maxNames int) string {
	if len(c.findings) == 1 {
		return text.Printable(c.findings[0].Text)
	}
	return c.headline() + ": " + listFindingSubjects(c.findings, maxNames) + c.totalCopiedSuffix()
}

// totalCopiedSuffix returns the findings' combined replication progress as a suffix of the form
// " (X of Y copied)". It returns "" if the progress of any is unknown.
func (c workClause) totalCopiedSuffix() string {
	var copiedBytes, totalBytes int64
	for _, f := range c.findings {
		if f.Reported == nil || f.Reported.CopyProgress == nil {
			return ""
		}
		copiedBytes += f.Reported.CopyProgress.BytesCopied
		totalBytes += f.Reported.CopyProgress.BytesTotal
	}
	return fmt.Sprintf(" (%s of %s copied)", text.ByteSize(copiedBytes), text.ByteSize(totalBytes))
}
