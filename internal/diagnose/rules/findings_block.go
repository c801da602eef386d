package rules

import (
	"cmp"
	"strings"

	"kstate/internal/cluster/report"
	"kstate/internal/util/term"
	"kstate/model/finding"
)

// A Block is a group of related findings, formatted for kstate audit and kstate migrate check.
// For example, when the output isn't a terminal:
//
//	warning  broker 3 is down; it hosts 1 replica               the Cause
//	           the deletion of orders is waiting for broker 3   one of the Lines
//	         Fix: start broker 3                                one of the Notes
type Block struct {
	Severity finding.Severity // the highest severity in the block
	Cause    []term.Span      // the findings' common cause, printed above them; nil if there is none
	Lines    []BlockLine      // the findings
	Notes    []BlockNote      // explanations and remedies
}

// A BlockLine is one line of a Block. It describes a single finding or several of the same kind.
type BlockLine struct {
	Severity finding.Severity
	Text     []term.Span
}

// A BlockNote is a note printed below a Block's findings, with an optional label such as "Fix: ".
type BlockNote struct {
	Label string
	Text  []term.Span
}

// severityColumnWidth is the width of the column that holds the name of a Block's severity.
const severityColumnWidth = 9

// Print prints the block to p. On a terminal, each finding starts with a symbol for its severity. In other
// output, each top-level line starts with the name of the severity so that grep can find it.
func (b *Block) Print(p *term.Printer) {
	// Nested lines are indented by the width of the top-level label.
	topLabel := term.Plain.Sprintf("%-*s", severityColumnWidth, b.Severity)
	indent := strings.Repeat(" ", severityColumnWidth)
	if p.OnTerminal() {
		topLabel = severitySymbol(p, b.Severity)
		indent = symbolPadding
	}

	if b.Cause == nil {
		for _, line := range b.Lines {
			p.Item(topLabel, line.Text...)
		}
	} else {
		p.Item(topLabel, b.Cause...)
		for _, line := range b.Lines {
			label := severitySymbol(p, line.Severity)
			label.Text = indent + cmp.Or(label.Text, symbolPadding)
			p.Item(label, line.Text...)
		}
	}

	for _, note := range b.Notes {
		p.Item(term.Good.Of(indent+note.Label), note.Text...)
	}
}

// symbolPadding is as wide as a severitySymbol on a terminal.
const symbolPadding = "  "

// severitySymbol returns the symbol for a severity, followed by a space. It is empty unless p prints to a
// terminal.
func severitySymbol(p *term.Printer, severity finding.Severity) term.Span {
	return p.Sign(report.StyleOf(severity))
}

// PrintTruncationNote prints the footer of a report whose lists were truncated:
//
//	Lists are limited to 10 names (--limit 0 shows all).
func PrintTruncationNote(p *term.Printer, maxNames int) {
	p.Line(term.Faint.Sprintf("Lists are limited to %d names (%s).", maxNames, term.ShowsAll))
}

// remedySpans converts the parts of a remedy into styled spans, highlighting its commands and side effects.
func remedySpans(parts []finding.RemedyPart) []term.Span {
	styles := [...]term.Style{
		finding.RemedyWords:       term.Plain,
		finding.RemedyCommand:     term.Command,
		finding.RemedySideEffects: term.Removed,
	}

	spans := make([]term.Span, len(parts))
	for i, part := range parts {
		spans[i] = styles[part.Kind].Of(part.Text)
	}
	return spans
}
