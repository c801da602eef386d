package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// narrator describes the steps around the moment on the screen.
func (d *dashboard) narrator() *narration.Narrator {
	n := &narration.Narrator{
		Frame:      d.frame,
		Following:  &d.following,
		Pace:       &d.pace,
		StepSize:   d.stepSize,
		ShowsSteps: d.narratesSteps(),
		Request:    d.request(),
		Shown:      &d.shown,
	}
	if d.showsSteps() && d.atFullSpeed() && d.following.Topic() == "" {
		n.SumsUp = true
		n.StepSize = model.EffectGrain // nobody is stepping
	}
	return n
}

// narrationHeight is a row each for the last step, the next one, and what comes of it.
const narrationHeight = 3

// deletionOutcome says how the followed deletion has ended, or what it waits for. It is empty while it goes on.
func (d *dashboard) deletionOutcome() line {
	f := d.frame
	x, ok := d.following.Deletion(f, d.following.Topic())
	name := x.Topic
	switch {
	case !ok && d.following.Vanished(f):
		return line{{good, d.following.Topic() + " was deleted"}}
	case !ok && d.following.Topic() != "" && f.View != nil && !f.Unaware() && !f.View.KnowsTopic(d.following.Topic()):
		return line{{plain, "there is no topic " + d.following.Topic() + " at this moment"}}
	case !ok:
		return nil
	case x.Stage == story.Deleted:
		return line{{good, name + " was deleted"}}
	case x.Waits == nil:
		return nil
	}
	text := name + " is waiting for " + words.BlockersText(x.Waits)
	isStepped := f.Stepped != nil && slices.Contains(f.Stepped.Withdrawal.Deletions, x.Topic)
	if f.Mode == model.ControlMode && f.Past == nil && !isStepped {
		text += ", then will be deleted automatically"
	}
	return append(line{{warn, text}}, fixHint(d, x.Topic)...)
}

// fixHint says what f offers for a topic.
func fixHint(d *dashboard, topic string) line {
	x := facts.BestFix(d.frame, topic)
	if x == nil {
		return nil
	}
	starts := len(x.Act) > 0 && cannotAct(d, x.Act) == ""
	for _, c := range x.Act {
		_, start := c.(model.StartBroker)
		starts = starts && start
	}
	words := " to see the fix"
	if starts && len(x.Act) > 1 {
		words = " to start them"
	} else if starts && len(d.frame.Attention.Deletions[topic].Waits.Brokers) == 1 {
		words = " to start it"
	}
	return line{{plain, " ("}, {keyName, "f"}, {plain, words + ")"}}
}

// wayBack says where to see what Kafka's own controller did. Its steps are not inferred for a change of leaders.
func (d *dashboard) wayBack() string {
	if last := d.narrator().LastPhase(d.following.Story()); !last.Exists() && last.Edges == nil {
		return "press 5 for past events"
	}
	key := d.canvas.KeyNames("←")
	if d.showsInspect() {
		key = stepBackKey
	}
	return "press " + key + " to step back through the history"
}

// drawNarration says the steps in sentences. A selected state or edge takes the place of what comes of them.
func (d *dashboard) drawNarration(a area) {
	narrator := d.narrator()
	margin := canvas.Width(" Last ━  ")
	row := func(y int, st style, label string, l line) {
		a.Put(1, y, st, label)
		rest := a.Sub(margin, y, a.W, 1)
		rest.PutLine(0, words.FitNames(d.frame.Cluster(), words.WithoutTopic(l, d.following.Topic(), rest.W), rest.W))
	}
	sentence := func(s span, otherwise string) line {
		if s.Text == "" {
			return line{{faint, otherwise}}
		}
		return line{s, {s.Style, "."}}
	}
	next := narrator.NextSentence(narration.DoIt, a.W-margin)
	then := narrator.Consequence()
	loss := narrator.Loss()
	idle := "Nothing: the controller is idle."
	switch f := d.frame; {
	case d.howToStep() != "":
		idle = "Nothing yet. " + d.howToStep()
	case f.Mode.Beside():
		idle = "Not known yet. " + words.Capitalized(d.wayBack()) + "."
	case f.OnStandby():
		idle = standbyText(f) + "."
	case narrator.AwaitedText() != "":
		idle = "Nothing yet: the controller is waiting " + narrator.AwaitedText() + "."
	}
	row(0, lastEdge, "Last ━", sentence(narrator.LastSentence(), "No step yet."))
	row(1, nextEdge, "Next ═", sentence(next, idle))
	switch ending := d.deletionOutcome(); {
	case loss != "":
		if margin+canvas.Width(narration.NoReturn+" "+loss+".") > a.W {
			loss = loss[:strings.IndexAny(loss+":", ":;")]
		}
		row(2, strong, "Effect", line{{alarm, narration.NoReturn}, {bad, " " + loss + "."}})
	case narrator.RisksTransactions():
		row(2, strong, "Effect", transactionWarning(a.W-margin))
	case d.view == &d.graphs && d.graphs.hasSelection():
		if ending != nil && next.Text == "" { // that says more than "idle"
			a.Sub(0, 1, a.W, 1).Clear()
			row(1, strong, "Now", append(ending, span{plain, "."}))
		}
		a.Sub(1, 2, a.W, 1).PutLine(0, d.graphs.selected.Meaning())
	case then != "":
		row(2, strong, "Effect", line{{plain, then + "."}})
	case ending != nil:
		row(2, strong, "Now", append(ending, span{plain, "."}))
	}
	offerKeys(a.Sub(0, 2, a.W, 1))
}

// transactionWarning says what comes of the step that makes real brokers forget a topic, in w columns if it can.
func transactionWarning(w int) line {
	l := line{{plain, "Clients won't be able to read or write. "}, {bad, narration.TransactionRisk}}
	if canvas.Width(l.Text()) > w {
		return line{{plain, "Clients lose access; "}, {bad, "open transactions may wrongly commit or abort."}}
	}
	return l
}
