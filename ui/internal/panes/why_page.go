package panes

import (
	"regexp"
	"strings"

	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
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
	frame       *frame.Frame
	explanation *finding.Explanation
	width       int
	expanded    []finding.RemedyKey // the remedies that the operator has expanded

	// The result.
	rows     []line
	titles   map[int]string // section titles, by the index of the empty row reserved for each
	folds    []fold
	commands []string        // the shell commands that the rows show
	firstFix *finding.Remedy // the first remedy, which is always shown in full; may be nil
}

// A fold records which rows belong to an expandable remedy.
type fold struct {
	key      finding.RemedyKey
	firstRow int
	endRow   int // exclusive
}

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
	parts := splitExplanation(p.explanation)
	answerShown := parts.leadingAnswerLines(h)
	evidenceShown := parts.leadingEvidenceLines(h)
	p.firstFix = parts.firstFix()

	p.addLines(parts.answer[:answerShown])
	p.addLines(parts.fix)
	p.addSection("Evidence", parts.evidence[:evidenceShown])
	p.addSection("Other remedies", parts.otherRemedies)
	p.addSection("More effects", parts.answer[answerShown:])
	p.addSection("Details", parts.details)
	p.addSection("More evidence", parts.evidence[evidenceShown:])
	p.addSection("Unknown", parts.unknowns)
}

// addSection adds a title and the lines, without any leading blank ones. It omits an empty section.
func (p *whyPage) addSection(title string, lines whyLines) {
	_, lines = lines.cutWhile(isBlank)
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
			remedy, rest := lines.cutRemedy(l.Parts.Case)
			p.addRemedy(remedy)
			lines = rest
			continue
		}

		lines = lines[1:]
		isTrailingBlank := isBlank(l) && len(lines) == 0
		if !isTrailingBlank {
			p.addLine(l)
		}
	}
}

// addLine adds the rows for a line that doesn't describe a remedy.
func (p *whyPage) addLine(l finding.ExplanationLine) {
	switch l.Kind {
	case finding.AnswerLine:
		p.addAnswer(l.Text)

	case finding.TableLine, finding.HeadingLine:
		// Shorten a state's name as the diagrams do, so that the table fits in 80 columns.
		row := strings.Replace(strings.TrimSpace(l.Text), "Replica", "", 1)
		p.rows = append(p.rows, line{{whyLineStyles[l.Kind], row}})

	case finding.NotKnownLine:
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
var whyLineStyles = map[finding.LineKind]style{
	finding.BlockingLine: bad,  // a cause that makes the subject unavailable or stuck
	finding.RemarkLine:   warn, // a cause that is only informational
	finding.HeadingLine:  faint,
	finding.EvidenceLine: jsonName,
}

// addAnswer adds the explanation's conclusion. For a broker that kstate saw go down, it also says
// when that broker was last seen.
func (p *whyPage) addAnswer(headline string) {
	e := p.explanation
	answer := span{strong, "  " + headline}
	if e.Found {
		answer = span{bad, "✗ " + headline}
	} else if e.Undecided {
		answer = span{warn, "? " + headline}
	}
	p.addWrapped(line{answer}, signWidth)

	lastSeen := words.LastSeen(facts.DepartureOf(p.frame, words.BrokerIn(e.Subject)))
	if lastSeen != "" {
		sentence := words.Sentence("broker " + text.Itoa(e.Subject.Broker) + " was " + lastSeen)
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
