package ui

import (
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
)

// A demoEntry is one row of the lab's welcome menu.
type demoEntry struct{ name, about string }

func demoMenu(f *model.Frame) [demoCount]demoEntry {
	return [...]demoEntry{
		deletionDemo:   {"Step through a deletion", "the controller pauses at every step"},
		electionDemo:   {"Trigger a preferred election", "move leaders back to a restarted broker"},
		productionDemo: {"Diagnose an outage", "202 topics, one broker down"},
		moreExercises:  {model.Plural(len(f.Scenarios), "scenario"), "each with a goal and hints"},
	}
}

// welcomes tells that Home offers the demos. A lab with data of its own, a goal, a problem or a held step has
// none, because a demo resets the lab.
func welcomes(f *model.Frame) bool {
	problem := func(c model.Concern) bool { return c.Severity != model.SeverityInfo }
	holdsStep := f.Run == model.Paused && f.At != nil && f.Controller.Self
	return f.Mode == model.LabMode && !holdsStep && f.Scenario == nil && f.Scenarios != nil && f.Past == nil &&
		(f.Attention == nil || !slices.ContainsFunc(f.Attention.Concerns, problem) && f.Attention.Unknown == "")
}

func hasConcerns(f *model.Frame) bool { return f.Attention != nil && len(f.Attention.Concerns) > 0 }

// inMenu tells that the cursor is on a demo, and not on the notes below them.
func (h *home) inMenu(f *model.Frame) bool { return welcomes(f) && !(h.onNotes && hasConcerns(f)) }

func (d *dashboard) welcoming() bool { return d.view == &d.home && d.home.inMenu(d.frame) }

const (
	welcomeHeight = 6
	ownCluster    = "kstate observe --zookeeper HOST:PORT"
)

func (h *home) drawWelcome(a area, f *model.Frame, focused bool) {
	const title = "A simulated cluster: try anything"
	list := a.Title(title, focused, "")
	st, verdict := panes.AllClear(f)
	if hasConcerns(f) {
		st = faint
		verdict = "↓ " + model.Plural(len(f.Attention.Concerns), "note")
	}
	if len(title)+canvas.Width(verdict)+2*frameWidth <= a.W {
		a.PutRight(a.W-1, 0, st, " "+verdict+" ")
	}

	margin := 0
	if a.H >= welcomeHeight+3 {
		margin = 1
	}
	list.Take(margin)
	all := demoMenu(f)
	for i, x := range all {
		item := list.Take(1)
		end := item.Put(3, 0, strong, canvas.Pad(x.name, len(all[electionDemo].name)+keyGap))
		item.Put(end+1, 0, plain, x.about)
		chosen := demo(i) == h.demo && h.inMenu(f)
		onRow(item, focused && chosen, func() {
			h.demo = demo(i)
			h.onNotes = false
		})
		if chosen {
			item.Put(1, 0, strong, "►")
			item.Sub(0, 0, end, 1).Select(0)
		}
	}
	list.Take(margin)
	own := line{{plain, "   Your own cluster, read-only: "}, {heading, ownCluster}}
	if canvas.Width(own.Text()) > a.W {
		own[0].Text = "   Yours: "
	}
	list.PutLine(0, own)
}
