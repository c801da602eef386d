package panes

import (
	"testing"

	"kstate/model"
)

func TestBanner(t *testing.T) {
	for _, c := range []struct {
		what     string
		scenario model.Scenario
		want     string
	}{
		{"a goal", model.Scenario{Goal: "Delete orders"}, `
Goal: Delete orders                  H hints
(the view)`},
		{"a long goal", model.Scenario{Goal: "Delete orders, although one of its brokers is down"}, `
Goal: Delete orders, although one of H hints
  its brokers is down
(the view)`},
		{"reached", model.Scenario{Goal: "Delete orders", Reached: true}, `
✓ Goal reached: Delete orders        H hints
(the view)`},
		{"not ready", model.Scenario{Doing: "kill broker 3"}, `
Setting up: kill broker 3            H hints
(the view)`},
		{"failed", model.Scenario{Failed: "line 3: kill broker 9: there is no broker 9"}, `
Setup failed: line 3: kill broker 9: H hints
  there is no broker 9
(the view)`},
		{"no goal", model.Scenario{Name: "mine"}, `
Scenario: mine                       H hints
(the view)`},
	} {
		got := pictureOf(44, 4, func(a area) {
			DrawBanner(&a, &model.Frame{Scenario: &c.scenario})
			a.Put(0, 0, plain, "(the view)")
		})
		checkPicture(t, c.what, got, c.want)
	}
}
