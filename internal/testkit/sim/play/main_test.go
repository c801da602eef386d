package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPlaysTheGivenNumberOfSeeds(t *testing.T) {
	var out strings.Builder

	err := run(t.Context(), []string{"--seeds", "2"}, &out)

	if err != nil || !strings.HasPrefix(out.String(), "2 seeds") {
		t.Errorf("got %q, %v; want the statistics of 2 seeds", out.String(), err)
	}
}

// The seed fails because 50 steps are too few for the cluster to settle.
func TestFailedSeedLeavesTraceAndJournal(t *testing.T) {
	dir := t.TempDir()
	var out strings.Builder

	err := run(t.Context(), []string{"--seed", "1", "--max-steps", "50", "--traces", dir}, &out)

	if err == nil || !strings.Contains(out.String(), "sim/play --seed 1 --max-steps 50") {
		t.Errorf("got %q, %v; want an error, and the command that plays the seed again", out.String(), err)
	}
	for _, name := range []string{"kstate-sim-1.txt", "kstate-sim-1.journal"} {
		if data, err := os.ReadFile(filepath.Join(dir, name)); len(data) == 0 {
			t.Errorf("%s is empty or missing: %v", name, err)
		}
	}
}

func TestRejectsWrongFlags(t *testing.T) {
	tests := map[string]string{
		"--seed 1 --seeds 2": "--seed plays one seed",
		"--seeds 0":          "at least 1",
		"--plant nothing":    "fence-skipped",
		"--dashboard":        "needs --seed",
		"--at 5":             "need --dashboard",
		"4711":               "unexpected argument",
	}
	for args, want := range tests {
		err := run(t.Context(), strings.Fields(args), t.Output())
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got error %v, want one that contains %q", args, err, want)
		}
	}
}
