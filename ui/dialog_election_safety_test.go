package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/ui/internal/words"
)

// A preview may answer an earlier request. If the dialog showed it, y would run what the operator no longer wants.
func TestOnlyTheRequestedElectionIsShown(t *testing.T) {
	for name, change := range map[string]func(*model.PreviewElection){
		"nothing":      func(*model.PreviewElection) {},
		"the strategy": func(c *model.PreviewElection) { c.Strategy = model.OfflineUncleanStrategy },
		"the scope":    func(c *model.PreviewElection) { c.Scope.Subject = words.TopicSubject("orders") },
	} {
		s := newScreen(needsUncleanElectionFrame(), 80, 24).pressKeys("V", "2")
		answered := s.lastCommand().(model.PreviewElection)
		change(&answered)
		s.commands = append(s.commands, answered)
		if shown := s.answerElectionPreview().dialogs.top().(*leaderElectionDialog).forecast != nil; shown != (name == "nothing") {
			t.Errorf("%s differs: shown is %t", name, shown)
		}
	}
}

func TestOnlyTheRequestedLeaderMoveIsShown(t *testing.T) {
	for name, change := range map[string]func(*model.MoveLeaders){
		"nothing":    func(*model.MoveLeaders) {},
		"the goal":   func(c *model.MoveLeaders) { c.Goal = model.BalanceLeaders },
		"the scope":  func(c *model.MoveLeaders) { c.Scope.Subject = words.TopicSubject("orders") },
		"the leader": func(c *model.MoveLeaders) { c.Leader++ },
		"the rack":   func(c *model.MoveLeaders) { c.Rack = "b" },
		"the broker": func(c *model.MoveLeaders) { c.Brokers = []int32{2} },
	} {
		s := newScreen(labFrame(), 80, 24).pressKeys("3", "V", "7")
		isShown := func() bool { return s.dialogs.top().(*leaderElectionDialog).forecast != nil }
		f := *s.frame
		f.LeaderPreview = &model.LeaderPlan{Command: model.MoveLeaders(s.lastCommand().(model.PreviewLeaders))}
		change(&f.LeaderPreview.Command)
		s.setFrame(&f)
		if isShown() != (name == "nothing") {
			t.Errorf("%s differs: shown is %t", name, isShown())
		}
		s.pressKeys("esc", "V", "7").setFrame(&f)
		if isShown() {
			t.Errorf("%s differs: the preview of a closed dialog is shown", name)
		}
	}
}

func TestAReadOnlyElectionOnlyPreviews(t *testing.T) {
	for _, mode := range []model.Mode{model.ObserveMode, model.AdminMode} {
		f := needsUncleanElectionFrame()
		f.Mode = mode
		f.ReadOnly = true
		f.Brokers = append(sampleBrokers(), model.BrokerStatus{ID: 9, State: model.BrokerDown})
		s := newScreen(f, 80, 24).pressKeys("V").answerElectionPreview().pressKeys("y", "1").answerElectionPreview().pressKeys("f")
		for _, c := range s.commands {
			if _, previews := c.(model.PreviewElection); !previews {
				t.Errorf("%s mode sends %#v", mode, c)
			}
		}
	}
}

func TestYDoesNotConfirmAReplacedElectionPlan(t *testing.T) {
	for name, replace := range map[string]func(*screen){
		"another strategy": func(s *screen) { s.pressKeys("3").answerElectionPreview().draw() },
		"a newer plan": func(s *screen) {
			plan := *s.frame.Plan
			plan.Number++
			s.setFrame(withPlan(s.frame, &plan, nil))
		},
	} {
		s := plannedElectionScreen(func(*model.Frame) {})
		s.draw()
		replace(s)
		s.press(keyPress("y"))
		if _, confirmed := s.lastCommand().(model.Consent); confirmed {
			t.Errorf("y confirms after %s", name)
		}
	}
}

// The y that opens a plan with hidden warnings may be held down, and must not confirm that plan as well.
func TestTheYThatOpensAPlanCountsAsEarly(t *testing.T) {
	s := plannedElectionScreen(func(f *model.Frame) { f.Plan.Warnings = []string{strings.Repeat("long ", 400)} })
	if s.pressKeys("y").dialogs.top().(*planDialog).guard.lastIgnoredAt.IsZero() {
		t.Error("a repeat of the key would confirm the plan")
	}
}

func TestAPreviewIsIncompleteWithoutItsPlan(t *testing.T) {
	s := plannedElectionScreen(func(f *model.Frame) { f.Plan = nil })
	checkContains(t, "y", s.pressKeys("y").text(), "the preview wasn't ready. Press the key")
}
