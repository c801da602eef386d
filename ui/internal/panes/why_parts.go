package panes

import (
	"slices"

	"kstate/model/finding"
)

// whyParts holds the output of "kstate why", split into the parts that a whyPage rearranges. The
// parts are listed in the order in which the command prints them. Any of them may be empty.
type whyParts struct {
	answer        whyLines // the conclusion, and everything else before the first remedy or the evidence
	fix           whyLines // the first remedy and its alternatives, which say when it would do harm
	otherRemedies whyLines // the remedies that directly follow those
	details       whyLines // the remaining causes with their remedies, and the tables
	evidence      whyLines
	unknowns      whyLines
}

// splitExplanation splits an explanation into its parts, and drops its section titles.
func splitExplanation(e *finding.Explanation) whyParts {
	var parts whyParts
	causes, rest := whyLines(e.Lines(MaxCausesShown)).cutBefore(isSectionTitle)
	rest = slices.DeleteFunc(rest, isSectionTitle)
	parts.evidence, parts.unknowns = rest.cutBefore(endsEvidence)

	parts.answer, causes = causes.cutBefore(isRemedy)
	parts.fix, causes = causes.cutRemedyAndAlternatives()
	parts.otherRemedies, parts.details = causes.cutWhile(isRemedy)
	return parts
}

// firstFix returns the explanation's first remedy, or nil.
func (p *whyParts) firstFix() *finding.Remedy {
	if len(p.fix) == 0 {
		return nil
	}
	return p.fix[0].Parts.Case
}

// leadingAnswerLines returns how many of the answer's lines go above the fix in a pane of h rows.
// The effects get a fifth of the pane, so that the fix appears early.
func (p *whyParts) leadingAnswerLines(h int) int {
	const conclusionLines = 1

	// A blank line means that the fix is for a later cause, which must stay above it.
	hasRemedy := len(p.fix) > 0 || len(p.otherRemedies) > 0
	if !hasRemedy || slices.ContainsFunc(p.answer, isBlank) {
		return len(p.answer)
	}
	return min(len(p.answer), conclusionLines+h/5)
}

// leadingEvidenceLines returns how many lines of evidence directly follow the fix in a pane of h
// rows. The evidence leaves room for what comes after it, but may take a quarter of the pane.
func (p *whyParts) leadingEvidenceLines(h int) int {
	const rowsForRemedies = 8 // kept free on the first screen, below the evidence

	// A single line is only the blank one that precedes the evidence.
	if len(p.otherRemedies)+len(p.details) <= 1 {
		return len(p.evidence)
	}
	room := h - p.leadingAnswerLines(h) - titleRows - rowsForRemedies
	return min(len(p.evidence), max(h/4, room))
}

// whyLines holds consecutive lines of an explanation.
type whyLines []finding.ExplanationLine

// cutWhile returns the leading lines that match, and the rest.
func (lines whyLines) cutWhile(matches func(finding.ExplanationLine) bool) (head, rest whyLines) {
	n := 0
	for n < len(lines) && matches(lines[n]) {
		n++
	}
	return lines[:n], lines[n:]
}

// cutBefore returns the lines before the first one that matches, and the rest.
func (lines whyLines) cutBefore(matches func(finding.ExplanationLine) bool) (head, rest whyLines) {
	return lines.cutWhile(func(l finding.ExplanationLine) bool { return !matches(l) })
}

// cutRemedy returns the leading lines that describe remedy r, and the rest. The lines of the
// alternative in r.Else belong to the rest.
func (lines whyLines) cutRemedy(r *finding.Remedy) (head, rest whyLines) {
	return lines.cutWhile(func(l finding.ExplanationLine) bool { return isRemedy(l) && l.Parts.Case == r })
}

// cutRemedyAndAlternatives returns the lines of the leading remedy and its alternatives, and the
// rest. The lines must be empty or start with a remedy.
func (lines whyLines) cutRemedyAndAlternatives() (head, rest whyLines) {
	if len(lines) == 0 {
		return nil, nil
	}

	rest = lines
	for r := lines[0].Parts.Case; r != nil; r = r.Else {
		_, rest = rest.cutRemedy(r)
	}
	return lines[:len(lines)-len(rest)], rest
}

func isRemedy(l finding.ExplanationLine) bool { return l.Kind == finding.RemedyLine }

func isBlank(l finding.ExplanationLine) bool { return l.Kind == finding.BlankLine }

// isSectionTitle reports whether l is a title such as "Evidence". Other headings, such as a table's, have parts.
func isSectionTitle(l finding.ExplanationLine) bool {
	return l.Kind == finding.HeadingLine && l.Parts == nil
}

func endsEvidence(l finding.ExplanationLine) bool {
	return isBlank(l) || l.Kind == finding.NotKnownLine
}
