package cli

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

func TestNoFixBeginsWithACommandThatIsRefused(t *testing.T) {
	t.Parallel()
	reports, _ := filepath.Glob(filepath.Join(filepath.Dir(treeFile(t, "01")), "*.json"))
	incidents, _ := filepath.Glob("../../internal/diagnose/audit/testdata/*/*.json")
	tried := 0
	for _, file := range slices.Concat(reports, incidents) {
		var answer struct{ Problems []model.Finding }
		if err := json.Unmarshal([]byte(kstate(t, "audit", "--json", "--tree", file).out), &answer); err != nil {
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
			if o := kstate(t, append(strings.Fields(command)[1:], "--dry-run", "--tree", file)...); o.code != exitOK {
				t.Errorf("%s: %s: exit code %d\n%s%s", filepath.Base(file), command, o.code, o.err, o.out)
			}
		}
	}
	if tried < 50 {
		t.Errorf("only %d fixes begin with a command", tried)
	}
}
