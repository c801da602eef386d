package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
)

func TestRunInJSON(t *testing.T) {
	if testing.Short() {
		t.Skip("-short: no labs")
	}
	out, stderr, code := clitest.RunIn(t, "run --json --solution delete-topic")
	if code != exitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	kinds := map[string]int{}
	for line := range strings.SplitSeq(strings.TrimSpace(out), "\n") {
		var x scenarioEventJSON
		if err := json.Unmarshal([]byte(line), &x); err != nil {
			t.Fatalf("%s: %v", line, err)
		}
		kinds[x.Kind]++
		if x.Kind == "expect" && (x.Holds == nil || !*x.Holds) || x.Kind == "step" && x.Grain == "" {
			t.Errorf("%s", line)
		}
	}
	if kinds["end"] != 1 || kinds["step"] < 50 || kinds["do"] < 5 || kinds["expect"] < 8 {
		t.Errorf("%v", kinds)
	}
}
