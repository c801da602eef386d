package compat

import (
	"flag"
	"testing"

	"kstate/engine"
)

var update = flag.Bool("update", false, "rewrite the lists of promises")

// Saved breakpoints name methods, so never let -update remove one from the list.
func TestPromisedMethods(t *testing.T) {
	list := List{Path: "testdata/methods.txt", Update: *update}
	if err := list.Check(engine.Methods()); err != nil {
		t.Error(err)
	}
}
