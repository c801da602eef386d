package panes

import (
	"testing"

	"kstate/model/frame"
)

// The banner shows the goal or setup status of a scenario, which is an exercise on a simulated cluster.
func TestBanner(t *testing.T) {
	hints := []string{"Look at broker 3."}
	tests := []struct {
		name     string
		scenario frame.Scenario
		want     string
	}{
		{
			name:     "a goal",
			scenario: frame.Scenario{Hints: hints, Goal: "Delete orders"},
			want: `
Goal: Delete orders                  H hints
(the view)`,
		},
		{
			name:     "a long goal",
			scenario: frame.Scenario{Hints: hints, Goal: "Delete orders, although one of its brokers is down"},
			want: `
Goal: Delete orders, although one of H hints
  its brokers is down
(the view)`,
		},
		{
			name:     "reached",
			scenario: frame.Scenario{Hints: hints, Goal: "Delete orders", Reached: true},
			want: `
✓ Goal reached: Delete orders        H hints
(the view)`,
		},
		{
			name:     "not ready",
			scenario: frame.Scenario{Hints: hints, Doing: "kill broker 3"},
			want: `
Setting up: kill broker 3            H hints
(the view)`,
		},
		{
			name:     "failed",
			scenario: frame.Scenario{Hints: hints, Failed: "line 3: kill broker 9: there is no broker 9"},
			want: `
Setup failed: line 3: kill broker 9: H hints
  there is no broker 9
(the view)`,
		},
		{
			name:     "no goal and no hints",
			scenario: frame.Scenario{Name: "mine"},
			want: `
Scenario: mine
(the view)`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// DrawBanner shrinks the area, so whatever is drawn next appears below the banner.
			got := render(44, 4, func(a area) {
				DrawBanner(&a, &frame.Frame{Scenario: &tt.scenario})
				a.Put(0, 0, plain, "(the view)")
			})
			checkScreen(t, got, tt.want)
		})
	}
}
