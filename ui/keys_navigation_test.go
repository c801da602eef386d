package ui

import (
	"slices"
	"strings"
	"testing"
)

// These tests cover the keys that change only what the screen shows. Most use deletionFrame: a lab with the
// topics clicks, orders and unclean, which is paused partway through deleting orders.

// A navigationCase is some keys that are pressed on Home, and a text that the screen must then show.
type navigationCase struct {
	name string
	keys keystrokes
	want string
}

// runNavigationCases runs each case on a new screen that shows deletionFrame.
func runNavigationCases(t *testing.T, tests []navigationCase) {
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(deletionFrame(), 80, 24).perform(tt.keys...)
			checkContains(t, "the screen", s.text(), tt.want)
		})
	}
}

// homePaneTitle is the title of the first pane of Home.
const homePaneTitle = "Needs attention"

// The digits 1 to 6 open the tabs Home, Topics, Brokers, Step, Log and Inspect.
func TestKeysChangeScreen(t *testing.T) {
	// These views are recognized by their contents, and the others by their titles.
	const (
		stateInStepGraph = "DeletionSuccessful"
		progressInQueue  = "? of 2" // the deleted replicas of a topic that is only queued
		batchInRequests  = "request batch for ReplicaStateMachine"
		eventInLog       = "1 replica on broker 1 went offline"
	)
	runNavigationCases(t, []navigationCase{
		{"topics", keystrokes{"2"}, "─ Topics ─"},
		{"brokers", keystrokes{"3"}, "─ Brokers ─"},
		{"step, from topics", keystrokes{"2", "4"}, stateInStepGraph},
		{"log", keystrokes{"5"}, eventInLog},
		{"inspect", keystrokes{"6"}, "─ State ─"},

		{"partitions", keystrokes{toPage("Partitions")}, "─ Partitions ─"},
		{"deletion queue", keystrokes{toPage("Queue")}, progressInQueue},
		{"requests", keystrokes{toPage("Requests")}, batchInRequests},
		{"log entries", keystrokes{keyLogEntries}, "─ Entries ─"},
		{"controller", keystrokes{keyControllerDetails}, "─ Controller ─"},

		{"next tab", keystrokes{"tab"}, "─ Topics ─"},
		{"previous tab", keystrokes{toPage("Brokers"), "shift+tab"}, "─ Topics ─"},
		{"tabs wrap around", keystrokes{"shift+tab", "tab"}, homePaneTitle},
	})
}

func TestKeysOpenDialogsAndFilter(t *testing.T) {
	const unboundKey = "Y"
	runNavigationCases(t, []navigationCase{
		{"help", keystrokes{keyHelp}, "filter the list"},
		{"unknown key", keystrokes{unboundKey}, "does nothing here"},
		{"earlier messages", keystrokes{unboundKey, keyMessages}, "Y does nothing here"},
		{"filter", keystrokes{toPage("Topics"), keyFilter}, "enter applies, esc clears"},
		{"create needs a name", keystrokes{keyCreateTopic, "enter"}, "topic name is empty"},
	})
}

func TestEscUndoesLastNavigation(t *testing.T) {
	const filteredOutTopic = "clicks"
	runNavigationCases(t, []navigationCase{
		{"back from help", keystrokes{keyHelp, "esc"}, homePaneTitle},
		{"back from a topic's partitions", keystrokes{toPage("Topics"), "enter", "esc"}, "─ Topics ─"},
		{"clear a filter", keystrokes{toPage("Topics"), keyFilter, typing("ord"), "enter", "esc"}, filteredOutTopic},
	})
}

// Moving right leads from a topic to its partitions, and from a partition through its replicas. As in vi,
// l means right.
func TestSidewaysKeysSelectPartitionsAndReplicas(t *testing.T) {
	runNavigationCases(t, []navigationCase{
		{"right from a topic", keystrokes{toPage("Topics"), "end", "right"}, "─ Partitions ─"},
		{"right in partitions", keystrokes{toPage("Partitions"), "right"}, "replica 1"},
		{"l in partitions", keystrokes{toPage("Partitions"), "right", "l"}, "replica 2"},
		{"left in partitions", keystrokes{toPage("Partitions"), "right", "right", "left"}, "replica 1"},
	})
}

// The list of log entries opens at its end. The keys g, k, ctrl+b and h are those of vi.
func TestKeysScrollLogEntries(t *testing.T) {
	const (
		firstEntry       = "     1 »"
		scrolledSideways = "┌ picDeletion" // the event TopicDeletion, with its start out of view
	)
	runNavigationCases(t, []navigationCase{
		{"home", keystrokes{keyLogEntries, "home"}, firstEntry},
		{"g", keystrokes{keyLogEntries, "g"}, firstEntry},
		{"up", keystrokes{keyLogEntries, "up"}, "scrolled back"},
		{"k", keystrokes{keyLogEntries, "k"}, "scrolled back"},
		{"pgup", keystrokes{keyLogEntries, "pgup"}, "scrolled back"},
		{"ctrl+b", keystrokes{keyLogEntries, "ctrl+b"}, "scrolled back"},
		{"h undoes one of two moves right", keystrokes{keyLogEntries, "right", "right", "h"}, scrolledSideways},
	})
}

func TestKeysMoveListCursor(t *testing.T) {
	const first, second, last = "clicks", "orders", "unclean" // the topics of labFrame
	tests := []struct {
		keys string
		want string
	}{
		{"down", second},
		{"j j", last},
		{"end", last},
		{"G", last},
		{"end up", second},
		{"end k k k", first},
		{"end home", first},
		{"pgdown", last},
		{"ctrl+f pgup", first},
		{"end g", first},
		{"end ctrl+b", first},
	}
	for _, tt := range tests {
		t.Run(tt.keys, func(t *testing.T) {
			s := newScreen(labFrame(), 80, 24).openPage("Topics")

			s.pressKeys(strings.Fields(tt.keys)...)

			if got := s.topics.cursor; got != tt.want {
				t.Errorf("got the cursor on %q, want %q", got, tt.want)
			}
		})
	}
}

// A list must not scroll past its longest line. Otherwise it would go blank, and the left arrow would
// seem to do nothing.
func TestSidewaysScrollingStopsAtLongestLine(t *testing.T) {
	const (
		firstListRow, endOfList = 3, 20
		statusRow               = 22  // it reports that the end is reached, so comparisons leave it out
		minListBytes            = 200 // a list with less text counts as blank
		moreThanEnoughMoves     = 100
	)
	rowsOf := func(s *screen) []string { return strings.Split(s.text(), "\n")[:statusRow] }

	lists := map[string]keystrokes{
		"log entries": {keyLogEntries},
		"partitions":  {toPage("Topics"), "enter"},
	}
	for name, openList := range lists {
		t.Run(name, func(t *testing.T) {
			s := newScreen(deletionFrame(), 80, 24).perform(openList...)
			atStart := rowsOf(s)

			for range moreThanEnoughMoves {
				s.pressKeys("right")
			}
			atEnd := rowsOf(s)
			listText := strings.TrimSpace(strings.Join(atEnd[firstListRow:endOfList], ""))
			if len(listText) < minListBytes {
				t.Errorf("got %d bytes of text at the right end, want at least %d:\n%s", len(listText), minListBytes, s.text())
			}
			if slices.Equal(atEnd, atStart) {
				return // the list fits, so there is nothing to scroll back
			}

			s.pressKeys("left")
			if slices.Equal(rowsOf(s), atEnd) {
				t.Errorf("the left arrow changed nothing, want it to scroll back:\n%s", s.text())
			}
		})
	}
}
