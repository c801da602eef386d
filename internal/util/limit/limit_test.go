package limit

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestTheManualStatesEachLimit(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/dev/formats.md")
	if err != nil {
		t.Fatal(err)
	}
	table := "|---|---|\n"
	for _, l := range All {
		table += fmt.Sprintf("| %s | %s |\n", l.Of, l)
		if l.Check(l.Max) != nil || !Exceeded(fmt.Errorf("a file: %w", l.Check(l.Max+1))) {
			t.Errorf("%s does not end at %d", l.Of, l.Max)
		}
	}
	if !strings.Contains(string(manual), table+"\n") {
		t.Errorf("docs/dev/formats.md must have this table:\n%s", table)
	}
}
