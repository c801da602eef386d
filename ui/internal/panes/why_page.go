package panes

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/words"
)

// MaxCausesShown is the maximum number of an explanation's causes that the dashboard shows.
const MaxCausesShown = 200

// signWidth is the width of the left margin that holds a sign, such as the "✗ " before the answer
// or the "▸ " before a remedy.
const signWidth = 2

// A whyPage lays out the output of "kstate why" as screen rows, with the most important parts at the top.
//
// The command prints its answer, each cause with its effects and remedies, some tables, the
// evidence, and finally what is unknown. That can push the evidence far off the first screen, so
// the page moves it up to follow the first fix.
type whyPage struct {
	// The input.
	frame       *model.Frame
	explanation *model.Explanation
	width       int
	expanded    []model.RemedyKey // the remedies that the operator has expanded

	// The result.
	rows     []line
	titles   map[int]string // section titles, by the index of the empty row reserved for each
	folds    []fold
	commands []string      // the shell commands that the rows show
	firstFix *model.Remedy // the first remedy, which is always shown in full; may be nil
}

// A fold records which rows belong to an expandable remedy.
type fold struct {
	key      model.RemedyKey
	firstRow int
	endRow   int // exclusive
}

// whyLines holds the lines of an explanation that remain to be laid out.
type whyLines []model.ExplanationLine

// takeWhile removes the leading lines that match, and returns them.
func (lines *whyLines) takeWhile(matches func(model.ExplanationLine) bool) whyLines {
	all := *lines
	n := 0
	for n < len(all) && matches(all[n]) {
		n++
	}
	*lines = all[n:]
	return all[:n]
}

// takeUntil removes the lines before the first one that matches, and returns them.
func (lines *whyLines) takeUntil(matches func(model.ExplanationLine) bool) whyLines {
	return lines.takeWhile(func(l model.ExplanationLine) bool { return !matches(l) })
}

// takeRemedy removes the leading lines that describe remedy r, and returns them. They don't include
// the lines of the alternative in r.Else.
func (lines *whyLines) takeRemedy(r *model.Remedy) whyLines {
	return lines.takeWhile(func(l model.ExplanationLine) bool { return isRemedy(l) && l.Parts.Case == r })
}

func isRemedy(l model.ExplanationLine) bool { return l.Kind == model.ResumesLine }

func isBlank(l model.ExplanationLine) bool { return l.Kind == model.BlankLine }

// isSectionTitle reports whether l is a title such as "Evidence". Other headings, such as a table's, have parts.
func isSectionTitle(l model.ExplanationLine) bool {
	return l.Kind == model.HeadingLine && l.Parts == nil
}

func endsEvidence(l model.ExplanationLine) bool { return isBlank(l) || l.Kind == model.NotKnownLine }

// addStep lays out the paragraphs about a debugger step, and a title that separates them from the explanation.
func (p *whyPage) addStep(step []narration.Paragraph) {
	if len(step) == 0 {
		return
	}

	for _, paragraph := range step {
		p.addWrapped(line{paragraph.Heading}, signWidth)
		for _, text := range paragraph.Texts {
			p.addWrapped(line{{plain, "  " + text}}, signWidth)
		}
		p.rows = append(p.rows, nil)
	}
	p.addTitle(words.Capitalized(words.SubjectName(p.explanation.Subject)))
}

// addExplanation lays out the explanation for a pane of h rows. A list that would take too much of
// the first screen is split, and continues further down.
func (p *whyPage) addExplanation(h int) {
	const rowsForRemedies = 8 // kept free on the first screen, below the evidence

	// Split the command's output into its parts, and drop its section titles.
	lines := whyLines(p.explanation.Lines(MaxCausesShown))
	details := lines.takeUntil(isSectionTitle)
	lines = slices.DeleteFunc(lines, isSectionTitle)
	evidence := lines.takeUntil(endsEvidence)
	unknowns := lines

	// The answer is followed by its effects. That leaves details starting at the first remedy, or
	// empty if there is none.
	answer := details.takeUntil(isRemedy)
	answerShown := len(answer)
	if len(details) > 0 {
		p.firstFix = details[0].Parts.Case

		// Shorten the list of effects so that the fix appears early. A blank line, however, means
		// that the fix is for a later cause, which must stay above it.
		if !slices.ContainsFunc(answer, isBlank) {
			answerShown = min(answerShown, 1+h/5)
		}
	}
	p.addLines(answer[:answerShown])

	// Keep the fix's alternatives with it, because they say when it would do harm.
	for r := p.firstFix; r != nil; r = r.Else {
		p.addLines(details.takeRemedy(r))
	}

	// If more than a blank line is left, it shares the first screen with the evidence.
	evidenceShown := len(evidence)
	if len(details) > 1 {
		room := h - answerShown - titleRows - rowsForRemedies
		evidenceShown = min(evidenceShown, max(h/4, room))
	}
	otherRemedies := details.takeWhile(isRemedy)

	p.addSection("Evidence", evidence[:evidenceShown])
	p.addSection("Other remedies", otherRemedies)
	p.addSection("More effects", answer[answerShown:])
	p.addSection("Details", details)
	p.addSection("More evidence", evidence[evidenceShown:])
	p.addSection("Unknown", unknowns)
}

