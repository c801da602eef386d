package ui

import (
	"strings"
	"testing"
)

// These tests cover the keys that change only what the screen shows. Keys are separated by spaces; "'"
// starts text to type, and ">" the name of a page. The keys 1 to 6 open the tabs Home, Topics, Brokers,
// Step, Log and Inspect, and v lists the log's entries.

func TestKeysChangeScreen(t *testing.T) {
	const firstLogEntry = "     1 »"
	tests := []struct {
		name string
		keys string
		want string // on the screen
	}{
		// Views.
		{"step", "2 4", "DeletionSuccessful"},
		{"topics", "2", "─ Topics ─"},
		{"partitions", ">Partitions", "─ Partitions ─"},
		{"brokers", "3", "─ Brokers ─"},
		{"deletion queue", ">Queue", "? of 2"},
		{"requests", ">Requests", "request batch for ReplicaStateMachine"},
		{"log", "5", "1 replica on broker 1 went offline"},
		{"log entries", "v", "─ Entries ─"},
		{"controller", "8", "─ Controller ─"},
		{"inspect", "6", "─ State ─"},
		{"next tab", "tab", "─ Topics ─"},
		{"previous tab", "3 shift+tab", "─ Topics ─"},
		{"tabs wrap around", "shift+tab tab", "Needs attention"},

		// Dialogs and filters.
		{"help", "?", "filter the list"},
		{"unknown key", "Y", "does nothing here"},
		{"earlier messages", "Y N", "Y does nothing here"},
		{"filter", "2 /", "enter applies, esc clears"},
		{"create needs a name", "C enter", "topic name is empty"},

		// Going back.
		{"back from help", "? esc", "Needs attention"},
		{"back from a topic's partitions", "2 enter esc", "─ Topics ─"},
		{"clear a filter", "2 / 'ord enter esc", "clicks"},

		// Moving sideways.
		{"right from a topic", "2 end right", "─ Partitions ─"},
		{"right in partitions", ">Partitions right", "replica 1"},
		{"l in partitions", ">Partitions right l", "replica 2"},
		{"left in partitions", ">Partitions right right left", "replica 1"},

		// Scrolling the log.
		{"h in the log", "v right right h", "┌ picDeletion"}, // "TopicDeletion", still scrolled sideways
		{"home in the log", "v home", firstLogEntry},
		{"g in the log", "v g", firstLogEntry},
		{"up in the log", "v up", "scrolled back"},
		{"k in the log", "v k", "scrolled back"},
		{"pgup in the log", "v pgup", "scrolled back"},
		{"ctrl+b in the log", "v ctrl+b", "scrolled back"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(deletionFrame(), 80, 24).pressKeys(strings.Fields(tt.keys)...)
			checkContains(t, "after "+tt.keys, s.text(), tt.want)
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
