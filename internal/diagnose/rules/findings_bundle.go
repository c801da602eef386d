package rules

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/finding"
)

// This file words one line of a report. The findings that share a line are called a bundle:
//
//	orders-0 is offline                                      one finding
//	2 partitions are under-replicated: orders-1, orders-3    several findings of one kind
//	in progress: 3 topics are being deleted: a, b, c         work in progress, of any kinds
//
// The maxNames parameter limits the number of subjects, such as partitions, that are listed on one line.
// A value of 0 means no limit.

// A bundle is a group of findings that are shown on one line. It is never empty.
type bundle struct {
	findings []*finding.Finding
	rule     *Rule // supplies the wording: the findings' common rule, or workInProgress
}

// workInProgress is a pseudo-rule that isn't in the rule table. Findings that are in progress share
// one line of output whatever their kinds, and this rule supplies that line's wording.
var workInProgress = &Rule{
	Severity: finding.SeverityInfo,
	Summary:  "%d changes are in progress",
	Label:    "in progress",
}

// singleBundle returns a bundle that holds only f.
func singleBundle(f *finding.Finding) bundle {
	return bundle{findings: []*finding.Finding{f}, rule: Of(f)}
}

func (b bundle) isWorkInProgress() bool { return b.rule == workInProgress }

// fullLine returns the bundle's whole line.
func (b bundle) fullLine(maxNames int) string {
	switch {
	case b.isWorkInProgress():
		return describeWorkInProgress(b.findings, maxNames)
	case len(b.findings) == 1:
		return text.Printable(b.findings[0].Text)
	}
	return b.headline() + ": " + listFindingSubjects(b.findings, maxNames)
}

// headline returns the bundle's line without details, such as "5 partitions are offline".
func (b bundle) headline() string {
	switch {
	case b.isWorkInProgress():
		return workInProgressHeadline(b.findings)
	case len(b.findings) == 1:
		return printableHeadline(b.findings[0])
	}
	return fmt.Sprintf(b.pluralFormat(), len(b.findings))
}

// printableHeadline returns the part of f's text that precedes any details.
func printableHeadline(f *finding.Finding) string { return text.Printable(cmp.Or(f.Headline, f.Text)) }

// pluralFormat returns the format of the headline for several findings, such as "%d partitions are
// offline". A rule may have a stronger wording for when all the findings are more severe than usual.
func (b bundle) pluralFormat() string {
	if b.rule.SummaryIfWorse == "" {
		return b.rule.Summary
	}
	for _, f := range b.findings {
		if !severityExceeds(f.Severity, b.rule.Severity) {
			return b.rule.Summary
		}
	}
	return b.rule.SummaryIfWorse
}

// spans returns the bundle's line as three styled spans: its lead, which is normally the headline, the rest,
// and the time when the problem began. The time is left out if it is unknown or would repeat causeSince, the
// time of the root cause above the line.
func (b bundle) spans(leadStyle term.Style, maxNames int, causeSince int64) []term.Span {
	lead := b.headline()
	if b.isWorkInProgress() {
		lead = workInProgress.Label
	}
	rest := strings.TrimPrefix(b.fullLine(maxNames), lead)

	// Compare the times as they are printed, to the second.
	since := sinceText(b.since())
	if since == sinceText(causeSince) {
		since = ""
	}
	return []term.Span{leadStyle.Of(lead), term.Plain.Of(rest), term.Faint.Of(since)}
}

// severity returns the highest severity among the bundle's findings.
func (b bundle) severity() finding.Severity {
	highest := b.findings[0].Severity
	for _, f := range b.findings[1:] {
		if severityExceeds(f.Severity, highest) {
			highest = f.Severity
		}
	}
	return highest
}

// since returns the earliest known Since time among the bundle's findings, or 0 if none is known.
func (b bundle) since() (earliest int64) {
	for _, f := range b.findings {
		if f.Since != 0 && (earliest == 0 || f.Since < earliest) {
			earliest = f.Since
		}
	}
	return earliest
}

// sinceText returns the suffix that dates a line, or "" if the time is unknown.
func sinceText(unixMillis int64) string {
	if unixMillis == 0 {
		return ""
	}
	return fmt.Sprintf(" (since %s or earlier)", time.UnixMilli(unixMillis).Format(time.DateTime))
}