// addSection adds a title and the lines, without any leading blank ones. It omits an empty section.
func (p *whyPage) addSection(title string, lines whyLines) {
	lines.takeWhile(isBlank)
	if len(lines) > 0 {
		p.addTitle(title)
		p.addLines(lines)
	}
}

// addTitle reserves an empty row, in which Why.Draw draws the title bar.
func (p *whyPage) addTitle(title string) {
	p.titles[len(p.rows)] = title
	p.rows = append(p.rows, nil)
}

// addLines adds the rows for some lines of the explanation, except for a blank line at the end.
func (p *whyPage) addLines(lines whyLines) {
	for len(lines) > 0 {
		l := lines[0]
		if isRemedy(l) && l.Parts.Case != nil {
			p.addRemedy(lines.takeRemedy(l.Parts.Case))
			continue
		}

		lines = lines[1:]
		isTrailingBlank := isBlank(l) && len(lines) == 0
		if !isTrailingBlank {
			p.addLine(l)
		}
	}
}

// addLine adds the rows for a line that isn't part of an expandable remedy.
func (p *whyPage) addLine(l model.ExplanationLine) {
	switch l.Kind {
	case model.AnswerLine:
		p.addAnswer(l.Text)

	case model.TableLine, model.HeadingLine:
		// Shorten a state's name as the diagrams do, so that the table fits in 80 columns.
		row := strings.Replace(strings.TrimSpace(l.Text), "Replica", "", 1)
		p.rows = append(p.rows, line{{whyLineStyles[l.Kind], row}})

	case model.NotKnownLine:
		p.addWrapped(line{{faint, l.Text}}, l.Indent)

	default:
		// Colour only the line's prefix, so that the answer and the remedies' side effects stand out.
		text := strings.TrimLeft(l.Text, " ")
		prefix := whyLinePrefix.FindString(text)
		p.addWrapped(line{{whyLineStyles[l.Kind], "  " + prefix}, {plain, text[len(prefix):]}}, 2*signWidth)
	}
}

// whyLinePrefix matches a dash, a path, or a label such as "queried broker 1:".
var whyLinePrefix = regexp.MustCompile(`^(-|/\S*|[\w ]+:) `)

// whyLineStyles holds the style for each kind of line that isn't plain.
var whyLineStyles = map[model.LineKind]style{
	model.HoldsLine:    bad,  // a cause that makes the subject unavailable or stuck
	model.RemarkLine:   warn, // a cause that is only informational
	model.HeadingLine:  faint,
	model.EvidenceLine: jsonName,
}

// addAnswer adds the explanation's conclusion. For a broker that kstate saw go down, it also says
// when that broker was last seen.
func (p *whyPage) addAnswer(text string) {
	e := p.explanation
	answer := span{strong, "  " + text}
	if e.Found {
		answer = span{bad, "✗ " + text}
	} else if e.Undecided {
		answer = span{warn, "? " + text}
	}
	p.addWrapped(line{answer}, signWidth)

	lastSeen := words.LastSeen(facts.DepartureOf(p.frame, words.BrokerIn(e.Subject)))
	if lastSeen != "" {
		sentence := words.Sentence("broker " + itoa(e.Subject.Broker) + " was " + lastSeen)
		p.addWrapped(line{{faint, "  " + sentence}}, signWidth)
	}
}

// addWrapped adds l, wrapped to the page's width with the given indentation of later rows. It
// replaces advice to pass --ask-brokers with the dashboard's key for that.
func (p *whyPage) addWrapped(l line, indent int) {
	for i := range l {
		l[i].Text = WithAskKey(p.frame, l[i].Text, "press a")
	}
	p.rows = append(p.rows, canvas.Wrap(l, p.width, min(indent, p.width/2))...)
}
