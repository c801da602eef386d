package rules

import (
	"io"

	"kstate/internal/jsonout"
	"kstate/internal/term"
	"kstate/model"
)

// WriteText writes an explanation as text. At most limit causes and rows of each
// table are shown (0: all).
func WriteText(w io.Writer, e *model.Explanation, limit int) error {
	p := term.NewPrinter(w)
	for lines := e.Lines(limit); len(lines) > 0; {
		if rows := tableRows(lines); rows > 0 {
			printTable(p, lines[:rows])
			lines = lines[rows:]
		} else {
			printLine(p, &lines[0], e)
			lines = lines[1:]
		}
	}
	return p.Flush()
}

// tableRows is how many rows of a table the lines begin with.
func tableRows(lines []model.ExplanationLine) (n int) {
	for n < len(lines) && lines[n].Parts != nil && lines[n].Parts.Cells != nil {
		n++
	}
	return n
}

func printTable(p *term.Printer, lines []model.ExplanationLine) {
	table := term.NewTable(lines[0].Parts.Cells...)
	for _, l := range lines[1:] {
		style := term.Plain
		if l.Parts.Down {
			style = term.Removed
		}
		table.Row(style.Each(l.Parts.Cells...)...)
	}
	p.Table(table)
}

func printLine(p *term.Printer, l *model.ExplanationLine, e *model.Explanation) {
	switch l.Kind {
	case model.AnswerLine:
		style := answerStyle(e)
		p.Verdict(style, style.Of(l.Text))
	case model.HoldsLine:
		p.Verdict(term.Bad, term.Strong.Of(l.Text))
	case model.RemarkLine:
		p.Verdict(term.Warn, term.Strong.Of(l.Text))
	case model.ResumesLine:
		p.Item(term.Good.Of(l.Text[:l.Indent]), remedySpans(l.Parts.Remedy)...)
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

// answerStyle is good only if there is nothing to remark.
func answerStyle(e *model.Explanation) term.Style {
	switch {
	case e.Found:
		return term.Bad
	case e.Undecided, len(e.Causes) > 0:
		return term.Warn
	}
	return term.Good
}

// WriteJSON writes an explanation as one JSON object.
func WriteJSON(w io.Writer, e *model.Explanation) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(e)
}
