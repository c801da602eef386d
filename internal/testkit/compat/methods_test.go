package compat

import (
	"testing"

	"kstate/engine"
)

// Saved breakpoints name methods, so the list of methods may only grow.
func TestPromisedMethods(t *testing.T) {
	list := List{Path: "testdata/methods.txt", Update: *update}
	if err := list.Check(engine.Methods()); err != nil {
		t.Error(err)
	}
}
