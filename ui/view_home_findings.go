package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
)

// A findingsPane lays out the cluster's problems (findings) to fit a pane. Each finding gets at
// least one row, and the selected one also shows its fix. If space is short, findings that result
// from another finding are collapsed under it.
type findingsPane struct {
	frame    *model.Frame
	w, h     int
	focused  bool
	selected *model.Concern

	whole   bool                   // all fit with their whole texts
	effects map[*model.Concern]int // how many effects of each cause have rows; nil if all have
	topics  panes.TopicsTexts
}

// fold decides what is left out. The effects of the selected cause come first, but leave a row for each other cause.
func (p *findingsPane) fold() {
	all := p.frame.Attention
	spare := p.h - len(all.Concerns) - (len(p.lines(p.selected)) - 1)
	selected := facts.CauseOf(all, p.selected)
	p.effects = map[*model.Concern]int{selected: spare}
	spare -= len(selected.Effects)
	for i := range all.Concerns {
		if cause := &all.Concerns[i]; cause != selected && spare > 0 {
			p.effects[cause] = spare
			spare -= len(cause.Effects)
		}
	}
}

// fits reports whether the pane has room for all findings, as they are drawn now.
func (p *findingsPane) fits() bool {
	rows := 0
	for c := range p.frame.Attention.All {
		rows += len(p.lines(c))
		if rows > p.h {
			return false
		}
	}
	return true
}

// lines are those of a finding; none if it is folded away.
func (p *findingsPane) lines(c *model.Concern) []line {
	b := panes.ConcernBlock{Concern: c, Frame: p.frame, W: p.w, Whole: p.whole, Focused: p.focused, TopicsTexts: p.topics}
	cause := facts.CauseOf(p.frame.Attention, c)
	if cause != c {
		b.Margin = "  "
	}
	place := slices.IndexFunc(cause.Effects, func(effect model.Concern) bool { return effect.Key == c.Key })
	switch folds := p.effects != nil; {
	case c == p.selected:
		return b.SelectedLines(p.h)
	case folds && place >= p.effects[cause]:
		return nil
	case folds && cause == c:
		b.Folded = p.effects[cause] <= 0
	}
	return b.Head()
}

func (h *home) drawFindings(a area, f *model.Frame, focused bool) {
	const title = "Needs attention"
	rows, f := h.shown(f)
	h.followWorst(f)
	h.settle(rows)
	total := len(slices.Collect(f.Attention.All))
	if total == 0 {
		st, text := panes.AllClear(f)
		a.Title(title, focused, "").Sub(1, 0, a.W, a.H).PutText(st, text)
		return
	}

	list := a.Title(title, focused, h.info(total)+", worst first")
	pane := findingsPane{frame: f, w: list.W, h: list.H, focused: focused, selected: f.Attention.Find(h.cursor), whole: true, topics: panes.TopicsTexts{}}
	pane.whole = pane.fits()
	if !pane.fits() && pane.selected != nil && h.query == "" {
		pane.fold()
	}
	linesOf := func(key string) []line { return pane.lines(f.Attention.Find(key)) }
	h.drawBlocks(list, rows, focused, linesOf)
	offerKeys(list)
	h.drawEmpty(list.Indented(), "")

	hidden := 0
	for key, ok := rows.First(); ok; key, ok = rows.After(key) {
		if !slices.Contains(h.visible, key) || linesOf(key) == nil {
			hidden++
		}
	}
	if hidden > 0 {
		a.PutRight(a.W-1, 0, warn, " "+itoa(hidden)+" more; z zooms ")
	}
}

func (h *home) drawSummary(a area, f *model.Frame, focused bool) {
	a = a.Title("Summary", focused, "whole log, current problems first")
	h.summary.Draw(a, panes.SummaryLines(f.Summary, a.W))
}
