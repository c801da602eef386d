package ui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
)

// batches takes the place of a preview that was confirmed. Its bars follow the leaders, and it can stop the change.
type batches struct {
	plan     *model.Plan          // nil in the lab
	start    []model.LeaderCount  // as previewed, or else of the whole cluster
	led      map[int32]int        // by each broker at the start
	before   *model.BatchProgress // of the change before this one
	progress *model.BatchProgress // nil until it has begun, and for a single election in the lab
	seen     uint64               // the newest notice when the dialog opened
	reached  bool                 // the goal of a scenario, by then
}

// newBatches is for a change that is about to begin.
func newBatches(d *dashboard, plan *model.Plan, start []model.LeaderCount) *batches {
	if start == nil {
		start = leadersNow(d.frame)
	}
	b := &batches{plan: plan, start: start, led: map[int32]int{}, before: d.frame.Batches, seen: d.notices.lastSeq(), reached: goalReached(d.frame)}
	for _, broker := range d.frame.Brokers {
		b.led[broker.ID] = broker.Leads
	}
	return b
}

func goalReached(f *model.Frame) bool { return f.Scenario != nil && f.Scenario.Reached }

func (b *batches) follow(d *dashboard) {
	f := d.frame
	if f.Batches != b.before && (b.plan == nil || outcomeOf(f, b.plan).Written()) {
		b.progress = f.Batches
	}
	if goalReached(f) && !b.reached && !b.running() { // the dialog would hide that
		d.applyOutcome(outcome{close: 1})
	}
}

func (b *batches) running() bool { return b.progress != nil && !b.progress.Over }

func (b *batches) title() string {
	if b.progress != nil {
		return capitalized(b.progress.What)
	}
	return "Changing leaders"
}

func (b *batches) size(*dashboard) (w, h int) { return wholeScreen, wholeScreen }

// status says how the change has ended, or what it waits for.
func (b *batches) status(d *dashboard) span {
	p, o := b.progress, outcomeOf(d.frame, b.plan)
	switch {
	case p != nil && p.Over && p.Level >= model.Warn:
		return span{warn, sentence(p.Result)}
	case p != nil && p.Over:
		return span{good, sentence(p.Result)}
	case o != nil && o.State == model.PlanFailed:
		return span{bad, sentence(o.Lines[len(o.Lines)-1].Text)}
	case d.frame.Run == model.Paused && !d.frame.Mode.Beside():
		return span{warn, "The controller is paused: press esc, then space."}
	case o.Written():
		return span{plain, sentence(o.Lines[len(o.Lines)-1].Text)}
	case o != nil:
		return span{faint, "Checking the plan again …"}
	case p != nil:
		return span{}
	}
	return span{strong, cmp.Or(sentence(d.lastNoticeAfter(b.seen, model.Info)), "Starting …")}
}

// leaders are the bars of the preview, from where each broker began to where it is now.
func (b *batches) leaders(f *model.Frame) (counts []model.LeaderCount) {
	for _, c := range b.start {
		gain := f.Cluster().Leads(c.Broker) - b.led[c.Broker]
		counts = append(counts, leaderCount(c.Broker, c.Before, max(0, c.Before+gain)))
	}
	return counts
}

func progressBar(p *model.BatchProgress, w int) line {
	text := fmt.Sprintf("  %d of %s", p.Done, model.Plural(p.Total, "partition"))
	if p.Of > 1 {
		text += fmt.Sprintf(", %d of %d batches", p.Batch, p.Of)
	}
	cells := max(0, min(w/2, w-width(text)))
	done := cells * p.Done / max(1, p.Total)
	return line{{good, strings.Repeat("▇", done)}, {faint, strings.Repeat("░", cells-done)}, {plain, text}}
}

func (b *batches) draw(a area, d *dashboard) {
	lines := []line{nil, nil}
	if b.progress != nil {
		lines[1] = progressBar(b.progress, a.w-1)
	}
	status := b.status(d)
	lines = append(lines, wrapText(status.st, status.text, a.w-1, 0)...)
	a.take(len(lines) + 1).putLines(indented(" ", lines))
	drawLeaders(a, d.frame, beforeAndNow, b.leaders(d.frame))
}

var stopKey = key.Help{Key: "s", Desc: "stop after this batch"}

// press leaves the keys of the tabs and V to the view, so that nobody has to close a result first.
func (b *batches) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch s := k.String(); {
	case s == "enter" && d.inDemo(electionDemo):
		return outcome{close: 1, then: func(d *dashboard) { d.startDemo(productionDemo) }}
	case s == "esc", s == "q", s == "enter":
		return outcome{close: 1}
	case s == stopKey.Key && b.running():
		return outcome{command: model.StopBatches{}}
	case s == "V", slices.ContainsFunc(d.tabs, func(t tab) bool { return t.key == s }):
		return outcome{close: 1, then: func(d *dashboard) { d.pressView(k) }}
	}
	return outcome{}
}

func (b *batches) keys(d *dashboard) []key.Help {
	if d.inDemo(electionDemo) {
		return []key.Help{{Key: "enter", Desc: "next demo: find what is wrong"}, closeKey}
	}
	if b.running() {
		return []key.Help{stopKey, {Key: "esc", Desc: "close; V shows it again"}}
	}
	return []key.Help{closeKey}
}
