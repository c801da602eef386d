package triage

import (
	"fmt"
	"slices"

	"kstate/internal/util/term"
	"kstate/model"
)

// summaryLines is the length of a printed summary, with the empty line before it.
const summaryLines = 40

// Print writes a summary to p, shortening it to fit in 40 lines.
func Print(p *term.Printer, entries []model.SummaryEntry) {
	if len(entries) == 0 {
		return
	}
	p.Line()
	for _, e := range shortened(entries, summaryLines-1) {
		if e.Severity == "" {
			p.Line(term.Strong.Of(e.Text))
			continue
		}
		p.Item(term.StyleOf(e.Severity).Of("  "+bullet(p, e.Severity)), term.Plain.Of(e.Text))
		for _, detail := range e.Details {
			p.Line(term.Plain.Of("      " + detail))
		}
	}
}

// bullet is the sign of a severity on a terminal, and a dash elsewhere.
func bullet(p *term.Printer, s model.Severity) string {
	if p.OnTerminal() {
		return p.Sign(term.StyleOf(s)).Text
	}
	return "- "
}

// keptWhole is how many problems keep their details in any summary.
const keptWhole = 4

// shortened fits a summary into some lines, and says what it leaves out. What was earlier goes first; then the least bad
// problems lose their details, and then their lines.
func shortened(entries []model.SummaryEntry, limit int) []model.SummaryEntry {
	length := 0
	var problems []int // their places
	heading := ""
	for i, e := range entries {
		length += 1 + len(e.Details)
		if e.Severity == "" {
			heading = e.Text
		} else if heading != nowHeading {
			problems = append(problems, i)
		}
	}
	if length <= limit {
		return entries
	}
	length++ // for the note
	entries = slices.Clone(entries)
	var dropped, end int
	dropLast := func() {
		end = problems[len(problems)-1]
		problems = problems[:len(problems)-1]
		length -= 1 + len(entries[end].Details)
		entries = slices.Delete(entries, end, end+1)
		dropped++
	}
	for length > limit && entries[problems[len(problems)-1]].Details == nil {
		dropLast()
	}
	short := 0
	for n := len(problems) - 1; n >= keptWhole && length > limit; n-- {
		length -= len(entries[problems[n]].Details)
		entries[problems[n]].Details = nil
		short++
	}
	for length > limit && len(problems) > 1 {
		dropLast()
	}
	if dropped > 0 {
		return slices.Insert(entries, end, model.SummaryEntry{Text: fmt.Sprintf("... and %d more: the dashboard shows all problems.", dropped)})
	}
	note := fmt.Sprintf("The dashboard shows the details of %s.", model.Plural(short, "more problem"))
	return slices.Insert(entries, problems[len(problems)-1]+1, model.SummaryEntry{Text: note})
}
