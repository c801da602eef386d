package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/report"
	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/finding"
)

// FewLines is the largest number of findings of one kind that get a line each. If there are more,
// they share one line.
const FewLines = 3

// NameSubjects returns a comma-separated list of subjects in natural sort order. It lists at most
// maxNames of them, with 0 meaning no limit.
func NameSubjects(subjects []string, maxNames int) string {
	// Sort a copy, because the slice belongs to the caller.
	if !slices.IsSortedFunc(subjects, term.NaturalOrder) {
		subjects = slices.SortedFunc(slices.Values(subjects), term.NaturalOrder)
	}

	limit := cmp.Or(maxNames, len(subjects))
	return text.Printable(text.FirstOf(subjects, limit, ", "))
}

// A Block is a group of related findings, formatted for kstate audit and kstate migrate check.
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

// Print prints the block to p. On a terminal, each finding starts with a symbol for its severity. In other
// output, each top-level line starts with the name of the severity so that grep can find it.
func (b *Block) Print(p *term.Printer) {
	// Nested lines are indented by the width of the top-level label.
	topLabel := term.Plain.Sprintf("%-9s", b.Severity)
	indent := "         "
	if p.OnTerminal() {
		topLabel = p.Sign(report.StyleOf(b.Severity))
		indent = "  "
	}

	if b.Cause == nil {
		for _, line := range b.Lines {
			p.Item(topLabel, line.Text...)
		}
	} else {
		p.Item(topLabel, b.Cause...)
		for _, line := range b.Lines {
			// Where the printer has no symbols, two spaces take the symbol's place.
			label := p.Sign(report.StyleOf(line.Severity))
			label.Text = indent + cmp.Or(label.Text, "  ")
			p.Item(label, line.Text...)
		}
	}

	for _, note := range b.Notes {
		p.Item(term.Good.Of(indent+note.Label), note.Text...)
	}
}

// PrintNamesCut prints a footer noting that lists of subjects were truncated to maxNames names.
func PrintNamesCut(p *term.Printer, maxNames int) {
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
