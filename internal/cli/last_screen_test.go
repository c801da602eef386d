package cli

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// These helpers check what an operator can still see of a plan when kstate asks for confirmation.

// moreWarnings matches a line such as "3 more warnings above", after stripSpace.
var moreWarnings = regexp.MustCompile(`(\d+)morewarnings?(above|:)`)

// checkLastScreen checks the part of text that stays visible on a terminal. It must show all the facts
// and the first warnings, which are the worst, and count the other warnings. A failure ends the test.
func checkLastScreen(t *testing.T, text string, warnings []string, facts ...string) {
	t.Helper()
	rows := terminalRows(text)
	screen := stripSpace(rows[max(0, len(rows)-screenRows):]...)
	if len(rows) >= 100 {
		t.Errorf("got %d rows of output, want fewer than 100", len(rows))
	}
	for _, fact := range facts {
		if !strings.Contains(screen, stripSpace(fact)) {
			t.Errorf("the screen lacks %q", fact)
		}
	}

	shown := len(warnings)
	if match := moreWarnings.FindStringSubmatch(screen); match != nil {
		hidden, _ := strconv.Atoi(match[1])
		shown -= hidden
	}
	if shown == 0 && len(warnings) > 0 {
		t.Error("the screen lacks the worst warning")
	}

	// A long warning may be shortened, so look only for its beginning.
	rest := screen
	for _, warning := range warnings[:shown] {
		start := stripSpace("WARNING: " + warning)
		var found bool
		_, rest, found = strings.Cut(rest, start[:min(len(start), 60)])
		if !found {
			t.Errorf("the screen lacks this warning, or has it out of order: %s", warning)
		}
	}

	if t.Failed() {
		t.Fatalf("\n%s", text)
	}
}

// terminalRows splits text into the rows that it fills on a terminal of screenColumns columns.
func terminalRows(text string) (rows []string) {
	for line := range strings.SplitSeq(text, "\n") {
		rest := []rune(line)
		for len(rest) > screenColumns {
			rows = append(rows, string(rest[:screenColumns]))
			rest = rest[screenColumns:]
		}
		rows = append(rows, string(rest))
	}
	return rows
}

// stripSpace joins rows and removes all white space, so that a phrase is found wherever it was wrapped.
func stripSpace(rows ...string) string {
	return strings.Join(strings.Fields(strings.Join(rows, " ")), "")
}
