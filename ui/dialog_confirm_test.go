package ui

import (
	"reflect"
	"strings"
	"testing"

	"kstate/model"
)

// In forms, menus, questions and the palette alike, enter changes nothing, however often it is pressed.
func TestOnlyYMeansYes(t *testing.T) {
	for keys, want := range map[string]model.Command{
		"C|'yearly":            model.CreateTopic{},
		"2|A":                  model.AddPartitions{},
		"R|'orders-0|tab|'3,1": model.Reassign{},
		"K":                    model.KillBroker{},
		"K|'1":                 model.KillBroker{},
		"S|'new":               model.StartBroker{},
		"F":                    model.InjectFault{},
		"Z|right":              model.ExpireSession{},
		"Z|left|y|ctrl+u|'/a":  model.WriteZnode{},
		"X":                    model.ResetLab{},
		":|'restart c":         model.RestartController{},
		"3|:|'restart":         model.RestartBroker{},
	} {
		s := newScreen(labFrame(), 80, 24).pressKeys(strings.Split(keys, "|")...).pressKeys("enter", "enter", "enter")
		if len(s.commandsWithoutPreviews()) > 0 {
			t.Errorf("%s: enter gives %#v", keys, s.commands)
			continue
		}
		checkContains(t, keys, s.text(), "─ y ")
		if got := s.pressKeys("y").lastCommand(); reflect.TypeOf(got) != reflect.TypeOf(want) || s.dialogs.len() > 0 {
			t.Errorf("%s: y gives %#v, want a %T and no dialog:\n%s", keys, got, want, s.text())
		}
	}
}

func TestEnterNeitherFixesNorQuits(t *testing.T) {
	s := newScreen(brokerDownFrame(), 80, 24).pressKeys("f", "enter", "enter")
	if len(s.commands) > 0 || s.pressKeys("y").lastCommand() == nil {
		t.Errorf("the fix does not wait for y: %#v", s.commands)
	}
	s.frame.ForkOf = &model.ForkOrigin{}
	if s.pressKeys("q").press(keyPress("enter")) != nil {
		t.Error("enter quits")
	}
}

func TestDecliningKeepsWhatWasTyped(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("C", "'yearly", "enter")
	checkContains(t, "the prompt", s.text(), "create topic yearly: 1 partition, replication factor 1")
	checkContains(t, "after esc", s.pressKeys("esc").text(), "Create a topic", "yearly")
	if len(s.commands) > 0 {
		t.Errorf("commands %v", s.commands)
	}
}

// A y that comes too early starts the time in which its repeats do not count either.
func TestAnEarlyYIsRemembered(t *testing.T) {
	var s confirmGuard
	if s.accepts() || s.lastIgnoredAt.IsZero() {
		t.Errorf("after a y before anything was drawn: %+v", s)
	}
}
