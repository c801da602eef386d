package clitest

import (
	"os"
	"path/filepath"
	"testing"
)

// EachWayToGive runs a test with a setting in --properties, and again with it in --override.
func EachWayToGive(t *testing.T, setting string, test func(t *testing.T, flags ...string)) {
	file := filepath.Join(t.TempDir(), "server.properties")
	if err := os.WriteFile(file, []byte("broker.id=1000\n"+setting+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for flag, value := range map[string]string{"properties": file, "override": setting} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			test(t, "--"+flag, value)
		})
	}
}

const RefusesProducers = "t-0 is rejecting acks=all writes"
