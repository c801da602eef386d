package ui

import (
	"cmp"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// exercise is the dialog that shows the current scenario's goal and remaining tasks, and reveals
// hints and the solution on request.
type exercise struct {
	pages
	hints    int // shown so far
	solution bool
}

func newExercise(d *dashboard) dialog {
	return &exercise{pages: pages{name: "Scenario " + d.frame.Scenario.Name, indent: 4, width: helpWidth}}
}

// follow updates the lines, because the goal may have come nearer.
func (e *exercise) follow(d *dashboard) {
	s := d.frame.Scenario
	if s == nil {
		return
	}
	put := func(l ...span) { e.lines = append(e.lines, l) }
	e.lines, e.rows = e.lines[:0], nil
	put(span{heading, cmp.Or(s.Title, s.Name)})
	put(span{plain, cmp.Or(s.Goal, "This scenario has no goal.")})
	if s.Failed != "" {
		put(span{bad, "Setup failed: " + s.Failed})
	}
	if s.Reached {
		put(span{good, "✓ Goal reached"})
	}
	put()
	for _, g := range s.Goals {
		switch {
		case g.Holds:
			put(span{good, "✓ "}, span{plain, g.Text})
		case g.Found == "":
			put(span{warn, "· "}, span{plain, g.Text})
		default:
			put(span{warn, "· "}, span{plain, g.Text}, span{faint, " (now: " + g.Found + ")"})
		}
	}
	if !s.Reached && s.Goal != "" {
		put(span{faint, "If you can no longer reach the goal, close this and press "}, span{keyName, "X"}, span{faint, " to start again."})
	}
	put()
	if s.Reached || e.solution || s.Goal == "" { // before that, it would give the solution away
		for _, t := range s.Teaches {
			put(span{faint, "Learn: "}, span{plain, t})
		}
	}
	for i := range min(e.hints, len(s.Hints)) {
		put(span{keyName, "Hint: "}, span{plain, s.Hints[i]})
	}
	if e.solution {
		put()
		put(span{heading, "Solution"})
		for _, l := range s.Solution {
			put(span{plain, "  " + l})
		}
	}
}

func (e *exercise) press(d *dashboard, k tea.KeyPressMsg) outcome {
	switch k.String() {
	case "h":
		e.hints++
	case "s":
		e.solution = !e.solution
	case "H":
		return outcome{close: 1}
	default:
		return e.pages.press(d, k)
	}
	e.scroll.Move(canvas.MoveEnd)
	return outcome{}
}

func (e *exercise) keys(*dashboard) []key.Help {
	return []key.Help{{Key: "h", Desc: "hint"}, {Key: "s", Desc: "solution"}, {Key: "↑ ↓", Desc: "scroll"}, closeKey}
}

// newPicker lists the demos and the scenarios. After a goal was reached, the next one is selected.
func newPicker(d *dashboard) dialog { return pickerOf(d) }

// newExercisePicker is newPicker with the first scenario selected.
func newExercisePicker(d *dashboard) dialog {
	m := pickerOf(d)
	m.at = max(m.at, len(m.items)-len(d.frame.Scenarios))
	return m
}

func pickerOf(d *dashboard) *menu {
	f := d.frame
	m := &menu{name: "Demos and scenarios", yes: "start", about: []line{{{faint, "Starting one replaces everything in the lab."}}}}
	m.head("Demos")
	for x := range moreExercises {
		m.items = append(m.items, demoItem(f, x))
	}
	m.head("Scenarios")
	first := len(m.items)
	for i, s := range f.Scenarios {
		m.add(s.Title, "", model.ResetLab{Scenario: s.Name})
		item := &m.items[first+i]
		item.do.then = show(&d.home)
		if f.Scenario == nil || f.Scenario.Name != s.Name || d.demo != nil {
			continue
		}
		m.at = first + i
		if f.Scenario.Reached {
			item.note, m.at = "✓", first+(i+1)%len(f.Scenarios)
		}
	}
	return m
}

func demoItem(f *model.Frame, x demo) menuItem {
	return menuItem{text: demoMenu(f)[x].name, do: outcome{close: 1, command: x.reset(), then: func(d *dashboard) { d.awaitDemo(x) }}}
}

func noScenarios(d *dashboard) string {
	if why := labOnly(d); why != "" || d.frame.Scenarios != nil {
		return why
	}
	if d.frame.Original != nil {
		return "scenarios are unavailable in a copy; press L to leave it"
	}
	return "this lab has its own data; for scenarios, run kstate lab"
}
