package rules

import (
	"io"
	"slices"

	"kstate/internal/cluster/report"
	"kstate/internal/cluster/state"
	"kstate/internal/util/term"
	"kstate/model/finding"
)

// This file writes the text report of kstate audit. Findings are grouped on two levels. A paragraph
// holds a root cause and its effects, and a bundle holds the findings that share one line:
//
//	broker 2 is down                               the paragraph's root cause
//	  orders-0 is offline                          a bundle of one finding
//	  12 partitions are under-replicated: ...      a bundle of 12 findings
//	  Fix: start broker 2                          a note with the remedy

// WriteFindings writes the findings to w as text, most severe first, with effects listed under
// their causes. Each line lists at most maxNames subjects, with 0 meaning no limit. The commands in the
// remedies use target's connection flags.
func WriteFindings(w io.Writer, s *state.Cluster, list []finding.Finding, maxNames int, target Target) error {
	out := term.NewPrinter(w)
	body := mergeDeadBrokers(groupIntoParagraphs(list)) // many dead brokers share one paragraph

	if out.OnTerminal() && len(body) > 1 {
		printAuditSummary(out, list, body[0].severity)
	}
	out.Line(term.Plain.Of(DescribeSize(s)))
	if assumed := s.Assumed(); assumed != "" {
		out.Line(term.Faint.Sprintf("Assuming %s.", assumed))
	}

	truncated := printAuditParagraphs(out, body, maxNames, target)

	if len(list) == 0 {
		printNoProblemsFound(out, s)
	} else {
		printAuditCaveat(out, s)
	}
	for _, unknown := range s.NotKnown() {
		out.Item(term.Warn.Of("Unknown: "), term.Plain.Of(unknown+"."))
	}
	if truncated {
		PrintTruncationNote(out, maxNames)
	}
	return out.Flush()
}

// printAuditSummary sums up the errors and warnings in one line, in the style of the highest severity.
func printAuditSummary(out *term.Printer, list []finding.Finding, highest finding.Severity) {
	if summary, _ := Summary(list, finding.SeverityWarning); summary != "" {
		style := report.StyleOf(highest)
		out.Verdict(style, style.Of(summary))
	}
}

// printAuditParagraphs prints each paragraph with its remedies. It reports whether any line has more
// than maxNames subjects, and so doesn't name them all.
func printAuditParagraphs(out *term.Printer, body []*paragraph, maxNames int, target Target) (truncated bool) {
	chosenRemedies := chooseReportRemedies(body)
	unabridged := maxNames == 0
	noteWriter := newRemedyNoteWriter(target, unabridged)
	hasTooManyNames := func(b bundle) bool { return maxNames > 0 && len(b.findings) > maxNames }

	for i, p := range body {
		if out.OnTerminal() {
			out.Line()
		}
		bundles := p.bundles(ShortListLen)
		block := p.block(bundles, maxNames)
		block.Notes = noteWriter.notesFor(p, &chosenRemedies[i])
		block.Print(out)

		if slices.ContainsFunc(bundles, hasTooManyNames) {
			truncated = true
		}
	}
	return truncated
}

// block returns the paragraph as styled text: the root cause, if any, and a line for each of the given bundles.
func (p *paragraph) block(bundles []bundle, maxNames int) *Block {
	const noCauseTime = 0
	if p.cause == nil {
		return &Block{Severity: p.severity, Lines: blockLinesOf(bundles, term.Strong, maxNames, noCauseTime)}
	}
	return &Block{
		Severity: p.severity,
		Cause:    singleBundle(p.cause).spans(term.Strong, maxNames, noCauseTime),
		Lines:    blockLinesOf(bundles, term.Plain, maxNames, p.cause.Since),
	}
}

// blockLinesOf returns a line for each bundle, most severe first. The lines don't repeat causeSince, the time
// at which their root cause began.
func blockLinesOf(bundles []bundle, leadStyle term.Style, maxNames int, causeSince int64) (lines []BlockLine) {
	for _, b := range bundles {
		lines = append(lines, BlockLine{Severity: b.severity(), Text: b.spans(leadStyle, maxNames, causeSince)})
	}
	slices.SortStableFunc(lines, func(a, b BlockLine) int { return mostSevereFirst(a.Severity, b.Severity) })
	return lines
}

// printNoProblemsFound prints the verdict of an audit without findings, and what it is based on.
func printNoProblemsFound(out *term.Printer, s *state.Cluster) {
	switch {
	case s.Pasted(): // the input is the output of a tool such as kafka-topics.sh
		out.Verdict(term.Strong, term.Strong.Of("The paste shows no problems"),
			term.Plain.Of(", but it covers only part of the cluster's state."))
	case s.BrokerAnswers().Asked():
		out.Verdict(term.Good, term.Good.Of("No problems found in ZooKeeper or in the brokers' responses."))
	default:
		notQueried := s.WhyNotAsked() // such as "brokers were not queried (--ask-brokers)"
		out.Verdict(term.Good, term.Good.Of("ZooKeeper shows no problems"), term.Plain.Sprintf("; %s.", notQueried))
	}
}

// printAuditCaveat follows the findings with a note if there are brokers and they were not queried.
func printAuditCaveat(out *term.Printer, s *state.Cluster) {
	if s.Pasted() {
		out.Line() // the list of what is unknown comes next, and takes the place of the note
		return
	}

	if !s.BrokerAnswers().Asked() && len(s.View().Brokers()) > 0 {
		notQueried := s.WhyNotAsked()
		out.Line()
		out.Line(term.Faint.Of(capitalizeFirst(notQueried) + "."))
	}
}
