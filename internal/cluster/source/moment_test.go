package source

import (
	"errors"
	"testing"
	"time"

	"kstate/internal/zk/datadir"
)

func localTime(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.ParseInLocation("2006-01-02 15:04:05", text, time.Local)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// A quiet cluster writes no log, so a time just after the last transaction is of the same day.
func TestTheDayOfATime(t *testing.T) {
	for _, c := range []struct{ text, end, now, want string }{
		{"14:20", "2026-12-17 14:25:43", "2026-12-17 14:30:00", "2026-12-17 14:20:00"},
		{"14:26", "2026-12-17 14:25:43", "2026-12-17 14:30:00", "2026-12-17 14:26:00"},
		{"14:31", "2026-12-17 14:25:43", "2026-12-17 14:30:00", "2026-12-16 14:31:00"},
		{"03:12", "2026-12-17 14:25:43", "2026-12-18 10:00:00", "2026-12-18 03:12:00"}, // quiet since yesterday
		{"14:26", "2026-12-17 14:25:43", "2026-12-22 10:00:00", "2026-12-17 14:26:00"}, // an old copy
		{"03:12", "2026-12-17 14:25:43", "2026-12-22 10:00:00", "2026-12-17 03:12:00"},
		{"23:59:30", "2026-12-18 00:00:15", "2026-12-22 10:00:00", "2026-12-17 23:59:30"},
	} {
		m, err := ParseMoment(c.text)
		if err != nil {
			t.Fatal(err)
		}
		if m.resolveAtOrBefore(Latest(localTime(t, c.end), localTime(t, c.now))); m.String() != c.want {
			t.Errorf("%s at %s, data until %s: have %s, want %s", c.text, c.now, c.end, m, c.want)
		}
	}
}

// The end of a range is the first such time after its beginning.
func TestRanges(t *testing.T) {
	dir := &datadir.Dir{Ends: localTime(t, "2001-12-18 00:00:15").UnixMilli()}
	for _, c := range []struct{ from, to, want string }{
		{"23:59", "00:05", " from 2001-12-17 23:59:00 to 2001-12-18 00:05:00"},
		{"23:59", "", " from 2001-12-17 23:59:00"},
		{"", "23:59", " to 2001-12-17 23:59:00"},
		{"23:59", "2001-12-16T03:00", " from 2001-12-15 23:59:00 to 2001-12-16 03:00:00"},
		{"2001-12-15T23:59", "03:00", " from 2001-12-15 23:59:00 to 2001-12-16 03:00:00"},
		{"0x1f", "00:05", " from 0x1f to 2001-12-18 00:05:00"},
	} {
		if have := ReplayRange(dir, ReplayOptions{From: c.from, To: c.to}); have != c.want {
			t.Errorf("--from %q --to %q: have%s, want%s", c.from, c.to, have, c.want)
		}
	}
	for _, c := range [][2]string{{"0x9", "0x7"}, {"2001-12-17T14:00", "2001-12-17T13:00"}, {"00:00:10", "00:00:05"}} {
		_, _, err := ParseRange(LatestIn(dir), c[0], c[1])
		if _, empty := errors.AsType[*EmptyRangeError](err); !empty {
			t.Errorf("--from %s --to %s: %v", c[0], c[1], err)
		}
	}
}
