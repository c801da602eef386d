package ui

import (
	"strings"
	"testing"

	"kstate/model"
)

// These tests cover the two pages of the Log tab. Events has a row for each controller event, and
// Entries has one for each record of the history.

func TestLogFollowsNewRecordsUnlessScrolledBack(t *testing.T) {
	history := sampleHistory(100)
	f := labFrame()
	f.History = history.Snapshot()
	s := newScreen(f, 80, 24).pressKeys("v") // Entries

	bottomRow := func() string { return strings.Split(s.text(), "\n")[21] }
	appendRecords := func(n int) {
		for range n {
			position := uint64(101 + history.Snapshot().N)
			history.Append(model.Record{Position: position, At: testNow, Input: &model.Started{}})
		}
		next := labFrame()
		next.History = history.Snapshot()
		s.setFrame(next)
	}

	if got := bottomRow(); !strings.Contains(got, " 100 ") {
		t.Fatalf("got bottom row %q, want record 100", got)
	}

	// A log that is scrolled back stays where it is.
	s.pressKeys("pgup")
	scrolledBack := bottomRow()
	appendRecords(50)
	if got := bottomRow(); got != scrolledBack {
		t.Errorf("scrolled back: got bottom row %q, want %q", got, scrolledBack)
	}

	// At its end, it follows again.
	s.pressKeys("end")
	appendRecords(1)
	checkContains(t, "the bottom row after end", bottomRow(), "started")
	if s.records.pinned {
		t.Error("after end: the log is still pinned, want it to follow")
	}

	// If the history drops the records on the screen, the log has to move.
	s.pressKeys("home")
	appendRecords(6000)
	if got := bottomRow(); got == scrolledBack {
		t.Errorf("got bottom row %q, want a record that is still in the history", got)
	}
	checkContains(t, "after the history overflowed", s.text(), "dropped")
}

func TestKeysMoveLogCursor(t *testing.T) {
	f := labFrame()
	f.History = sampleHistory(100).Snapshot()
	s := newScreen(f, 80, 24).pressKeys("v") // Entries

	// Each key continues from the previous one. A page has 15 records.
	presses := []struct {
		key          string
		wantPosition uint64
		wantPinned   bool // the log doesn't follow new records
	}{
		{"up", 99, true},
		{"up", 98, true},
		{"down", 99, true},
		{"down", 100, false},
		{"down", 100, false},
		{"home", 1, true},
		{"up", 1, true},
		{"pgdown", 16, true},
		{"end", 100, false},
		{"pgup", 85, true},
	}
	for i, press := range presses {
		s.pressKeys(press.key)

		record, _ := s.records.current(f)
		if record.Position != press.wantPosition {
			t.Errorf("key %d (%s): got the cursor on record %d, want %d", i, press.key, record.Position, press.wantPosition)
		}
		if s.records.pinned != press.wantPinned {
			t.Errorf("key %d (%s): got pinned %t, want %t", i, press.key, s.records.pinned, press.wantPinned)
		}
	}
}

func TestEmptyLogHasNoEntryToOpen(t *testing.T) {
	s := newScreen(labFrame(), 80, 24).pressKeys("v", "up", "enter")

	checkScreenHasNoDialog(t, "after enter", s)
	checkContains(t, "the log", s.text(), "nothing has happened yet")
}

func TestShortLogShowsSelectedEvent(t *testing.T) {
	s := newScreen(productionFrame(t), 120, 30).showView("Events")
	checkContains(t, "the last event", s.text(), "begin BrokerChange", "enter expands")

	s.pressKeys("home")
	checkContains(t, "the first event", s.text(), "begin Startup")
}
