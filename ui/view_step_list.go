package ui

import (
	"cmp"
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// timesWidth is the width from which the steps have their time.
const timesWidth = 56

// drawSteps lists the phases up to the next one. A click goes there.
func (d *dashboard) drawSteps(a area) {
	f, s := d.frame, d.following.Story()
	of := s.Topic
	if canvas.Width("─ Steps ─  ─"+of) > a.W {
		of = "for this topic"
	}
	first := 0
	if r := d.request(); r != nil && r.Kind != story.OtherWork && s.Topic == "" {
		first = sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].First >= r.First })
	}
	a = a.Title("Steps", false, of)
	done, n := s.Done(f), len(s.Phases)
	var upcoming story.Phase
	if f.Past == nil && done == n && (d.pace.Held || f.Pace > 0) {
		upcoming = s.Upcoming(f)
	}
	if upcoming.Exists() {
		n++
	}
	if r := d.request(); n == first && r != nil && r.What != "" && f.Mode.Beside() {
		a.Put(3, 0, faint, "kstate can only see their results")
	} else if n == first {
		a.Put(3, 0, faint, "none so far")
	}
	phase := func(i int) *story.Phase {
		if i < len(s.Phases) {
			return &s.Phases[i]
		}
		return &upcoming
	}

	// The window ends a third of its height behind the next step, or with the last one.
	var entries [][]line
	top := min(n, done+1+a.H/6)
	for rows := 0; top > first; top-- {
		entry := d.stepEntry(phase(top-1), top-1-done, a.W)
		rows += len(entry)
		if rows > a.H && top <= done+1 {
			break
		}
		entries = append(entries, entry)
	}
	for i, entry := range slices.Backward(entries) {
		rows := a.Take(len(entry))
		rows.PutLines(entry)
		if at := top + len(entries) - 1 - i; at < len(s.Phases) {
			onClick(rows, sends(model.LookAt{Record: s.Phases[at].First}))
		}
	}
}

// stepEntry is a phase in at most two rows. ahead is 0 for the next one, and -1 for the last.
func (d *dashboard) stepEntry(p *story.Phase, ahead, w int) []line {
	const maxRows = 2
	st, when, sign := narration.PhaseStyle(p), narration.DidIt, " "
	switch {
	case ahead == -1:
		st, sign = lastEdge, "━"
	case ahead == 0:
		st, when, sign = nextEdge, narration.DoIt, "═"
	case ahead > 0:
		st, when = faint, narration.DoIt
	}
	l := line{{st, " " + sign + " "}}
	if w >= timesWidth {
		l = append(l, span{faint, d.clock(cmp.Or(p.At, d.frame.Now)) + " "})
	}
	margin := canvas.Width(l.Text())
	text := line{{st, narration.PhaseBrief(p, when, d.following.Topic(), w-margin)}}
	rows := canvas.Wrap(append(l, words.FitNames(d.frame.Cluster(), text, maxRows*(w-margin))...), w, margin+1)
	if len(rows) > maxRows {
		return []line{rows[0], append(rows[1], span{st, canvas.Ellipsis})}
	}
	return rows
}
