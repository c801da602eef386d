package replay

import (
	"fmt"
	"slices"

	"kstate/internal/term"
	"kstate/model"
)

// summaryLines is the length of a printed summary, with the empty line before it.
const summaryLines = 40

// PrintSummary prints the conclusion of Kafka's logs. Of too many problems, the least bad lose their details,
// and then their lines.
func PrintSummary(p *term.Printer, entries []model.SummaryEntry) {
	if len(entries) == 0 {
		return
	}
	p.Line()
	for _, e := range shortenedSummary(entries, summaryLines-1) {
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

// shortenedSummary fits into some lines, and says what it leaves out.
func shortenedSummary(entries []model.SummaryEntry, lines int) []model.SummaryEntry {
	length := 0
	for _, e := range entries {
		length += 1 + len(e.Details)
	}
	if length <= lines {
		return entries
	}
	const keptWhole = 4 // problems that keep their details
	entries = slices.Clone(entries)
	var detailed []int // the problems, which begin after the first heading
	afterHeading := false
	for i, e := range entries {
		afterHeading = afterHeading || i > 0 && e.Severity == ""
		if afterHeading && e.Details != nil {
			detailed = append(detailed, i)
		}
	}
	length++ // for the note
	last, short, dropped := detailed[len(detailed)-1], 0, 0
	for n := len(detailed) - 1; n >= keptWhole && length > lines; n-- {
		length -= len(entries[detailed[n]].Details)
		entries[detailed[n]].Details = nil
		short++
	}
	for ; length > lines || entries[last].Severity == ""; last-- { // a heading goes with its last entry
		if entries[last].Severity != "" {
			dropped++
		}
		length -= 1 + len(entries[last].Details)
		entries = slices.Delete(entries, last, last+1)
	}
	note := fmt.Sprintf("The dashboard has the details of the last %s.", model.Plural(short, "problem"))
	if short == 1 {
		note = "The dashboard has the details of the last problem."
	}
	if dropped > 0 {
		note = fmt.Sprintf("... and %d more: the dashboard has all problems, with their details.", dropped)
	}
	return slices.Insert(entries, last+1, model.SummaryEntry{Text: note})
}
