package ui

import (
	"slices"

	"kstate/model"
)

// demoEntry is a row of the menu.
type demoEntry struct{ name, about string }

func demoMenu(f *model.Frame) [demoCount]demoEntry {
	return [...]demoEntry{
		deletionDemo:   {"Step through a deletion", "the controller waits for you at each step"},
		electionDemo:   {"Trigger a preferred election", "a broker dies, returns, and leads again"},
		productionDemo: {"Find what is wrong", "202 topics, and one broker is down"},
		moreExercises:  {model.Plural(len(f.Scenarios), "exercise"), "each with a goal and hints"},
	}
}

// welcomes tells that Home offers the demos. A lab with data of its own, a goal or a problem has none.
func welcomes(f *model.Frame) bool {
	problem := func(c model.Concern) bool { return c.Severity != model.SeverityInfo }
	return f.Mode == model.LabMode && f.Scenario == nil && f.Scenarios != nil && f.Past == nil &&
		(f.Attention == nil || !slices.ContainsFunc(f.Attention.Concerns, problem) && f.Attention.Unknown == "")
}

func hasConcerns(f *model.Frame) bool { return f.Attention != nil && len(f.Attention.Concerns) > 0 }

// inMenu tells that the cursor is on a demo, and not on the notes below them.
func (h *home) inMenu(f *model.Frame) bool { return welcomes(f) && !(h.onNotes && hasConcerns(f)) }

func (d *dashboard) welcoming() bool { return d.view == &d.home && d.home.inMenu(d.frame) }

const (
	welcomeHeight = 6
	welcomeWidth  = 76
	ownCluster    = "kstate observe --zookeeper HOST:PORT"
)

func (h *home) drawWelcome(a area, f *model.Frame, focused bool) {
	st, verdict := allClear(f)
	const title = "A simulated cluster: try anything"
	if x := len(title) + 4; x+width(verdict)+4 <= a.w && !hasConcerns(f) {
		defer a.put(a.w-width(verdict)-3, 0, st, " "+verdict+" ")
	}
	a = a.title(title, focused, "")
	all, rows := demoMenu(f), 1
	if a.w < welcomeWidth && a.h >= 3*len(all)+4 {
		a, rows = a.below(1), 3
	}
	for i, x := range all {
		item := a.sub(0, rows*i, a.w, rows)
		end := item.put(3, 0, strong, pad(x.name, len(all[electionDemo].name)+keyGap))
		if rows == 1 {
			item.put(end+1, 0, plain, x.about)
		} else {
			item.put(3, 1, plain, x.about)
		}
		chosen := demo(i) == h.demo && h.inMenu(f)
		item.onRow(focused && chosen, func() {
			h.demo = demo(i)
			h.onNotes = false
		})
		if chosen {
			item.put(1, 0, strong, "►")
			item.sub(0, 0, end, 1).mark(0)
		}
	}
	a = a.below(rows * len(all))
	own := line{{plain, "   "}, {plain, "Your own cluster, read-only: "}, {heading, ownCluster}}
	if rows > 1 {
		a.putLines([]line{own[:2], {own[0], own[2]}})
	} else if width(own.text()) > a.w {
		a.putLine(0, line{own[0], {plain, "Your own: "}, own[2]})
	} else {
		a.putLine(0, own)
	}
}
