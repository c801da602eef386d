package limit

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestCheckFailsJustAboveMax(t *testing.T) {
	for _, limit := range All {
		if err := limit.Check(limit.Max); err != nil {
			t.Errorf("%s: Check(Max) = %v, want nil", limit.Of, err)
		}

		wrapped := fmt.Errorf("a file: %w", limit.Check(limit.Max+1))
		if !Exceeded(wrapped) {
			t.Errorf("%s: Exceeded(%q) = false for Max+1, want true", limit.Of, wrapped)
		}
	}
}

func TestManualListsEveryLimit(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/dev/formats.md")
	if err != nil {
		t.Fatal(err)
	}

	table := "|---|---|\n"
	for _, limit := range All {
		table += fmt.Sprintf("| %s | %s |\n", limit.Of, limit)
	}

	if !strings.Contains(string(manual), table+"\n") {
		t.Errorf("docs/dev/formats.md must have this table:\n%s", table)
	}
}
