package rules

import (
	"io"
	"strings"

	"kstate/internal/util/jsonout"
	"kstate/internal/util/term"
	"kstate/model/finding"
)

// WriteText writes e to w as text. The limit argument caps the number of causes and the number of
// rows in each table. A limit of 0 shows everything.
func WriteText(w io.Writer, e *finding.Explanation, limit int) error {
	p := term.NewPrinter(w)
	shortenEvidence := p.OnTerminal() && limit > 0

	lines := e.Lines(limit)
	for len(lines) > 0 {
		// A table's rows are printed together, so that their columns line up.
		if rows := countLeadingLines(lines, isTableRow); rows > 0 {
			printTable(p, lines[:rows])
			lines = lines[rows:]
			continue
		}

		line := &lines[0]
		lines = lines[1:]
		printLine(p, line, e)

		// Cut a long list of evidence below a heading, unless that would hide only one line.
		evidence := countLeadingLines(lines, isEvidenceLine)
		if shortenEvidence && line.Kind == finding.HeadingLine && evidence > evidenceShown+1 {
			for i := range evidenceShown {
				printLine(p, &lines[i], e)
			}
			p.More(evidence - evidenceShown)
			lines = lines[evidence:]
		}
	}
	return p.Flush()
}

// evidenceShown is the number of lines to which a long list of evidence is cut on a terminal, so that
// the answer above it doesn't scroll out of sight.
const evidenceShown = 8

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
		if i == 0 {
			style = term.Faint
		} else if line.Parts.Down {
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
	case finding.BlockingLine: // a blocking cause
		printCause(p, line, term.Bad)
	case finding.RemarkLine: // any other cause
		printCause(p, line, term.Warn)
	case finding.RemedyLine: // a remedy
		label := line.Text[:line.Indent]
		p.Item(labelStyle(line.Parts.Case).Of(label), remedySpans(line.Parts.Remedy)...)
	case finding.HeadingLine:
		if line.Parts != nil {
			// The line stands for the entries that were omitted from a list.
			p.More(line.Parts.More)
		} else {
			p.Line(term.Heading.Of(line.Text))
		}
	default:
		p.Line(term.Faint.Of(line.Text))
	}
}

// printCause prints a line that describes a cause, prefixed with the given style's symbol. If the
// line describes an effect, it is indented and has no symbol.
func printCause(p *term.Printer, line *finding.ExplanationLine, style term.Style) {
	isEffect := strings.HasPrefix(line.Text, " ")
	if isEffect {
		p.Item(style.Of(line.Text[:line.Indent]), term.Plain.Of(line.Text[line.Indent:]))
	} else {
		p.Verdict(style, term.Strong.Of(line.Text))
	}
}

// labelStyle returns the style for a remedy's label. The style is term.Good if r is nil or
// satisfies isFullRemedy, and term.Warn otherwise.
func labelStyle(r *finding.Remedy) term.Style {
	if r != nil && !isFullRemedy(r) {
		return term.Warn
	}
	return term.Good
}

// answerStyle returns the style for an explanation's answer. It returns term.Good only if the
// subject is known to be healthy and there are no causes to show.
func answerStyle(e *finding.Explanation) term.Style {
	switch {
	case e.Found:
		return term.Bad
	case e.Undecided, len(e.Causes) > 0:
		return term.Warn
	}
	return term.Good
}

// WriteJSON writes e to w as a single JSON object.
func WriteJSON(w io.Writer, e *finding.Explanation) error {
	return jsonout.NewEncoder(w, jsonout.Indented).Encode(e)
}
