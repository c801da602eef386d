package ui

import (
	"cmp"
	"math"
	"slices"
	"sort"

	"kstate/model/command"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/narration"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws the "Steps" pane of the Step tab. Each entry is a phase, which is the work that the controller does
// in one step of the default size, such as a batch of state transitions with its writes and requests. The phases come
// from a phase log, which is the recorded work for the followed topic or for the whole cluster. The pane marks the last
// phase with ━ and the next one with ═. While the screen shows the past, later phases follow in a faint style.

const (
	// minWidthForStepTimes is the pane width from which each entry shows its time.
	minWidthForStepTimes = 56

	maxStepEntryRows = 2
)

// drawSteps lists the phases around the moment on the screen. Clicking a recorded phase goes to its start.
func (d *dashboard) drawSteps(a area) {
	followed := d.index.PhaseLog()

	const title = "Steps"
	info := followed.Topic
	if canvas.Width(info) > roomBesideTitle(a, title) {
		info = "for this topic"
	}
	a = a.Title(title, false, info)

	phases := d.listedPhases(followed)
	if phases.first == phases.end {
		d.drawEmptyStepList(a)
		return
	}

	phases.names = words.Among(d.frame.Cluster(), func() []string { return phases.topicsNearNext(a.H) })
	for _, entry := range d.fittingStepEntries(&phases, a.W, a.H) {
		rows := a.Take(len(entry.lines))
		rows.PutLines(entry.lines)
		if phases.isRecorded(entry.index) {
			onClick(rows, sends(command.LookAt{Record: phases.at(entry.index).First}))
		}
	}
}

// A phaseRange holds the phases that the pane can list, which have the indexes first to end-1.
type phaseRange struct {
	recorded []story.Phase
	names    words.Names
	upcoming story.Phase // a prediction, which may follow the recorded phases

	first, end int
	next       int // the index of the first phase that hasn't happened at the moment on the screen
}

func (r *phaseRange) isRecorded(index int) bool { return index < len(r.recorded) }

func (r *phaseRange) at(index int) *story.Phase {
	if r.isRecorded(index) {
		return &r.recorded[index]
	}
	return &r.upcoming
}

// topicsNearNext returns the topics that are named by the phases within a distance of the next one.
func (r *phaseRange) topicsNearNext(distance int) (topics []string) {
	for i := max(r.first, r.next-distance); i < min(r.end, r.next+distance); i++ {
		topics = append(topics, words.TopicsIn(narration.PhaseBrief(r.at(i), narration.PastTense, "", math.MaxInt))...)
	}
	return topics
}

// listedPhases returns the phases of s to list. They end with the upcoming one if the controller is paused or in
// slow motion.
func (d *dashboard) listedPhases(phases *story.PhaseLog) phaseRange {
	f := d.frame
	r := phaseRange{
		recorded: phases.Phases,
		first:    d.firstListedPhase(phases),
		end:      len(phases.Phases),
		next:     phases.PhasesDone(f),
	}

	isAtEnd := f.Past == nil && r.next == r.end
	if isAtEnd && (d.pace.Held || f.Pace > 0) {
		r.upcoming = phases.Upcoming(f)
	}
	if r.upcoming.Exists() {
		r.end++
	}
	return r
}

// A stepListEntry is the description of one phase in a phaseRange.
type stepListEntry struct {
	index int
	lines []line
}

// fittingStepEntries returns the entries that fit in the given size, oldest first. The phases after the next one get
// up to a third of the rows, and earlier ones fill the rest.
func (d *dashboard) fittingStepEntries(phases *phaseRange, width, height int) []stepListEntry {
	maxLaterPhases := height / 3 / maxStepEntryRows
	last := min(phases.end-1, phases.next+maxLaterPhases)

	var entries []stepListEntry
	freeRows := height
	for index := last; index >= phases.first; index-- {
		lines := d.stepEntry(phases.at(index), phases.names, index-phases.next, width)
		if len(lines) > freeRows {
			break
		}
		freeRows -= len(lines)
		entries = append(entries, stepListEntry{index: index, lines: lines})
	}
	slices.Reverse(entries)
	return entries
}

// firstListedPhase returns the index in phases.Phases at which the list starts. If the tab shows the whole cluster
// and a job, such as a reassignment, the list omits the phases before that job.
func (d *dashboard) firstListedPhase(phases *story.PhaseLog) int {
	job := d.shownJob()
	if job == nil || job.Kind == story.OtherWork || phases.Topic != "" {
		return 0
	}
	return sort.Search(len(phases.Phases), func(i int) bool { return phases.Phases[i].First >= job.First })
}

// drawEmptyStepList explains why there are no phases to list.
func (d *dashboard) drawEmptyStepList(a area) {
	const indent = 3 // lines up with the text after an entry's mark

	// If kstate only observes the controller, it can't infer the steps of a change of leaders.
	job := d.shownJob()
	changesLeaders := job != nil && job.IsLeaderChange
	if changesLeaders && d.frame.Mode.Observes() {
		a.Put(indent, 0, faint, "kstate can only see their results")
	} else {
		a.Put(indent, 0, faint, "none so far")
	}
}

// stepEntry describes a phase in at most maxStepEntryRows rows of the given width. The offset is the phase's distance
// from the next one: 0 for the next phase itself, and -1 for the last one that has happened.
func (d *dashboard) stepEntry(p *story.Phase, names words.Names, offset, width int) []line {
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
	text := line{{st, narration.PhaseBrief(p, tense, d.index.Topic(), textWidth)}}
	text = names.Fit(text, maxStepEntryRows*textWidth)

	rows := canvas.Wrap(append(prefix, text...), width, prefixWidth+1)
	if len(rows) > maxStepEntryRows {
		return []line{rows[0], append(rows[1], span{st, canvas.Ellipsis})}
	}
	return rows
}
