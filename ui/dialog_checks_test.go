package ui

import (
	"reflect"
	"strings"
	"testing"

	"kstate/model/command"
)

// This file has checks for what a dialog on a screen (see screen_rig_test.go) has sent and drawn.

// checkLastSent checks the newest command that s has sent.
func checkLastSent(t *testing.T, s *screen, want command.Command) {
	t.Helper()
	if got := s.lastCommand(); !reflect.DeepEqual(got, want) {
		t.Errorf("got the last command %#v, want %#v; the screen shows:\n%s", got, want, s.text())
	}
}

// mustHaveSent returns the newest command that s has sent. It stops the test unless that is a C.
func mustHaveSent[C command.Command](t *testing.T, s *screen) C {
	t.Helper()
	cmd, ok := s.lastCommand().(C)
	if !ok {
		t.Fatalf("got the last command %#v, want a %T; the screen shows:\n%s", s.lastCommand(), cmd, s.text())
	}
	return cmd
}

// checkLastSentIsNot checks that the newest command that s has sent, if any, is not a C.
func checkLastSentIsNot[C command.Command](t *testing.T, s *screen) {
	t.Helper()
	if cmd, ok := s.lastCommand().(C); ok {
		t.Errorf("got the last command %#v, want no %T", cmd, cmd)
	}
}

// checkDialogsOpen checks how many dialogs are open.
func checkDialogsOpen(t *testing.T, s *screen, want int) {
	t.Helper()
	if got := s.dialogs.len(); got != want {
		t.Errorf("got %d open dialogs, want %d; the screen shows:\n%s", got, want, s.text())
	}
}

// unwrapDialogText removes the side borders and line breaks from text, so that a wrapped sentence can be found.
func unwrapDialogText(text string) string {
	withoutBorders := strings.ReplaceAll(text, "│", "")
	return strings.Join(strings.Fields(withoutBorders), " ")
}

// checkStepViewIsOpen checks that s shows the Step view.
func checkStepViewIsOpen(t *testing.T, s *screen) {
	t.Helper()
	if !s.showsSteps() {
		t.Errorf("got the view %s, want Step; the screen shows:\n%s", s.viewName(s.view), s.text())
	}
}

// checkNoneSent checks that no command that s has sent is a C.
func checkNoneSent[C command.Command](t *testing.T, s *screen) {
	t.Helper()
	for _, cmd := range s.commands {
		if _, ok := cmd.(C); ok {
			t.Errorf("got the command %#v, want no %T; the screen shows:\n%s", cmd, cmd, s.text())
		}
	}
}
