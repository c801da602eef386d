package rules

import (
	"io"
	"strings"

	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/model/finding"
)

// This file prints an explanation, the output of "kstate why". Explanation.Lines supplies the wording and
// the order of the lines. The code here only styles them, aligns tables and saves space on a terminal.

// maxEvidenceLines is the number of lines to which a long list of evidence is cut on a terminal, so that
// the answer above it doesn't scroll out of sight.
const maxEvidenceLines = 8

// WriteJSON writes e to w as a single JSON object.
func WriteJSON(w io.Writer, e *finding.Explanation) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(e)
}

// WriteText writes e to w as text. The limit argument caps the number of causes and the number of
// rows in each table. A limit of 0 shows everything.
func WriteText(w io.Writer, e *finding.Explanation, limit int) error {
	p := term.NewPrinter(w)
	shortenEvidence := p.OnTerminal() && limit > 0

	lines := e.Lines(limit)
	for len(lines) > 0 {
		tableRows := countLeadingLines(lines, isTableRow)
		evidenceLines := countLeadingLines(lines[1:], isEvidenceLine)

		// It isn't worth hiding a single line, because the note about it would take its place.
		startsLongEvidence := lines[0].Kind == finding.HeadingLine && evidenceLines > maxEvidenceLines+1

		switch {
		case tableRows > 0:
			printTable(p, lines[:tableRows])
			lines = lines[tableRows:]
		case startsLongEvidence && shortenEvidence:
			for i := range 1 + maxEvidenceLines { // the heading and the first entries
				printLine(p, &lines[i], e)
			}
			p.More(evidenceLines - maxEvidenceLines)
			lines = lines[1+evidenceLines:]
		default:
			printLine(p, &lines[0], e)
			lines = lines[1:]
		}
	}
	return p.Flush()
}

// countLeadingLines returns the number of consecutive lines at the start of lines that match.
func countLeadingLines(lines []finding.ExplanationLine, matches func(*finding.ExplanationLine) bool) int {
	n := 0
	for n < len(lines) && matches(&lines[n]) {
		n++
	}
	return n
}

func isTableRow(line *finding.ExplanationLine) bool {
	return line.Parts != nil && line.Parts.Cells != nil
}

func isEvidenceLine(line *finding.ExplanationLine) bool { return line.Kind == finding.EvidenceLine }

// printTable prints lines as a table, using the first line as the header. To save space on a terminal, it
// omits columns whose values are all unknown, since the explanation lists its unknowns separately.
func printTable(p *term.Printer, lines []finding.ExplanationLine) {
	hasKnownValue := make([]bool, len(lines[0].Parts.Cells))
	for _, line := range lines[1:] {
		for column, cell := range line.Parts.Cells {
			if cell != finding.UnknownCell {
				hasKnownValue[column] = true
			}
		}
	}

	table := term.NewTable()
	for i, line := range lines {
		style := term.Plain
		switch {
		case i == 0: // the header
			style = term.Faint
		case line.Parts.Down: // a dead broker
			style = term.Removed
		}

		var row []term.Span
		for column, cell := range line.Parts.Cells {
			if hasKnownValue[column] || !p.OnTerminal() {
				row = append(row, style.Of(cell))
			}
		}
		table.Row(row...)
	}
	p.Table(table)
}

// printLine prints one line of e that isn't part of a table, in the style for its kind.
func printLine(p *term.Printer, line *finding.ExplanationLine, e *finding.Explanation) {
	switch line.Kind {
	case finding.AnswerLine:
		style := answerStyle(e)
		p.Verdict(style, style.Of(line.Text))
	case finding.BlockingLine: // a cause that makes the subject unavailable or stuck
		printCause(p, line, term.Bad)
	case finding.RemarkLine: // any other cause
		printCause(p, line, term.Warn)
	case finding.RemedyLine:
		printRemedyLine(p, line)
	case finding.HeadingLine:
		// This kind also covers the note that ends a truncated list. Only that note has Parts.
		if line.Parts != nil {
			p.More(line.Parts.More)
		} else {
			p.Line(term.Heading.Of(line.Text))
		}
	default:
		p.Line(term.Faint.Of(line.Text))
	}
}

// printCause prints a line that describes a cause, prefixed with the given style's symbol. An indented
// line describes an effect of the cause above it, and gets no symbol.
func printCause(p *term.Printer, line *finding.ExplanationLine, style term.Style) {
	isEffect := strings.HasPrefix(line.Text, " ")
	if !isEffect {
		p.Verdict(style, term.Strong.Of(line.Text))
		return
	}

	prefix := line.Text[:line.Indent]
	effect := line.Text[line.Indent:]
	p.Item(style.Of(prefix), term.Plain.Of(effect))
}

// printRemedyLine prints one line of a remedy. Its label, such as "Fix: ", is styled as a warning if the
// remedy loses records, lowers durability or undoes the operator's work.
func printRemedyLine(p *term.Printer, line *finding.ExplanationLine) {
	style := term.Good
	if remedy := line.Parts.Case; remedy != nil && !isSafeRemedy(remedy) {
		style = term.Warn
	}

	label := line.Text[:line.Indent]
	p.Item(style.Of(label), remedySpans(line.Parts.Remedy)...)
}

// answerStyle returns the style for an explanation's answer. It returns term.Good only if the
// subject is known to be healthy and there are no causes to show.
func answerStyle(e *finding.Explanation) term.Style {
	switch {
	case e.Found: // a problem was found
		return term.Bad
	case e.Undecided, len(e.Causes) > 0:
		return term.Warn
	}
	return term.Good
}
