package config

import (
	"reflect"
	"strings"
	"testing"

	"kstate/internal/util/userfile"
)

func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %#v, want %#v", what, got, want)
	}
}

func checkErrorContains(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got error %v, want one containing %q", err, want)
	}
}

func checkErrorStartsWith(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("got error %v, want one starting with %q", err, want)
	}
}

func mustParseProperties(t *testing.T, text string) Properties {
	t.Helper()
	file, err := ParseProperties(userfile.Stream("", strings.NewReader(text)))
	if err != nil {
		t.Fatalf("ParseProperties(%q): %v", text, err)
	}
	return file
}
