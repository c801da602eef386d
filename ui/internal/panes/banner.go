package panes

import (
	"cmp"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// bannerRows is the most that a goal gets.
const bannerRows = 2

// DrawBanner draws the scenario's goal or setup status at the top of the area. It then shrinks the
// area to exclude the rows that it used.
func DrawBanner(a *area, f *model.Frame) {
	s := f.Scenario
	more := line{{keyName, "H"}, {faint, " hints"}}
	goal := line{{heading, "Goal: "}, {strong, s.Goal}}
	l := goal
	switch {
	case s.Reached && f.Past == nil:
		l = line{{good, "✓ Goal reached: "}, {good, s.Goal}}
		if f.Scenarios != nil {
			more = line{{keyName, "x"}, {faint, " next"}}
		}
	case s.Failed != "":
		l = line{{bad, "Setup failed: "}, {bad, s.Failed}}
	case s.Doing != "" && s.Name == ProductionScenario: // a newcomer does not know the language of scenarios
		l = line{{warn, "Setting up: "}, {plain, s.Title}}
	case s.Doing != "":
		l = line{{warn, "Setting up: "}, {plain, s.Doing}}
	case s.Goal == "":
		l = line{{heading, "Scenario: "}, {strong, cmp.Or(s.Title, s.Name)}}
	}
	w := a.W - len(" H hints")
	// The goal alone decides on the height, so that nothing below moves while the scenario goes on.
	rows := min(len(canvas.Wrap(goal, w, columnGap)), bannerRows)
	if s.Failed != "" {
		rows = bannerRows
	}
	banner := a.Take(rows)
	banner.Sub(0, 0, w, rows).PutLines(canvas.Wrap(l, w, columnGap))
	banner.Sub(w+1, 0, a.W, 1).PutLine(0, more)
}

// ProductionScenario is the shipped one that productionDemo starts.
const ProductionScenario = "production"
