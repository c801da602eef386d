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

// CausesShown is the most causes of an explanation on the screen.
const CausesShown = 200

// signWidth is the margin in which the answer and the remedies have their signs.
const signWidth = 2

// A whyPage lays out the output of "kstate why" as screen rows, with the most important parts at the top.
type whyPage struct {
	frame       *model.Frame
	explanation *model.Explanation
	width       int
	opened      []model.RemedyKey

	rows     []line
	titles   map[int]string // of the sections, by their rows
	folds    []fold
	commands []string
	firstFix *model.Remedy
}

// A fold records which rows belong to an expandable remedy.
type fold struct {
	key        model.RemedyKey
	first, end int
}

// whyLines holds the lines of an explanation that remain to be laid out.
type whyLines []model.ExplanationLine

// takeWhile removes the first lines that fit, and returns them.
func (rest *whyLines) takeWhile(fits func(model.ExplanationLine) bool) whyLines {
	all := *rest
	n := 0
	for n < len(all) && fits(all[n]) {
		n++
	}
	*rest = all[n:]
	return all[:n]
}

func isRemedy(l model.ExplanationLine) bool { return l.Kind == model.ResumesLine }

func isBlank(l model.ExplanationLine) bool { return l.Kind == model.BlankLine }

func isTitle(l model.ExplanationLine) bool { return l.Kind == model.HeadingLine && l.Parts == nil }

// addStep lays out the paragraphs about a step, and a title that separates them from the explanation.
func (p *whyPage) addStep(step []narration.Paragraph) {
	if len(step) == 0 {
		return
	}

	for _, paragraph := range step {
		p.wrap(line{paragraph.Heading}, signWidth)
		for _, text := range paragraph.Texts {
			p.wrap(line{{plain, "  " + text}}, signWidth)
		}
		p.rows = append(p.rows, nil)
	}

	p.titles[len(p.rows)] = words.Capitalized(words.SubjectName(p.explanation.Subject))
	p.rows = append(p.rows, nil)
}

// layOut moves the evidence up behind the first fix. Lists that are long for a pane of h rows go on further down.
func (p *whyPage) layOut(h int) {
	rest := whyLines(p.explanation.Lines(CausesShown))
	causes := rest.takeWhile(func(l model.ExplanationLine) bool { return !isTitle(l) })
	rest = slices.DeleteFunc(rest, isTitle)
	evidence := rest.takeWhile(func(l model.ExplanationLine) bool { return l.Kind != model.NotKnownLine && l.Kind != model.BlankLine })

	answer := causes.takeWhile(func(l model.ExplanationLine) bool { return !isRemedy(l) })
	shown := len(answer)
	if len(causes) > 0 {
		p.firstFix = causes[0].Parts.Case
		if !slices.ContainsFunc(answer, isBlank) { // otherwise the fix is for a later cause, which must stay above it
			shown = min(shown, 1+h/5)
		}
	}
	p.add(answer[:shown])
	for r := p.firstFix; r != nil; r = r.Else { // its other cases say when it would do harm
		p.add(causes.takeCase(r))
	}
	early := len(evidence)
	if len(causes) > 1 {
		const forRemedies = 8 // rows
		early = min(early, max(h/4, h-shown-1-forRemedies))
	}
	p.section("Evidence", evidence[:early])
	p.section("Other remedies", causes.takeWhile(isRemedy))
	p.section("More effects", answer[shown:])
	p.section("Details", causes)
	p.section("More evidence", evidence[early:])
	p.section("Unknown", rest)
}

func (rest *whyLines) takeCase(r *model.Remedy) whyLines {
	return rest.takeWhile(func(l model.ExplanationLine) bool { return isRemedy(l) && l.Parts.Case == r })
}

func (p *whyPage) section(title string, lines whyLines) {
	lines.takeWhile(isBlank)
	if len(lines) > 0 {
		p.titles[len(p.rows)] = title
		p.rows = append(p.rows, nil)
		p.add(lines)
	}
}

func (p *whyPage) add(lines whyLines) {
	for len(lines) > 0 {
		l := lines[0]
		if isRemedy(l) && l.Parts.Case != nil {
			p.addRemedy(lines.takeCase(l.Parts.Case))
			continue
		}
		lines = lines[1:]
		switch {
		case l.Kind == model.AnswerLine:
			p.addAnswer(l.Text)
		case l.Kind == model.TableLine, l.Kind == model.HeadingLine:
			row := strings.Replace(strings.TrimSpace(l.Text), "Replica", "", 1) // as in the graphs, so that a state fits 80 columns
			p.rows = append(p.rows, line{{whyStyles[l.Kind], row}})
		case l.Kind == model.NotKnownLine:
			p.wrap(line{{faint, l.Text}}, l.Indent)
		case !isBlank(l) || len(lines) > 0: // only the lead has a colour, so that the answer and the prices stand out
			text := strings.TrimLeft(l.Text, " ")
			lead := whyLead.FindString(text)
			p.wrap(line{{whyStyles[l.Kind], "  " + lead}, {plain, text[len(lead):]}}, 2*signWidth)
		}
	}
}

// whyLead matches a dash, a path, or a label such as "queried broker 1:".
var whyLead = regexp.MustCompile(`^(-|/\S*|[\w ]+:) `)

var whyStyles = map[model.LineKind]style{model.HoldsLine: bad, model.RemarkLine: warn, model.HeadingLine: faint, model.EvidenceLine: jsonName}

func (p *whyPage) addAnswer(text string) {
	e := p.explanation
	answer := span{strong, "  " + text}
	if e.Found {
		answer = span{bad, "✗ " + text}
	} else if e.Undecided {
		answer = span{warn, "? " + text}
	}
	p.wrap(line{answer}, signWidth)
	if seen := words.LastSeen(facts.DepartureOf(p.frame, words.BrokerIn(e.Subject))); seen != "" {
		p.wrap(line{{faint, "  " + words.Sentence("broker "+itoa(e.Subject.Broker)+" was "+seen)}}, signWidth)
	}
}

func (p *whyPage) wrap(l line, indent int) {
	for i := range l {
		l[i].Text = WithAskKey(p.frame, l[i].Text, "press a")
	}
	p.rows = append(p.rows, canvas.Wrap(l, p.width, min(indent, p.width/2))...)
}
