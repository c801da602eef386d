package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestKeysThatChangeAClusterAreRefused(t *testing.T) {
	for _, c := range []struct {
		frame        *model.Frame
		keys, reason string
	}{
		{frameInMode(model.ObserveMode), "C A D R", "read-only"},
		{frameInMode(model.ObserveMode), "M", "only in admin and control mode"},
		{frameInMode(model.AdminMode), "F", "only in lab and control mode"},
		{frameInMode(model.AdminMode), "space", "only lab and control mode"},
		{frameInMode(model.AdminMode, inHistory), "C A D R V M", "viewing the history"},
		{frameInMode(model.LabMode, inHistory), "K S r X F", "viewing the history"},
		{frameInMode(model.ControlMode), "M", "kstate is the controller"},
		{frameInMode(model.ControlMode, onStandby), "C A D R V space", standbyText(frameInMode(model.ControlMode, onStandby))},
		{frameInMode(model.ControlMode, asCopy), "ctrl+z", "without a working controller"},
	} {
		for key := range strings.FieldsSeq(c.keys) {
			s := newScreen(c.frame, 80, 24)
			if s.press(keyPress(key)) != nil || len(s.commands) > 0 || s.dialogs.len() > 0 {
				t.Errorf("%s works, want %q", key, c.reason)
			}
			checkContains(t, key, s.notices.current().text, c.reason)
		}
	}
}

func TestRemediesThatAModeCannotApply(t *testing.T) {
	move, start := model.MoveController{}, model.StartBroker{Broker: 1}
	for name, c := range map[string]struct {
		frame    *model.Frame
		commands []model.Command
	}{
		"in the past":         {frameInMode(model.LabMode, inHistory), []model.Command{start}},
		"without a plan":      {frameInMode(model.AdminMode), []model.Command{start}},
		"with several plans":  {frameInMode(model.AdminMode), []model.Command{electPreferred, move}},
		"that deposes kstate": {frameInMode(model.ControlMode), []model.Command{move}},
	} {
		if cannotAct(newScreen(c.frame, 80, 24).dashboard, c.commands) == "" {
			t.Errorf("a remedy %s can be applied", name)
		}
	}
}

func TestControlModeOffersOnlyFaults(t *testing.T) {
	menu := newScreen(frameInMode(model.ControlMode), 80, 24).pressKeys("F").dialogs.top().(*tabbed)
	if !slices.Equal(menu.pageNames, []string{"Faults"}) {
		t.Errorf("pages %v", menu.pageNames)
	}
}
