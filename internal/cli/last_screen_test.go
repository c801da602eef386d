package cli

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// These helpers check what an operator can still see of a plan when kstate asks for confirmation: the last
// 24 rows of an 80-column terminal. They compare text without its white space, so that a phrase is found
// wherever it was wrapped.

// wantVisible describes the last screen of a plan.
type wantVisible struct {
	phrases  []string // all must be visible
	warnings []string // worst first; the screen must show the first ones and count the others
}

// checkLastScreen checks the part of output that stays visible on a terminal. A failure ends the test.
func checkLastScreen(t *testing.T, output string, want wantVisible) {
	t.Helper()
	const tooManyRows = 100 // including those that have scrolled away
	rows := terminalRows(output)
	if len(rows) >= tooManyRows {
		t.Errorf("got %d rows of output, want fewer than %d", len(rows), tooManyRows)
	}

	lastRows := rows[max(0, len(rows)-screenRows):]
	screen := stripSpace(strings.Join(lastRows, ""))
	for _, phrase := range want.phrases {
		if !strings.Contains(screen, stripSpace(phrase)) {
			t.Errorf("the screen lacks %q", phrase)
		}
	}

	shownWarnings := want.warnings[:len(want.warnings)-countHiddenWarnings(screen)]
	if len(want.warnings) > 0 && len(shownWarnings) == 0 {
		t.Error("the screen lacks the worst warning")
	}
	checkWarningsInOrder(t, screen, shownWarnings)

	if t.Failed() {
		t.Fatalf("\n%s", output)
	}
}

// moreWarnings matches "3 more warnings above" and "1 more warning:", without their spaces.
var moreWarnings = regexp.MustCompile(stripSpace(`(\d+) more warnings? (above|:)`))

// countHiddenWarnings returns the number of warnings that the screen says it doesn't show.
func countHiddenWarnings(screen string) int {
	match := moreWarnings.FindStringSubmatch(screen)
	if match == nil {
		return 0
	}
	count, _ := strconv.Atoi(match[1])
	return count
}

func checkWarningsInOrder(t *testing.T, screen string, warnings []string) {
	t.Helper()
	const comparedBytes = 60 // kstate may shorten a long warning, so only its beginning counts
	unread := screen
	for _, warning := range warnings {
		text := stripSpace("WARNING: " + warning)
		beginning := text[:min(len(text), comparedBytes)]

		_, after, found := strings.Cut(unread, beginning)
		if !found {
			t.Errorf("the screen lacks this warning, or has it out of order: %s", warning)
			return
		}
		unread = after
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

func stripSpace(text string) string { return strings.Join(strings.Fields(text), "") }
