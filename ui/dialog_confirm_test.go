package ui

import (
	"reflect"
	"testing"

	"kstate/model"
)

// These tests check that only y confirms a change.

// In forms, menus, questions and the palette alike, enter changes nothing, however often it is pressed.
func TestOnlyYConfirmsChange(t *testing.T) {
	tests := []struct {
		name     string
		keys     keystrokes
		wantType model.Command
	}{
		{"create a topic", keystrokes{"C", typing("yearly")}, model.CreateTopic{}},
		{"add partitions", keystrokes{toPage("Topics"), "A"}, model.AddPartitions{}},
		{"reassign", keystrokes{"R", typing("orders-0"), "tab", typing("3,1")}, model.Reassign{}},
		{"kill the proposed broker", keystrokes{"K"}, model.KillBroker{}},
		{"kill a typed broker", keystrokes{"K", typing("1")}, model.KillBroker{}},
		{"start a new broker", keystrokes{"S", typing("new")}, model.StartBroker{}},
		{"inject a fault", keystrokes{"F"}, model.InjectFault{}},
		{"expire the controller's session", keystrokes{"Z", "right"}, model.ExpireSession{}},
		{"write a znode", keystrokes{"Z", "left", "y", "ctrl+u", typing("/a")}, model.WriteZnode{}},
		{"reset the lab", keystrokes{"X"}, model.ResetLab{}},
		{"restart the controller by palette", keystrokes{":", typing("restart c")}, model.RestartController{}},
		{"restart a broker by palette", keystrokes{toPage("Brokers"), ":", typing("restart")}, model.RestartBroker{}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24).perform(tt.keys...)

			s.pressKeys("enter", "enter", "enter")
			checkNothingSent(t, s.commandsWithoutPreviews())
			checkContains(t, "the dialog's legend", s.text(), "─ y ")

			s.pressKeys("y")
			if got := s.lastCommand(); reflect.TypeOf(got) != reflect.TypeOf(tt.wantType) {
				t.Errorf("y sent %#v, want a %T", got, tt.wantType)
			}
			checkDialogsOpen(t, s, 0)
		})
	}
}

func TestEnterNeitherFixesNorQuits(t *testing.T) {
	s := newScreen(brokerDownFrame(), 80, 24)

	s.pressKeys("f", "enter", "enter")
	checkNothingSent(t, s.commands)
	s.pressKeys("y")
	if s.lastCommand() == nil {
		t.Error("y sent no command, want the fix")
	}

	s.frame.ForkOf = &model.ForkOrigin{} // in a copy of a cluster, q asks first
	s.pressKeys("q")
	if pressQuits(s, "enter") {
		t.Error("enter confirmed quitting, want only y to do so")
	}
}

func TestDecliningKeepsWhatWasTyped(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("C").typeText("yearly").pressKeys("enter")
	checkContains(t, "the question", s.text(), "create topic yearly: 1 partition, replication factor 1")

	s.pressKeys("esc")

	checkContains(t, "the form", s.text(), "Create a topic", "yearly")
	checkNothingSent(t, s.commands)
}

// The guard must remember a key that comes too early, so that it can ignore that key's repeats too.
func TestConfirmGuardRemembersEarlyKey(t *testing.T) {
	var guard confirmGuard // its prompt has not been drawn

	if guard.accepts() {
		t.Error("accepts() = true, want false")
	}
	if guard.lastIgnoredAt.IsZero() {
		t.Error("lastIgnoredAt is zero, want the time of the key")
	}
}

// Whichever key or menu leads to it, a config change that allows unclean elections must be confirmed.
func TestEnablingUncleanElectionsNeedsConfirmation(t *testing.T) {
	enable := model.ChangeSetting{Topic: "orders", Name: model.UncleanSetting, Value: "TRUE"}
	s := newScreen(needsUncleanElectionFrame(), 80, 24)

	s.applyOutcome(outcome{command: enable})
	checkContains(t, "the question", s.text(), "They are already down", "orders-0.", "y change the config")

	s.pressKeys("enter")
	checkNothingSent(t, s.commands)

	s.pressKeys("y")
	checkLastSent(t, s, enable)
}

func TestConfigChangeWarnsOnlyIfItAllowsUncleanElections(t *testing.T) {
	const unclean = model.UncleanSetting
	f := labFrame()
	f.Settings = []model.SettingValue{{Name: unclean, Value: "true"}} // the brokers' config

	tests := []struct {
		name        string
		change      model.ChangeSetting
		wantWarning bool
	}{
		{"enable on the brokers", model.ChangeSetting{Name: unclean, Value: "true"}, true},
		{"disable on the brokers", model.ChangeSetting{Name: unclean, Value: "false"}, false},
		{"unset on the brokers", model.ChangeSetting{Name: unclean, Unset: true}, false},
		{"topic inherits from the brokers", model.ChangeSetting{Name: unclean, Topic: "orders", Unset: true}, true},
		{"another config", model.ChangeSetting{Name: "delete.topic.enable", Value: "true"}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := dataLossWarning(f, tt.change) != nil; got != tt.wantWarning {
				t.Errorf("%+v: got warning=%t, want %t", tt.change, got, tt.wantWarning)
			}
		})
	}
}
