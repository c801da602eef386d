package hold_test

import (
	"reflect"
	"strings"
	"testing"

	"kstate/model"
)

func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// wantPhrase checks that a text has a phrase. If the phrase is empty, the text must be empty too.
func wantPhrase(t *testing.T, what, text, phrase string) {
	t.Helper()
	if !strings.Contains(text, phrase) || (phrase == "" && text != "") {
		t.Errorf("%s: got %q, want %q", what, text, phrase)
	}
}

// request fails the test if no request is held.
func (r *rig) request() *model.HeldRequest {
	r.t.Helper()
	r.notice()
	if r.Request() == nil {
		r.t.Fatalf("no request is held at %v", r.engine.At())
	}
	return r.Request()
}

func (r *rig) wantNoRequest() {
	r.t.Helper()
	r.notice()
	wantEqual(r.t, "the held request", r.Request(), nil)
}
