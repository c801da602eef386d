package rules

import (
	"cmp"
	"slices"

	"kstate/internal/util/term"
	"kstate/model"
)

// FewLines is how many findings of a kind get a line each. More of them share one.
const FewLines = 3

// NameSubjects lists the subjects of findings that share a line, in natural order. names is how many
// it names (0: all).
func NameSubjects(subjects []string, names int) string {
	if !slices.IsSortedFunc(subjects, term.NaturalOrder) {
		subjects = slices.SortedFunc(slices.Values(subjects), term.NaturalOrder)
	}
	return model.Printable(model.FirstOf(subjects, cmp.Or(names, len(subjects)), ", "))
}

// Block is findings that belong together, as audit and migrate check print them.
type Block struct {
	Severity model.Severity // the worst of all
	Cause    []term.Span    // what the lines follow from; may be nil
	Lines    []BlockLine    // the findings
	Notes    []BlockNote    // what they mean, and what to do
}

// BlockLine is one finding, or several of a kind.
type BlockLine struct {
	Severity model.Severity
	Text     []term.Span
}

// BlockNote is a text behind a label such as "Fix: ", which may be empty.
type BlockNote struct {
	Label string
	Text  []term.Span
}

// Print prints the block. On a terminal each finding begins with the sign of its severity. Elsewhere each
// without a cause begins with the severity itself, so that grep finds it.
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

// PrintNamesCut ends a text in which not all subjects were named.
func PrintNamesCut(p *term.Printer, names int) {
	p.Line(term.Faint.Sprintf("Lists are limited to %d names (%s).", names, term.ShowsAll))
}

// remedySpans sets off a remedy's commands and its price.
func remedySpans(parts []model.RemedyPart) []term.Span {
	styles := [...]term.Style{model.RemedyWords: term.Plain, model.RemedyCommand: term.Command, model.RemedyPrice: term.Removed}
	out := make([]term.Span, len(parts))
	for i, part := range parts {
		out[i] = styles[part.Kind].Of(part.Text)
	}
	return out
}
