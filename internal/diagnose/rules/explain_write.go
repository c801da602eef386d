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

	for _, run := range splitIntoLineRuns(e.Lines(limit)) {
		// It isn't worth hiding a single line, because the note about it would take its place.
		isLongEvidence := isEvidenceLine(&run[0]) && len(run) > maxEvidenceLines+1

		switch {
		case isTableRow(&run[0]):
			printTable(p, run)
		case isLongEvidence && shortenEvidence:
			printExplanationLines(p, run[:maxEvidenceLines], e)
			p.More(len(run) - maxEvidenceLines)
		default:
			printExplanationLines(p, run, e)
		}
	}
	return p.Flush()
}

// splitIntoLineRuns splits lines into the runs that are printed together: the rows of a table, the entries
// of the evidence, and the text between these. No run is empty.
func splitIntoLineRuns(lines []finding.ExplanationLine) (runs [][]finding.ExplanationLine) {
	belongTogether := func(a, b *finding.ExplanationLine) bool {
		return isTableRow(a) == isTableRow(b) && isEvidenceLine(a) == isEvidenceLine(b)
	}

	for i := range lines {
		if i == 0 || !belongTogether(&lines[i-1], &lines[i]) {
			runs = append(runs, nil)
		}
		last := len(runs) - 1
		runs[last] = append(runs[last], lines[i])
	}
	return runs
}

func isEvidenceLine(line *finding.ExplanationLine) bool { return line.Kind == finding.EvidenceLine }

func isTableRow(line *finding.ExplanationLine) bool {
	return line.Parts != nil && line.Parts.Cells != nil
}

// isOmittedCountLine reports whether a line outside a table is the note that ends a truncated list.
func isOmittedCountLine(line *finding.ExplanationLine) bool {
	return line.Kind == finding.HeadingLine && line.Parts != nil
}

// isEffectLine reports whether a line about a cause is indented, and so describes an effect of the cause above.
func isEffectLine(line *finding.ExplanationLine) bool { return strings.HasPrefix(line.Text, " ") }

// splitLineMargin splits a line's text into its margin, which has the indentation and any label, and the rest.
func splitLineMargin(line *finding.ExplanationLine) (margin, rest string) {
	return line.Text[:line.Indent], line.Text[line.Indent:]
}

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
		isHeader := i == 0
		isAboutDeadBroker := line.Parts.Down

		style := term.Plain
		switch {
		case isHeader:
			style = term.Faint
		case isAboutDeadBroker:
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

// printExplanationLines prints lines of e that aren't part of a table, each in the style for its kind.
func printExplanationLines(p *term.Printer, lines []finding.ExplanationLine, e *finding.Explanation) {
	for i := range lines {
		line := &lines[i]
		switch {
		case isOmittedCountLine(line):
			p.More(line.Parts.More)
		case line.Kind == finding.HeadingLine:
			p.Line(term.Heading.Of(line.Text))
		case line.Kind == finding.AnswerLine:
			style := answerStyle(e)
			p.Verdict(style, style.Of(line.Text))
		case line.Kind == finding.BlockingLine: // a cause that makes the subject unavailable or stuck
			printCause(p, line, term.Bad)
		case line.Kind == finding.RemarkLine: // any other cause
			printCause(p, line, term.Warn)
		case line.Kind == finding.RemedyLine:
			printRemedyLine(p, line)
		default:
			p.Line(term.Faint.Of(line.Text))
		}
	}
}

// printCause prints a line that describes a cause, prefixed with the given style's symbol. An effect gets
// no symbol.
func printCause(p *term.Printer, line *finding.ExplanationLine, style term.Style) {
	if isEffectLine(line) {
		margin, effect := splitLineMargin(line)
		p.Item(style.Of(margin), term.Plain.Of(effect))
		return
	}
	p.Verdict(style, term.Strong.Of(line.Text))
}

// printRemedyLine prints one line of a remedy. Its label, such as "Fix: ", is styled as a warning if the
// remedy loses records, lowers durability or undoes the operator's work.
func printRemedyLine(p *term.Printer, line *finding.ExplanationLine) {
	style := term.Good
	if remedy := line.Parts.Case; remedy != nil && !isSafeRemedy(remedy) {
		style = term.Warn
	}

	label, _ := splitLineMargin(line)
	wording := line.Parts.Remedy
	p.Item(style.Of(label), remedySpans(wording)...)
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
