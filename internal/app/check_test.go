package app

import (
	"strings"
	"testing"
)

// must stops the test if err is not nil.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkContains fails the test unless got contains want. what names the text.
func checkContains(t *testing.T, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}

// checkError fails the test unless err's message contains want. If want is empty, err must be nil.
func checkError(t *testing.T, err error, want string) {
	t.Helper()
	switch {
	case want == "" && err != nil:
		t.Errorf("got error %q, want none", err)
	case want != "" && err == nil:
		t.Errorf("got no error, want one that contains %q", want)
	case err != nil:
		checkContains(t, "error", err.Error(), want)
	}
}
