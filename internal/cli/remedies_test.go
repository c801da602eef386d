package cli

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
)

func TestSuggestedRemediesPassDryRun(t *testing.T) {
	t.Parallel()
	reports, _ := filepath.Glob(filepath.Join(filepath.Dir(clitest.TreeFile(t, "01")), "*.json"))
	incidents, _ := filepath.Glob("../../internal/diagnose/audit/testdata/*/*.json")
	tried := 0
	for _, file := range slices.Concat(reports, incidents) {
		var answer struct{ Problems []model.Finding }
		if err := json.Unmarshal([]byte(clitest.Kstate(t, "audit", "--json", "--tree", file).Out), &answer); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		commands := map[string]bool{}
		for _, f := range answer.Problems {
			for _, fix := range f.Fix {
				for r := &fix; r != nil; r = r.Else {
					commands[r.Command] = true
				}
			}
		}
		delete(commands, "")
		for command := range commands {
			tried++
			if o := clitest.Kstate(t, append(strings.Fields(command)[1:], "--dry-run", "--tree", file)...); o.Code != exitOK {
				t.Errorf("%s: %s: exit code %d\n%s%s", filepath.Base(file), command, o.Code, o.Err, o.Out)
			}
		}
	}
	if tried < 50 {
		t.Errorf("only %d fixes begin with a command", tried)
	}
}
