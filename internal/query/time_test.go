package query

import (
	"strings"
	"testing"
	"time"
)

// The local zone is one whose name means something else elsewhere.
var timeNow = time.Date(2027, 1, 2, 10, 0, 0, 0, time.FixedZone("IST", 19800))

var timeForms = map[string][]string{
	"2026-12-17T14:24:42.123Z": {"2026-12-17T14:24:42.123Z", "2026-12-17 19:54:42,123", "[2026-12-17 19:54:42,123]", "1797517482123", "1797517482.123",
		"2026-12-17T15:24:42.123+0100", "2026-12-17T15:24:42,123000000+01:00", "2026-12-17 14:24:42.123 +0000 UTC", "Dec 17, 2026 @ 19:54:42.123",
		"17 Dec 2026 19:54:42,123", `"2026-12-17t14:24:42.123z"`},
	"2026-12-17T14:24:42Z": {"2026-12-17 14:24:42 UTC", "Thu Dec 17 14:24:42 UTC 2026", "mtime = Thu Dec 17 15:24:42 CET 2026", "Thu Dec 17 19:54:42 IST 2026",
		"Thu Dec 17 11:24:42 GMT-03:00 2026", "Thu Dec 17 11:24:42 -03 2026", "Thu 17 Dec 2026 02:24:42 PM UTC", "Thu Dec 17 09:24:42 AM EST 2026",
		"Thu, 17 Dec 2026 15:24:42 +0100", "Dec 17 19:54:42", "2026/12/17 19:54:42", "@1797517482", "2026-12-17 10:54:42-03:30"},
	"2026-12-03T00:05:00Z": {"Thu Dec  3 12:05:00 AM UTC 2026", "2026-12-03T05:35"},
	"2026-12-16T18:30:00Z": {"2026-12-17"},
	"2027-01-02T03:12:00Z": {"08:42", "8:42:00", "03:12 UTC"},
}

func TestTimesAsPeopleCopyThem(t *testing.T) {
	for want, forms := range timeForms {
		for _, text := range forms {
			at, daily, err := ParseTime(text, timeNow)
			if got := at.UTC().Format(time.RFC3339Nano); got != want || err != nil || daily != strings.HasPrefix(want, "2027") {
				t.Errorf("%s is %s (daily %v, %v), want %s", text, got, daily, err, want)
			}
		}
	}
	for _, text := range []string{"", "31", "25:00", "13:00 PM", "yesterday", "2026-02-30 10:00", "03/12/26 10:00", "10:00 +9900", "Thu Dec 17 14:24:42 CST 2026", "10:00 11:00"} {
		if at, _, err := ParseTime(text, timeNow); err == nil {
			t.Errorf("%q is taken for %s", text, at)
		}
	}
}

func FuzzParseTime(f *testing.F) {
	for _, forms := range timeForms {
		for _, text := range forms {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		at, _, err := ParseTime(text, timeNow)
		if err != nil || at.Year() < 0 || at.Year() > 9999 {
			return
		}
		if again, _, err := ParseTime(at.Format(time.RFC3339Nano), timeNow); err != nil || !again.Equal(at) {
			t.Errorf("%q is %s, and that is %s (%v)", text, at, again, err)
		}
	})
}
