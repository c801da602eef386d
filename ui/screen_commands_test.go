package ui

import (
	"reflect"
	"testing"

	"kstate/model/command"
)

// This file has checks for what a screen (see screen_rig_test.go) has done in response to keys. As in
// checkContains, the label names the situation in the failure message.

// checkScreenSent checks that s has sent exactly the wanted commands, in order.
func checkScreenSent(t *testing.T, label string, s *screen, want ...command.Command) {
	t.Helper()
	if !reflect.DeepEqual(s.commands, want) {
		t.Errorf("%s: got commands %#v, want %#v:\n%s", label, s.commands, want, s.text())
	}
}

// checkScreenSentNothing checks that s has sent no command.
func checkScreenSentNothing(t *testing.T, label string, s *screen) {
	t.Helper()
	if len(s.commands) > 0 {
		t.Errorf("%s: got commands %#v, want none:\n%s", label, s.commands, s.text())
	}
}

// checkScreenHasNoDialog checks that no dialog is open on s.
func checkScreenHasNoDialog(t *testing.T, label string, s *screen) {
	t.Helper()
	if s.dialogs.len() > 0 {
		t.Errorf("%s: got an open dialog, want none:\n%s", label, s.text())
	}
}
