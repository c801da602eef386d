package ui

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	tourTable = regexp.MustCompile(`\| keys \| what you see \|\n.*\n((?:\|.*\n)+)`)
	tourKey   = regexp.MustCompile("(type )?`([^`]+)`")
	tourQuote = regexp.MustCompile(`"([^"]+)"`)
)

// The keys come from the tables of docs/tour.md, and the screen must then show all that their row quotes.
func TestTheTour(t *testing.T) {
	t.Parallel()
	read := func(name string) string {
		text, err := os.ReadFile("../docs/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	o, _ := startScenario(t, "tour", read("tour.kstate"))
	tables := tourTable.FindAllStringSubmatch(read("tour.md"), -1)
	if len(tables) != 4 {
		t.Fatalf("%d tables of keys, want one for each use, and one for Inspect", len(tables))
	}
	for _, table := range tables {
		for row := range strings.Lines(table[1]) {
			cells := strings.Split(row, "|")
			o.followTour(cells[1], cells[2])
		}
	}
}

func (o *operator) followTour(press, see string) {
	o.t.Helper()
	arrows := strings.NewReplacer("→", "right", "←", "left", "↓", "down")
	for _, key := range tourKey.FindAllStringSubmatch(press, -1) {
		switch {
		case key[1] != "":
			o.pressKeys("'" + key[2])
		case key[2] == "space" && !o.pace.Held: // a reader is slower than the brokers
			o.play("idle|space")
		default:
			o.pressKeys(arrows.Replace(key[2]))
		}
	}
	quotes := tourQuote.FindAllStringSubmatch(see, -1)
	if quotes == nil {
		o.t.Fatalf("the tour quotes nothing after%s", press)
	}
	// They need not be there at once: on a slow machine, a message expires before the brokers have been asked again.
	o.waitFor(see, func() bool {
		text := o.text()
		quotes = slices.DeleteFunc(quotes, func(quote []string) bool { return strings.Contains(text, quote[1]) })
		return len(quotes) == 0
	})
}
