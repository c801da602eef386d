package ui

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model"
)

func TestPauseNamesTheWaitingRequest(t *testing.T) {
	f := noWayBackFrame()
	f.ClientWaits = true
	f.ClientRequest = "to delete clicks"
	checkContains(t, "beside the operator's", newScreen(f, 80, 24).pressKeys("4").text(), "client waiting to delete clicks")
	f.Stepped = nil
	checkContains(t, "held", newScreen(f, 80, 24).pressKeys("4").text(), "resuming in 120 s; will delete orders")
}

func TestPauseSaysWhenTheRequestIsDone(t *testing.T) {
	const advice = "Press space to resume the controller"
	for _, answer := range []string{"s", "y"} {
		f := pausedFrame()
		f.Mode = model.ControlMode
		s := newScreen(f, 80, 24).pressKeys("D", "'orders", "enter")
		s.setFrame(withPlan(f, samplePlan(1), nil))
		s.pressKeys("'orders", "enter", answer)
		shown := func(at model.Step, state string, done bool) string {
			next := withPlan(f, samplePlan(1), &model.PlanProgress{Number: 1, State: state, Done: done})
			next.At = at
			s.setFrame(next)
			return s.text()
		}
		if text := shown(nil, "running", false) + shown(f.At, "done", true); strings.Contains(text, advice) {
			t.Errorf("the request has steps left:\n%s", text)
		}
		checkContains(t, answer, shown(nil, "abandoned", true), "Your request has ended. "+advice)
		checkContains(t, answer, shown(nil, "done", true), "Your request is complete. "+advice)
		checkContains(t, "Home", s.pressKeys("1").text(), advice)
	}
}

func TestDropAsksForYIfContinuingDeletesTheSame(t *testing.T) {
	f := outdatedFrame(model.MayLoseData)
	f.Drop.Plan.DeletedAnyway = []string{"clicks"}
	s := newScreen(f, 80, 24).pressKeys("4", "space")
	checkContains(t, "the prompt", s.text(), "A pending request will delete clicks", "y drop")
	if !slices.Contains(s.pressKeys("y").commands, model.Command(model.DropStep{Position: f.Position})) {
		t.Errorf("y sends %#v", s.commands)
	}
}

func TestLateKeysForAClosedQuestionAreIgnored(t *testing.T) {
	f := outdatedFrame(model.MayLoseData)
	for name, end := range map[string]func(*screen){
		"enter":   func(s *screen) { s.pressKeys("enter") },
		"esc":     func(s *screen) { s.pressKeys("esc") },
		"silence": func(*screen) { time.Sleep(lateKeyWindow) },
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newScreen(f, 80, 24).pressKeys("4", "space")
			s.setFrame(labFrame())
			s.commands = nil
			for _, letter := range "abandon" {
				time.Sleep(lateKeyWindow - time.Millisecond)
				checkContains(t, string(letter), s.pressKeys(string(letter)).text(), "key ignored")
			}
			if s.commands != nil || s.dialogs.len() != 0 {
				t.Errorf("the letters send %#v:\n%s", s.commands, s.text())
			}
			end(s)
			if s.pressKeys("?").dialogs.len() != 1 {
				t.Errorf("keys do not count after %s", name)
			}
		})
	}
}
