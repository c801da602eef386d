package cli

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestRunInJSON(t *testing.T) {
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	got := runKstate(t, "run --json --solution delete-topic").wantExit(exitOK)

	counts := map[string]int{}
	for line := range strings.Lines(got.stdout) {
		var event scenarioEventJSON
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		counts[event.Kind]++
		if event.Kind == "expect" && (event.Holds == nil || !*event.Holds) {
			t.Errorf("got an expectation that doesn't hold: %s", line)
		}
		if event.Kind == "step" && event.Grain == "" {
			t.Errorf("got a step without a grain: %s", line)
		}
	}

	if counts["end"] != 1 {
		t.Errorf("got %d end events, want 1", counts["end"])
	}
	for kind, atLeast := range map[string]int{"step": 50, "do": 5, "expect": 8} {
		if counts[kind] < atLeast {
			t.Errorf("got %d %s events, want at least %d", counts[kind], kind, atLeast)
		}
	}
}
