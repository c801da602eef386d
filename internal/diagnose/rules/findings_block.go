package rules

import (
	"cmp"
	"slices"

	"kstate/internal/util/term"
	"kstate/model"
)

// FewLines is how many findings of a kind get a line each. More of them share one.
const FewLines = 3

// NameSubjects returns a comma-separated list of subjects in natural sort order. The last argument
// limits how many are listed, with 0 meaning no limit.
func NameSubjects(subjects []string, names int) string {
	if !slices.IsSortedFunc(subjects, term.NaturalOrder) {
		subjects = slices.SortedFunc(slices.Values(subjects), term.NaturalOrder)
	}
	return model.Printable(model.FirstOf(subjects, cmp.Or(names, len(subjects)), ", "))
}

// A Block is a group of related findings, formatted for kstate audit and kstate migrate check.
type Block struct {
	Severity model.Severity // the worst of all
	Cause    []term.Span    // what the lines follow from; may be nil
	Lines    []BlockLine    // the findings
	Notes    []BlockNote    // what they mean, and what to do
}

// A BlockLine is one line of a Block. It describes a single finding or several of the same kind.
type BlockLine struct {
	Severity model.Severity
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
	indent, head := "         ", term.Plain.Sprintf("%-9s", b.Severity)
	if p.OnTerminal() {
		indent, head = "  ", p.Sign(term.StyleOf(b.Severity))
	}
	if b.Cause != nil {
		p.Item(head, b.Cause...)
	}
	for _, line := range b.Lines {
		label := head
		if b.Cause != nil {
			label = p.Sign(term.StyleOf(line.Severity))
			label.Text = indent + cmp.Or(label.Text, "  ")
		}
		p.Item(label, line.Text...)
	}
	for _, note := range b.Notes {
		p.Item(term.Good.Of(indent+note.Label), note.Text...)
	}
}

// PrintNamesCut prints a footer noting that lists of subjects were truncated to the given number of names.
func PrintNamesCut(p *term.Printer, names int) {
	p.Line(term.Faint.Sprintf("Lists are limited to %d names (%s).", names, term.ShowsAll))
}

// remedySpans converts the parts of a remedy into styled spans, highlighting its commands and side effects.
func remedySpans(parts []model.RemedyPart) []term.Span {
	styles := [...]term.Style{model.RemedyWords: term.Plain, model.RemedyCommand: term.Command, model.RemedyPrice: term.Removed}
	out := make([]term.Span, len(parts))
	for i, part := range parts {
		out[i] = styles[part.Kind].Of(part.Text)
	}
	return out
}
