package ui

import (
	"fmt"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

const (
	transcriptWidth = 110
	writesWidth     = 90 // of a step's writes, behind their label
	writesRows      = 8
)

// print writes a text behind a label. It uses ASCII, because the encoding of the reader is unknown.
func (t *transcript) print(label, text string) {
	for _, row := range canvas.WrapText(plain, label+canvas.ToASCII(text), transcriptWidth, len(label)) {
		if t.err == nil {
			_, t.err = fmt.Fprintln(t.out, strings.TrimRight(row.Text(), " "))
		}
	}
}

// fact prints a line about a whole demo.
func (t *transcript) fact(label, text string) { t.print(fmt.Sprintf("  %-9s", label), text) }

// detail prints the rows of one pane of a step.
func (t *transcript) detail(label string, rows ...string) {
	if len(rows) == 0 {
		rows = []string{"none"}
	}
	for _, row := range rows {
		t.print(fmt.Sprintf("       %-13s", label), row)
		label = ""
	}
}

// printStep prints what the Step view shows before the next key.
func (t *transcript) printStep(number int) {
	d := t.d
	narrator := d.narrator()
	step := narrator.Step()
	t.print(fmt.Sprintf("  %d. ", number), narrator.NextSentence(narration.DoIt, transcriptWidth).Text+".")
	if loss := narrator.Loss(); loss != "" {
		t.detail(strings.TrimSpace(narration.NoReturn), loss+".")
	}
	if step.Origin != nil {
		t.detail("Method", panes.DecidingMethod(*step.Origin))
	}
	if class := panes.StrategyClass(step.Strategy); class != "" {
		t.detail("Strategy", class)
		t.detail("Chosen by", panes.ElectionMethods[step.Strategy])
	}
	t.detail("Transitions", transitionTexts(step)...)
	t.detail("Writes", writeTexts(step)...)
	t.detail("Requests", requestTexts(step)...)
	if step.Unknown != "" {
		t.detail("", step.SendsNote(d.frame))
	}
}

func transitionTexts(s *narration.ShownStep) (texts []string) {
	var all story.Phase
	for _, r := range s.Records {
		if moved, ok := graph.TransitionOf(r.Step); ok && !moved.Refused {
			all.AddEdges([]story.EdgeCount{{Edge: moved.Edge, N: 1}}, 1)
		}
	}
	for _, e := range all.Edges {
		texts = append(texts, fmt.Sprintf("%s: %s → %s", model.Plural(e.N, e.To.Noun()), e.From, e.To))
	}
	return texts
}

func writeTexts(s *narration.ShownStep) (texts []string) {
	rows, complete := panes.WriteLines(&s.Effects, true, writesWidth, writesRows)
	for _, row := range rows {
		texts = append(texts, strings.TrimPrefix(row.Text(), " "))
	}
	if !complete {
		texts = append(texts, s.WriteCount()+" in total")
	}
	return texts
}

func requestTexts(s *narration.ShownStep) (texts []string) {
	for _, sends := range s.Sends {
		texts = append(texts, narration.RequestName(&sends).Text+panes.Receivers(sends.Brokers))
	}
	return texts
}

// printConcern prints what Home shows of a cause that has a fix.
func (t *transcript) printConcern(c *model.Concern) {
	t.fact("Cluster", sizeText(t.d.frame))
	t.fact("Health", t.d.healthText())
	t.fact("Cause", c.Text)
	for _, effect := range c.Effects {
		t.fact("Effect", effect.Headline)
	}
	best := &c.Fix[0]
	t.fact("Fix", words.FixTitle(&best.Remedy)+" ("+panes.FixCost(best, c).Text+")")
}

func (d *dashboard) healthText() string {
	var counts []string
	for _, c := range d.healthCounts() {
		counts = append(counts, itoa(c.n)+" "+c.text)
	}
	return strings.Join(counts, ", ")
}

func leaderCountsText(f *model.Frame) string {
	var counts []string
	for _, b := range f.Brokers {
		counts = append(counts, itoa(b.Leads)+" on broker "+itoa(b.ID))
	}
	return "leaders: " + strings.Join(counts, ", ")
}
