package ui

import (
	"strings"
	"testing"
)

// These tests cover the keys that change only what the screen shows. The keys 1 to 6 open the tabs Home,
// Topics, Brokers, Step, Log and Inspect, and v lists the log's entries.

func TestKeysChangeScreen(t *testing.T) {
	const firstLogEntry = "     1 »"
	tests := []struct {
		name string
		keys keystrokes
		want string // on the screen
	}{
		// Views.
		{"step", keystrokes{"2", "4"}, "DeletionSuccessful"},
		{"topics", keystrokes{"2"}, "─ Topics ─"},
		{"partitions", keystrokes{toPage("Partitions")}, "─ Partitions ─"},
		{"brokers", keystrokes{"3"}, "─ Brokers ─"},
		{"deletion queue", keystrokes{toPage("Queue")}, "? of 2"},
		{"requests", keystrokes{toPage("Requests")}, "request batch for ReplicaStateMachine"},
		{"log", keystrokes{"5"}, "1 replica on broker 1 went offline"},
		{"log entries", keystrokes{"v"}, "─ Entries ─"},
		{"controller", keystrokes{"8"}, "─ Controller ─"},
		{"inspect", keystrokes{"6"}, "─ State ─"},
		{"next tab", keystrokes{"tab"}, "─ Topics ─"},
		{"previous tab", keystrokes{"3", "shift+tab"}, "─ Topics ─"},
		{"tabs wrap around", keystrokes{"shift+tab", "tab"}, "Needs attention"},

		// Dialogs and filters.
		{"help", keystrokes{"?"}, "filter the list"},
		{"unknown key", keystrokes{"Y"}, "does nothing here"},
		{"earlier messages", keystrokes{"Y", "N"}, "Y does nothing here"},
		{"filter", keystrokes{"2", "/"}, "enter applies, esc clears"},
		{"create needs a name", keystrokes{"C", "enter"}, "topic name is empty"},

		// Going back.
		{"back from help", keystrokes{"?", "esc"}, "Needs attention"},
		{"back from a topic's partitions", keystrokes{"2", "enter", "esc"}, "─ Topics ─"},
		{"clear a filter", keystrokes{"2", "/", typing("ord"), "enter", "esc"}, "clicks"},

		// Moving sideways.
		{"right from a topic", keystrokes{"2", "end", "right"}, "─ Partitions ─"},
		{"right in partitions", keystrokes{toPage("Partitions"), "right"}, "replica 1"},
		{"l in partitions", keystrokes{toPage("Partitions"), "right", "l"}, "replica 2"},
		{"left in partitions", keystrokes{toPage("Partitions"), "right", "right", "left"}, "replica 1"},

		// Scrolling the log.
		{"h in the log", keystrokes{"v", "right", "right", "h"}, "┌ picDeletion"}, // "TopicDeletion", still scrolled sideways
		{"home in the log", keystrokes{"v", "home"}, firstLogEntry},
		{"g in the log", keystrokes{"v", "g"}, firstLogEntry},
		{"up in the log", keystrokes{"v", "up"}, "scrolled back"},
		{"k in the log", keystrokes{"v", "k"}, "scrolled back"},
		{"pgup in the log", keystrokes{"v", "pgup"}, "scrolled back"},
		{"ctrl+b in the log", keystrokes{"v", "ctrl+b"}, "scrolled back"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(deletionFrame(), 80, 24).perform(tt.keys...)
			checkContains(t, "the screen", s.text(), tt.want)
		})
	}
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
			s := newScreen(labFrame(), 80, 24).pressKeys("2")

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
	// The status row is left out, because it reports that the end is reached.
	aboveStatusRow := func(s *screen) string { return strings.Join(strings.Split(s.text(), "\n")[:22], "\n") }

	tests := []struct{ name, keys string }{
		{"log entries", "v"},
		{"partitions", "2 enter"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(deletionFrame(), 80, 24).pressKeys(strings.Fields(tt.keys)...)
			atStart := aboveStatusRow(s)

			for range 100 {
				s.pressKeys("right")
			}
			atEnd := aboveStatusRow(s)
			listRows := strings.Split(atEnd, "\n")[3:20]
			if got := len(strings.TrimSpace(strings.Join(listRows, ""))); got < 200 {
				t.Errorf("got %d bytes of text at the right end, want at least 200:\n%s", got, atEnd)
			}

			s.pressKeys("left")
			hasScrolled := atEnd != atStart
			if hasScrolled && aboveStatusRow(s) == atEnd {
				t.Errorf("the left arrow changed nothing, want it to scroll back:\n%s", atEnd)
			}
		})
	}
}
