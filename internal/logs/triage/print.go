package triage

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/report"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
)

const (
	// summaryLines is the maximum length of a printed summary, including the empty line before it.
	summaryLines = 40
	// problemsKeptWhole is how many of the worst problems never lose their details to save space.
	problemsKeptWhole = 4
)

// Print writes a summary to p, shortening it to fit in 40 lines.
func Print(p *term.Printer, entries []frame.SummaryEntry) {
	if len(entries) == 0 {
		return
	}

	p.Line()
	for _, e := range shortened(entries, summaryLines-1) {
		if isHeading(e) {
			p.Line(term.Strong.Of(e.Text))
			continue
		}
		p.Item(report.StyleOf(e.Severity).Of("  "+bullet(p, e.Severity)), term.Plain.Of(e.Text))
		for _, detail := range e.Details {
			p.Line(term.Plain.Of("      " + detail))
		}
	}
}

// isHeading reports whether e is a heading or a note, rather than an item in a list.
func isHeading(e frame.SummaryEntry) bool { return e.Severity == "" }

// bullet returns the sign for a severity on a terminal, and a dash elsewhere.
func bullet(p *term.Printer, s finding.Severity) string {
	if p.OnTerminal() {
		return p.Sign(report.StyleOf(s)).Text
	}
	return "- "
}

// shortened fits a summary into limit lines, and adds a note on what it left out. The problems are
// ordered with the worst first, so it works backwards from the last one.
func shortened(entries []frame.SummaryEntry, limit int) []frame.SummaryEntry {
	length := 0
	for _, e := range entries {
		length += lineCount(e)
	}
	if length <= limit {
		return entries
	}

	entries = slices.Clone(entries)
	problems := problemIndexes(entries)
	excess := length + 1 - limit // the note takes a line too
	kept := len(problems)        // problems[:kept] remain in the summary

	// First drop the earlier problems, which have no details.
	for excess > 0 && entries[problems[kept-1]].Details == nil {
		kept--
		excess--
	}

	// Then remove the details of the least serious problems.
	withoutDetails := 0
	for i := kept - 1; excess > 0 && i >= problemsKeptWhole; i-- {
		e := &entries[problems[i]]
		excess -= len(e.Details)
		e.Details = nil
		withoutDetails++
	}

	// Finally drop whole problems, but never the worst.
	for excess > 0 && kept > 1 {
		kept--
		excess -= lineCount(entries[problems[kept]])
	}

	dropped := problems[kept:]
	if len(dropped) == 0 {
		note := fmt.Sprintf("The dashboard shows the details of %s.", text.Plural(withoutDetails, "more problem"))
		return slices.Insert(entries, problems[kept-1]+1, frame.SummaryEntry{Text: note})
	}

	// The note takes the place of the first problem that is dropped.
	for _, i := range slices.Backward(dropped) {
		entries = slices.Delete(entries, i, i+1)
	}
	note := fmt.Sprintf("... and %d more: the dashboard shows all problems.", len(dropped))
	return slices.Insert(entries, dropped[0], frame.SummaryEntry{Text: note})
}

// problemIndexes returns the positions of the problems in entries. The items directly under
// nowHeading don't count, because they are the brokers' states.
func problemIndexes(entries []frame.SummaryEntry) (indexes []int) {
	heading := ""
	for i, e := range entries {
		if isHeading(e) {
			heading = e.Text
		} else if heading != nowHeading {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

func lineCount(e frame.SummaryEntry) int { return 1 + len(e.Details) }
