package panes

import (
	"cmp"

	"kstate/model/frame"
	"kstate/ui/internal/canvas"
)

// ProductionScenario is the name of the built-in scenario that the production demo starts.
const ProductionScenario = "production"

const (
	maxBannerRows    = 2
	bannerWrapIndent = 2
	bannerKeyWidth   = len(" H hints") // columns reserved on the right for a key and its label
)

// DrawBanner draws the goal or setup status of the current scenario (an exercise on a simulated
// cluster) at the top of the area. It then shrinks the area to exclude the rows that it used.
func DrawBanner(a *area, f *frame.Frame) {
	scenario := f.Scenario
	goal := line{{heading, "Goal: "}, {strong, scenario.Goal}}

	text := goal
	var key line
	if len(scenario.Hints) > 0 {
		key = line{{keyName, "H"}, {faint, " hints"}}
	}

	switch {
	case scenario.Reached && f.Past == nil:
		text = line{{good, "✓ Goal reached: "}, {good, scenario.Goal}}
		if f.Scenarios != nil {
			key = line{{keyName, "x"}, {faint, " next"}}
		}
	case scenario.Failed != "":
		text = line{{bad, "Setup failed: "}, {bad, scenario.Failed}}
	case scenario.Doing != "" && scenario.Name == ProductionScenario:
		// The demo is for newcomers, who wouldn't understand a line of the scenario's script.
		text = line{{warn, "Setting up: "}, {plain, scenario.Title}}
	case scenario.Doing != "":
		text = line{{warn, "Setting up: "}, {plain, scenario.Doing}}
	case scenario.Goal == "":
		text = line{{heading, "Scenario: "}, {strong, cmp.Or(scenario.Title, scenario.Name)}}
	}

	// The height depends on the goal and not on the current text, so that the panes below stay in
	// place while the scenario runs.
	textWidth := a.W - bannerKeyWidth
	rows := min(len(canvas.Wrap(goal, textWidth, bannerWrapIndent)), maxBannerRows)
	if scenario.Failed != "" {
		rows = maxBannerRows
	}

	banner := a.Take(rows)
	banner.Sub(0, 0, textWidth, rows).PutLines(canvas.Wrap(text, textWidth, bannerWrapIndent))
	banner.Sub(textWidth+1, 0, a.W, 1).PutLine(0, key)
}
