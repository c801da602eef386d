package integration_test

import (
	"log"
	"os"
	"testing"

	"kstate/internal/testkit/testmain"
)

// Parallel tests cannot use t.Setenv, so they share this state directory.
func TestMain(m *testing.M) {
	home, err := os.MkdirTemp("", "kstate-state")
	if err != nil {
		log.Fatal(err)
	}
	os.Setenv("XDG_STATE_HOME", home)
	code := testmain.Run(m, 6)
	os.RemoveAll(home)
	os.Exit(code)
}
