package source

import (
	"errors"
	"testing"
	"time"

	"kstate/internal/zk/datadir"
)

// An operator may give a time of day without a date. These tests check which date kstate picks.

func mustParseLocal(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.ParseInLocation(time.DateTime, text, time.Local)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// A quiet cluster writes no log, so a time just after the last transaction belongs to the same day.
func TestTimeOfDayResolvesToLatestPlausibleDate(t *testing.T) {
	tests := []struct {
		name    string
		logEnds string
		now     string
		input   string
		want    string
	}{
		{
			name:    "before the log ends",
			logEnds: "2026-12-17 14:25:43", now: "2026-12-17 14:30:00",
			input: "14:20", want: "2026-12-17 14:20:00",
		},
		{
			name:    "between the end of the log and now",
			logEnds: "2026-12-17 14:25:43", now: "2026-12-17 14:30:00",
			input: "14:26", want: "2026-12-17 14:26:00",
		},
		{
			name:    "later than now",
			logEnds: "2026-12-17 14:25:43", now: "2026-12-17 14:30:00",
			input: "14:31", want: "2026-12-16 14:31:00",
		},
		{
			name:    "cluster has been quiet since yesterday",
			logEnds: "2026-12-17 14:25:43", now: "2026-12-18 10:00:00",
			input: "03:12", want: "2026-12-18 03:12:00",
		},
		{
			name:    "old copy, just after the log ends",
			logEnds: "2026-12-17 14:25:43", now: "2026-12-22 10:00:00",
			input: "14:26", want: "2026-12-17 14:26:00",
		},
		{
			name:    "old copy, before the log ends",
			logEnds: "2026-12-17 14:25:43", now: "2026-12-22 10:00:00",
			input: "03:12", want: "2026-12-17 03:12:00",
		},
		{
			name:    "old copy that ends just after midnight",
			logEnds: "2026-12-18 00:00:15", now: "2026-12-22 10:00:00",
			input: "23:59:30", want: "2026-12-17 23:59:30",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			moment, err := ParseMoment(tt.input)
			if err != nil {
				t.Fatal(err)
			}

			moment.resolveAtOrBefore(Latest(mustParseLocal(t, tt.logEnds), mustParseLocal(t, tt.now)))

			if got := moment.String(); got != tt.want {
				t.Errorf("%s: got %s, want %s", tt.input, got, tt.want)
			}
		})
	}
}

func newDirEndingAfterMidnight(t *testing.T) *datadir.Dir {
	return &datadir.Dir{Ends: mustParseLocal(t, "2001-12-18 00:00:15").UnixMilli()}
}

// If a range ends at a time of day, that is the first such time after its beginning.
func TestReplayRangeResolvesTimesOfDay(t *testing.T) {
	dir := newDirEndingAfterMidnight(t)
	tests := []struct{ from, to, want string }{
		{"23:59", "00:05", " from 2001-12-17 23:59:00 to 2001-12-18 00:05:00"},
		{"23:59", "", " from 2001-12-17 23:59:00"},
		{"", "23:59", " to 2001-12-17 23:59:00"},
		{"23:59", "2001-12-16T03:00", " from 2001-12-15 23:59:00 to 2001-12-16 03:00:00"},
		{"2001-12-15T23:59", "03:00", " from 2001-12-15 23:59:00 to 2001-12-16 03:00:00"},
		{"0x1f", "00:05", " from 0x1f to 2001-12-18 00:05:00"},
	}
	for _, tt := range tests {
		if got := ReplayRange(dir, ReplayOptions{From: tt.from, To: tt.to}); got != tt.want {
			t.Errorf("--from %q --to %q: got %q, want %q", tt.from, tt.to, got, tt.want)
		}
	}
}

func TestParseRangeRejectsEndBeforeBeginning(t *testing.T) {
	dir := newDirEndingAfterMidnight(t)
	tests := []struct{ from, to string }{
		{"0x9", "0x7"},
		{"2001-12-17T14:00", "2001-12-17T13:00"},
		{"00:00:10", "00:00:05"},
	}
	for _, tt := range tests {
		_, _, err := ParseRange(LatestIn(dir), tt.from, tt.to)
		if _, isEmpty := errors.AsType[*EmptyRangeError](err); !isEmpty {
			t.Errorf("--from %s --to %s: got error %v, want an EmptyRangeError", tt.from, tt.to, err)
		}
	}
}
