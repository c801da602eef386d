package rules

import (
	"io"
	"strings"

	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/model"
)

// WriteText writes e to w as text. The limit argument caps the number of causes and the number of
// rows in each table. A limit of 0 shows everything.
func WriteText(w io.Writer, e *model.Explanation, limit int) error {
	p := term.NewPrinter(w)
	for lines := e.Lines(limit); len(lines) > 0; {
		n := leading(lines, isRow)
		if n > 0 {
			printTable(p, lines[:n])
			lines = lines[n:]
			continue
		}
		first := &lines[0]
		printLine(p, first, e)
		lines = lines[1:]
		n = leading(lines, func(l *model.ExplanationLine) bool { return l.Kind == model.EvidenceLine })
		if p.OnTerminal() && limit > 0 && first.Kind == model.HeadingLine && n > evidenceShown+1 {
			for i := range evidenceShown {
				printLine(p, &lines[i], e)
			}
			p.More(n - evidenceShown)
			lines = lines[n:]
		}
	}
	return p.Flush()
}

// evidenceShown is how much evidence a terminal gets, so that the answer stays in sight.
const evidenceShown = 8

// leading returns the length of the longest prefix of lines in which every line satisfies the predicate.
func leading(lines []model.ExplanationLine, is func(*model.ExplanationLine) bool) (n int) {
	for n < len(lines) && is(&lines[n]) {
		n++
	}
	return n
}

func isRow(l *model.ExplanationLine) bool { return l.Parts != nil && l.Parts.Cells != nil }

// printTable prints lines as a table, using the first line as the header. To save space on a terminal, it
// omits columns whose values are all unknown, since the explanation lists its unknowns separately.
func printTable(p *term.Printer, lines []model.ExplanationLine) {
	known := make([]bool, len(lines[0].Parts.Cells))
	for _, l := range lines[1:] {
		for i, cell := range l.Parts.Cells {
			known[i] = known[i] || cell != model.UnknownCell
		}
	}
	table := term.NewTable()
	for y, l := range lines {
		style := term.Plain
		if y == 0 {
			style = term.Faint
		} else if l.Parts.Down {
			style = term.Removed
		}
		var row []term.Span
		for i, cell := range l.Parts.Cells {
			if known[i] || !p.OnTerminal() {
				row = append(row, style.Of(cell))
			}
		}
		table.Row(row...)
	}
	p.Table(table)
}

func printLine(p *term.Printer, l *model.ExplanationLine, e *model.Explanation) {
	switch l.Kind {
	case model.AnswerLine:
		style := answerStyle(e)
		p.Verdict(style, style.Of(l.Text))
	case model.HoldsLine:
		printCause(p, l, term.Bad)
	case model.RemarkLine:
		printCause(p, l, term.Warn)
	case model.ResumesLine:
		p.Item(labelStyle(l.Parts.Case).Of(l.Text[:l.Indent]), remedySpans(l.Parts.Remedy)...)
	case model.HeadingLine:
		if l.Parts != nil {
			p.More(l.Parts.More)
		} else {
			p.Line(term.Heading.Of(l.Text))
		}
	default:
		p.Line(term.Faint.Of(l.Text))
	}
}

// printCause prints a line that describes a cause, prefixed with the given style's symbol. If the
// line describes an effect, it is indented and has no symbol.
func printCause(p *term.Printer, l *model.ExplanationLine, style term.Style) {
	if strings.HasPrefix(l.Text, " ") {
		p.Item(style.Of(l.Text[:l.Indent]), term.Plain.Of(l.Text[l.Indent:]))
	} else {
		p.Verdict(style, term.Strong.Of(l.Text))
	}
}

// labelStyle returns the style for a remedy's label. The style is term.Good if r is nil or
// satisfies isFullRemedy, and term.Warn otherwise.
func labelStyle(r *model.Remedy) term.Style {
	if r != nil && !isFullRemedy(r) {
		return term.Warn
	}
	return term.Good
}

// answerStyle returns the style for an explanation's answer. It returns term.Good only if the
// subject is known to be healthy and there are no causes to show.
func answerStyle(e *model.Explanation) term.Style {
	switch {
	case e.Found:
		return term.Bad
	case e.Undecided, len(e.Causes) > 0:
		return term.Warn
	}
	return term.Good
}

// WriteJSON writes e to w as a single JSON object.
func WriteJSON(w io.Writer, e *model.Explanation) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(e)
}
