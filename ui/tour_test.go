package ui

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Several pages of the manual lead the reader through a lab with tables like this one:
//
//	| keys | what you see |
//	|---|---|
//	| `K`, type `3`, `y` | "broker 3 is down", followed by the effects: "1 offline" |
//
// The test presses the keys of each row, and waits for the screen to show everything in double quotes.

var (
	tourTablePattern = regexp.MustCompile(`\| keys \| what you see \|\n.*\n((?:\|.*\n)+)`) // captures the rows
	tourKeyPattern   = regexp.MustCompile("(type )?`([^`]+)`")
	tourQuotePattern = regexp.MustCompile(`"([^"]+)"`)

	tourArrowNames = strings.NewReplacer("→", "right", "←", "left", "↓", "down")
)

func TestToursWorkAsDocumented(t *testing.T) {
	t.Parallel()
	tests := []struct {
		page, scenario string
		wantTables     int
	}{
		{page: "tour.md", scenario: "tour", wantTables: 4},
		{page: "deletion.md", scenario: "delete-topic", wantTables: 1},
		{page: "leaders.md", scenario: "preferred-election", wantTables: 1},
	}
	for _, tt := range tests {
		t.Run(tt.page, func(t *testing.T) {
			t.Parallel()
			page := mustReadTourFile(t, "../docs/"+tt.page)
			if command := "kstate lab " + tt.scenario + "\n"; !strings.Contains(page, command) {
				t.Fatalf("the page lacks the command %q", command)
			}
			tables := tourTablePattern.FindAllStringSubmatch(page, -1)
			if len(tables) != tt.wantTables {
				t.Fatalf("got %d tables of keys, want %d", len(tables), tt.wantTables)
			}

			o, _ := startShippedScenario(t, tt.scenario)
			for _, table := range tables {
				for row := range strings.Lines(table[1]) {
					cells := strings.Split(row, "|")
					pressTourKeys(o, cells[1])
					waitForTourQuotes(o, cells[2])
				}
			}
		})
	}
}

func mustReadTourFile(t *testing.T, path string) string {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// pressTourKeys presses the keys in a cell of the column "keys".
func pressTourKeys(o *operator, cell string) {
	o.t.Helper()
	for _, match := range tourKeyPattern.FindAllStringSubmatch(cell, -1) {
		isText := match[1] != ""
		key := match[2]
		switch {
		case isText:
			o.typeText(key)
		case key == "space" && !o.pace.Held:
			// A reader is slower than the brokers, and would pause a controller that is idle again.
			o.waitUntilIdle()
			o.pressSpace()
		default:
			o.pressKeys(tourArrowNames.Replace(key))
		}
	}
}

// waitForTourQuotes waits until the screen has shown each quote in a cell of the column "what you see".
// They need not appear together: on a slow machine, a notice may expire before the next one is there.
func waitForTourQuotes(o *operator, cell string) {
	o.t.Helper()
	var unseen []string
	for _, match := range tourQuotePattern.FindAllStringSubmatch(cell, -1) {
		unseen = append(unseen, match[1])
	}
	if len(unseen) == 0 {
		o.t.Fatalf("want a quote from the screen in the cell %q", cell)
	}

	o.waitFor(cell, func() bool {
		text := o.text()
		unseen = slices.DeleteFunc(unseen, func(quote string) bool { return strings.Contains(text, quote) })
		return len(unseen) == 0
	})
}
