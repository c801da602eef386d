package ui

import (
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

// welcomes reports whether Home offers the demos in place of the findings. It does so only in a lab in which nothing
// has happened yet, and which has no data of its own, goal, finding or held step, because a demo resets the lab.
func welcomes(f *model.Frame) bool {
	if f.Mode != model.LabMode || f.Scenario != nil || f.Scenarios == nil || f.Past != nil {
		return false
	}

	isUntouched := f.History.Episodes.Len() <= 1 // the first episode is the controller's election
	holdsStep := f.Run == model.Paused && f.At != nil && f.Controller.Self
	hasFindings := hasConcerns(f) || (f.Attention != nil && f.Attention.Unknown != "")
	return isUntouched && !holdsStep && !hasFindings
}

func hasConcerns(f *model.Frame) bool { return f.Attention != nil && len(f.Attention.Concerns) > 0 }

func (d *dashboard) welcoming() bool { return d.view == &d.home && welcomes(d.frame) }

const (
	welcomeHeight = 6
	ownCluster    = "kstate observe --zookeeper HOST:PORT"
)

func (h *home) drawWelcome(a area, f *model.Frame, focused bool) {
	const title = "A simulated cluster: try anything"
	list := a.Title(title, focused, "")
	st, verdict := panes.AllClear(f)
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
		chosen := demo(i) == h.demo
		onRow(item, focused && chosen, func() { h.demo = demo(i) })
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
