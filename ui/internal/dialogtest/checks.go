package dialogtest

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/model/command"
)

// CheckContains reports each of wants that text lacks. The label names the text in the failure message.
func CheckContains(t *testing.T, label, text string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if !strings.Contains(text, want) {
			t.Errorf("%s: want %q in:\n%s", label, want, text)
		}
	}
}

// CheckOmits reports each of unwanted that text contains.
func CheckOmits(t *testing.T, label, text string, unwanted ...string) {
	t.Helper()
	for _, phrase := range unwanted {
		if strings.Contains(text, phrase) {
			t.Errorf("%s: want no %q in:\n%s", label, phrase, text)
		}
	}
}

// CheckLastSent checks the newest command that s has sent.
func CheckLastSent(t *testing.T, s *Screen, want command.Command) {
	t.Helper()
	if got := s.LastCommand(); !reflect.DeepEqual(got, want) {
		t.Errorf("got the last command %#v, want %#v; the screen shows:\n%s", got, want, s.Text())
	}
}

// CheckSentExactly checks that got consists of the wanted commands, in order.
func CheckSentExactly(t *testing.T, got []command.Command, want ...command.Command) {
	t.Helper()
	isEqual := func(a, b command.Command) bool { return reflect.DeepEqual(a, b) }
	if !slices.EqualFunc(got, want, isEqual) {
		t.Errorf("got the commands %#v, want %#v", got, want)
	}
}

// CheckNothingSent checks that got has no commands.
func CheckNothingSent(t *testing.T, got []command.Command) {
	t.Helper()
	if len(got) > 0 {
		t.Errorf("got the commands %#v, want none", got)
	}
}

// MustHaveSent returns the newest command that s has sent. It stops the test unless that is a C.
func MustHaveSent[C command.Command](t *testing.T, s *Screen) C {
	t.Helper()
	cmd, ok := s.LastCommand().(C)
	if !ok {
		t.Fatalf("got the last command %#v, want a %T; the screen shows:\n%s", s.LastCommand(), cmd, s.Text())
	}
	return cmd
}

// CheckLastSentIsNot checks that the newest command that s has sent, if any, is not a C.
func CheckLastSentIsNot[C command.Command](t *testing.T, s *Screen) {
	t.Helper()
	if cmd, ok := s.LastCommand().(C); ok {
		t.Errorf("got the last command %#v, want no %T", cmd, cmd)
	}
}

// CheckNoneSent checks that no command that s has sent is a C.
func CheckNoneSent[C command.Command](t *testing.T, s *Screen) {
	t.Helper()
	for _, cmd := range s.Commands {
		if _, ok := cmd.(C); ok {
			t.Errorf("got the command %#v, want no %T; the screen shows:\n%s", cmd, cmd, s.Text())
		}
	}
}

// CheckDialogsOpen checks how many dialogs are open.
func CheckDialogsOpen(t *testing.T, s *Screen, want int) {
	t.Helper()
	if got := len(s.open); got != want {
		t.Errorf("got %d open dialogs, want %d; the screen shows:\n%s", got, want, s.Text())
	}
}

// CheckPhraseCount checks how often text contains phrase.
func CheckPhraseCount(t *testing.T, text, phrase string, want int) {
	t.Helper()
	if got := strings.Count(text, phrase); got != want {
		t.Errorf("got %q %d times, want %d in:\n%s", phrase, got, want, text)
	}
}
