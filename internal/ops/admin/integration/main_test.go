package integration_test

import (
	"log"
	"os"
	"testing"

	"kstate/internal/testkit/testmain"
)

const parallelTests = 6

func TestMain(m *testing.M) {
	// Parallel tests cannot use t.Setenv, so they share this state directory.
	stateDir, err := os.MkdirTemp("", "kstate-state")
	if err != nil {
		log.Fatal(err)
	}
	os.Setenv("XDG_STATE_HOME", stateDir)

	code := testmain.Run(m, parallelTests)

	os.RemoveAll(stateDir)
	os.Exit(code)
}
