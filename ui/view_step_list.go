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

// This file draws the "Steps" pane of the Step tab. Each entry is a phase, which is the work that the controller does
// in one step of the default size, such as a batch of state transitions with its writes and requests. The phases come
// from a story, which is the recorded work for the followed topic or for the whole cluster. The pane marks the last
// phase with ━ and the next one with ═. While the screen shows the past, later phases follow in a faint style.

const (
	// minWidthForStepTimes is the pane width from which each entry shows its time.
	minWidthForStepTimes = 56

	maxStepEntryRows = 2
)

// drawSteps lists the phases around the moment on the screen. Clicking a recorded phase goes to its start.
func (d *dashboard) drawSteps(a area) {
	f := d.frame
	followed := d.following.Story()

	const title = "Steps"
	info := followed.Topic
	if canvas.Width(info) > roomBesideTitle(a, title) {
		info = "for this topic"
	}
	a = a.Title(title, false, info)

	// The list consists of the phases with the indexes first to end-1. If the controller is paused or in slow motion,
	// it ends with a prediction of the upcoming phase, which has not been recorded yet.
	first := d.firstListedPhase(followed)
	end := len(followed.Phases)
	next := followed.PhasesDone(f)
	var upcoming story.Phase
	if f.Past == nil && next == end && (d.pace.Held || f.Pace > 0) {
		upcoming = followed.Upcoming(f)
	}
	if upcoming.Exists() {
		end++
	}
	if first == end {
		d.drawEmptyStepList(a)
		return
	}

	// The phases after the next one get up to a third of the pane. Fill it from there upwards.
	maxLaterPhases := a.H / 3 / maxStepEntryRows
	top := min(end, next+1+maxLaterPhases)
	var entries [][]line
	for usedRows := 0; top > first; top-- {
		index := top - 1
		phase := &upcoming
		if index < len(followed.Phases) {
			phase = &followed.Phases[index]
		}

		entry := d.stepEntry(phase, index-next, a.W)
		usedRows += len(entry)
		if usedRows > a.H {
			break
		}
		entries = append(entries, entry)
	}
	slices.Reverse(entries)

	for i, entry := range entries {
		rows := a.Take(len(entry))
		rows.PutLines(entry)
		if index := top + i; index < len(followed.Phases) {
			onClick(rows, sends(model.LookAt{Record: followed.Phases[index].First}))
		}
	}
}

// firstListedPhase returns the index in s.Phases at which the list starts. If the tab shows the whole cluster and a
// request, such as a reassignment, the list omits the phases before that request.
func (d *dashboard) firstListedPhase(s *story.Story) int {
	request := d.shownRequest()
	if request == nil || request.Kind == story.OtherWork || s.Topic != "" {
		return 0
	}
	return sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].First >= request.First })
}

// drawEmptyStepList explains why there are no phases to list.
func (d *dashboard) drawEmptyStepList(a area) {
	const indent = 3 // lines up with the text after an entry's mark

	// If kstate only observes the controller, it can't infer the steps of a change of leaders.
	request := d.shownRequest()
	changesLeaders := request != nil && request.IsLeaderChange
	if changesLeaders && d.frame.Mode.Beside() {
		a.Put(indent, 0, faint, "kstate can only see their results")
	} else {
		a.Put(indent, 0, faint, "none so far")
	}
}

// stepEntry describes a phase in at most maxStepEntryRows rows of the given width. The offset is the phase's distance
// from the next one: 0 for the next phase itself, and -1 for the last one that has happened.
func (d *dashboard) stepEntry(p *story.Phase, offset, width int) []line {
	st := narration.PhaseStyle(p)
	mark := " "
	switch {
	case offset == -1:
		st = lastEdge
		mark = "━"
	case offset == 0:
		st = nextEdge
		mark = "═"
	case offset > 0:
		st = faint
	}

	prefix := line{{st, " " + mark + " "}}
	if width >= minWidthForStepTimes {
		at := cmp.Or(p.At, d.frame.Now) // the upcoming phase may have no time yet
		prefix = append(prefix, span{faint, d.formatTime(at) + " "})
	}
	prefixWidth := canvas.Width(prefix.Text())
	textWidth := width - prefixWidth

	tense := narration.PastTense
	if offset >= 0 {
		tense = narration.Imperative
	}
	text := line{{st, narration.PhaseBrief(p, tense, d.following.Topic(), textWidth)}}
	text = words.FitNames(d.frame.Cluster(), text, maxStepEntryRows*textWidth)

	rows := canvas.Wrap(append(prefix, text...), width, prefixWidth+1)
	if len(rows) > maxStepEntryRows {
		return []line{rows[0], append(rows[1], span{st, canvas.Ellipsis})}
	}
	return rows
}
