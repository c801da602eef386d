package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestQuittingACopyAsksFirst(t *testing.T) {
	for _, c := range []struct {
		original      model.Mode
		key, question string
	}{
		{model.ObserveMode, "q", "To close just the copy"},
		{model.ControlMode, "q", "it will resign"},
		{model.ControlMode, "ctrl+c", "it will resign"},
	} {
		s := newScreen(frameInMode(c.original, asCopy), 80, 24)
		if s.press(keyPress(c.key)) != nil {
			t.Errorf("%s quits a copy of %s mode at once", c.key, c.original)
		}
		checkContains(t, c.key, s.text(), c.question)
	}
}

func TestAQuestionIsNotAnsweredForAnotherScreen(t *testing.T) {
	for name, change := range map[string]func(*screen){
		"a switch to a copy": func(s *screen) { s.setFrame(frameInMode(model.LabMode, asCopy)) },
		"a reset":            func(s *screen) { s.setFrame(frameInMode(model.LabMode, func(f *model.Frame) { f.Resets++ })) },
		"a tiny terminal":    func(s *screen) { s.resize(minWidth-1, 24) },
	} {
		s := newScreen(labFrame(), 80, 24).pressKeys("2", "D")
		checkContains(t, name, s.text(), "y delete")
		change(s)
		if _, deletes := s.pressKeys("y").lastCommand().(model.DeleteTopic); deletes {
			t.Errorf("y deletes the topic after %s", name)
		}
	}
}

func TestClicksDoNotPassWhatHasTheKeyboard(t *testing.T) {
	for _, key := range []string{"/", "D"} {
		s := newScreen(labFrame(), 80, 24).pressKeys("2")
		homeTab := strings.Index(s.text(), "1 Home")
		s.pressKeys(key).click(homeTab, 0)
		if s.view != &s.topics {
			t.Errorf("after %s, a click opens %s", key, s.viewName(s.view))
		}
	}
}
