package ui

import (
	"slices"
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the help (key ?) and the command palette (key :).
//
// In a script for operator.play, "|" separates the steps, "~" starts a regular expression to wait for on
// the screen, "'" starts text to type, ">" goes to a page, and other steps are keys.

func TestHelpNamesOnlyExistingKeys(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys(">Step")
	var boundKeys []string
	for _, b := range s.keys {
		boundKeys = append(boundKeys, strings.Fields(b.Help().Key)...)
	}

	entries := slices.Concat(lookHelp.keys, anywhereHelp.keys, stepHelp.keys, changeHelp.keys)
	if got, want := len(entries), 22; got != want {
		t.Errorf("the help has %d entries, want %d", got, want)
	}
	for _, entry := range entries {
		// An entry has a list of keys, or a range such as "1-6".
		for name := range strings.FieldsSeq(strings.ReplaceAll(entry.keys, "-", " ")) {
			if !slices.Contains(boundKeys, name) {
				t.Errorf("the help names the key %s, which is not bound", name)
			}
		}
	}
}

func TestHelpFitsScreenAndHasFiltersPage(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys(">Step", "?")
	checkContains(t, "the help", s.text(), "The command palette (:) lists all other commands")
	checkOmits(t, "the help", s.text(), "more lines")

	s.pressKeys("esc", ">Topics", "?", "right")
	checkContains(t, "the second page", s.text(), "[Filters]", "field:value")
}

func TestPaletteListsBestMatchFirst(t *testing.T) {
	tests := []struct{ typed, wantFirst string }{
		{"", "elect"},
		{"preferred", "preferred leader election"},
		{"leader election", "preferred leader election"},
		{"unclean le", "unclean leader election"},
		{"strateg", "preferred leader election"},
		{"kill -9", "kill"},
		{"automatic balancer", "leadership"},
		{"balance", "balance leaders"},
		{"orders", "topic orders"},
	}
	for _, tt := range tests {
		s := newScreen(brokerDownFrame(), 80, 24).pressKeys(":", "'"+tt.typed)

		items := s.dialogs.top().(*palette).items
		if len(items) == 0 {
			t.Errorf("%q: got no matches, want %q", tt.typed, tt.wantFirst)
		} else if got := items[0].text; got != tt.wantFirst {
			t.Errorf("%q: got %q first, want %q", tt.typed, got, tt.wantFirst)
		}
	}
}

func TestPaletteOpensElectionOnNamedStrategy(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys(":", "'unclean le", "enter")

	checkLastSent(t, s, model.PreviewElection{Strategy: model.OfflineUncleanStrategy})
}

func TestPaletteRefusesCommandOfAnotherMode(t *testing.T) {
	s := newScreen(observedDeletionFrame(), 80, 24).pressKeys(":", "'delete")
	checkContains(t, "the palette", s.text(), "unavailable: observe")

	s.pressKeys("enter")

	checkNothingSent(t, s.commands)
	checkDialogsOpen(t, s, 0)
}

func TestWriteZnodeFormStartsWithSelectedZnode(t *testing.T) {
	t.Parallel()
	o, _ := startScenario(t, "write", "brokers 1\ntopic orders 1x1\nstart:\n wait idle\n")
	o.play(">Topics|~orders")

	o.play(":|'write|enter")

	o.play(`~path +/brokers/topics/orders .*data +\{.*"partitions"`)
}
