package query

import (
	"testing"
	"time"
)

// The tests' local zone is India's, at UTC+5:30. Its abbreviation also stands for other zones.
var testNow = time.Date(2027, 1, 2, 10, 0, 0, 0, time.FixedZone("IST", 19800))

// timeTests lists the ways in which logs, tools and people write a time.
var timeTests = []struct {
	name      string
	texts     []string
	want      string // in UTC
	wantDaily bool   // the text has no date
}{
	{
		name: "with milliseconds",
		texts: []string{
			"2026-12-17T14:24:42.123Z",
			"2026-12-17 19:54:42,123",
			"[2026-12-17 19:54:42,123]",
			"1797517482123",
			"1797517482.123",
			"2026-12-17T15:24:42.123+0100",
			"2026-12-17T15:24:42,123000000+01:00",
			"2026-12-17 14:24:42.123 +0000 UTC",
			"Dec 17, 2026 @ 19:54:42.123",
			"17 Dec 2026 19:54:42,123",
			`"2026-12-17t14:24:42.123z"`,
		},
		want: "2026-12-17T14:24:42.123Z",
	},
	{
		name: "with seconds",
		texts: []string{
			"2026-12-17 14:24:42 UTC",
			"Thu Dec 17 14:24:42 UTC 2026",
			"mtime = Thu Dec 17 15:24:42 CET 2026",
			"Thu Dec 17 19:54:42 IST 2026",
			"Thu Dec 17 11:24:42 GMT-03:00 2026",
			"Thu Dec 17 11:24:42 -03 2026",
			"Thu 17 Dec 2026 02:24:42 PM UTC",
			"Thu Dec 17 09:24:42 AM EST 2026",
			"Thu, 17 Dec 2026 15:24:42 +0100",
			"Dec 17 19:54:42",
			"2026/12/17 19:54:42",
			"@1797517482",
			"2026-12-17 10:54:42-03:30",
		},
		want: "2026-12-17T14:24:42Z",
	},
	{
		name:  "just after midnight",
		texts: []string{"Thu Dec  3 12:05:00 AM UTC 2026", "2026-12-03T05:35"},
		want:  "2026-12-03T00:05:00Z",
	},
	{
		name:  "date only",
		texts: []string{"2026-12-17"},
		want:  "2026-12-16T18:30:00Z",
	},
	{
		name:      "time of day only",
		texts:     []string{"08:42", "8:42:00", "03:12 UTC"},
		want:      "2027-01-02T03:12:00Z",
		wantDaily: true,
	},
}

func TestParseTimeAcceptsCommonFormats(t *testing.T) {
	for _, tt := range timeTests {
		t.Run(tt.name, func(t *testing.T) {
			for _, text := range tt.texts {
				parsed, daily, err := ParseTime(text, testNow)

				got := parsed.UTC().Format(time.RFC3339Nano)
				if err != nil || got != tt.want || daily != tt.wantDaily {
					t.Errorf("ParseTime(%q) = %s, %t, %v; want %s, %t, nil", text, got, daily, err, tt.want, tt.wantDaily)
				}
			}
		})
	}
}

func TestParseTimeRejectsInvalidOrAmbiguousText(t *testing.T) {
	texts := []string{
		"", "31", "yesterday", "10:00 11:00", // not one time
		"25:00", "13:00 PM", "2026-02-30 10:00", "10:00 +9900", // out of range
		"03/12/26 10:00", "Thu Dec 17 14:24:42 CST 2026", // an ambiguous date or zone
	}
	for _, text := range texts {
		if got, _, err := ParseTime(text, testNow); err == nil {
			t.Errorf("ParseTime(%q) = %s, want an error", text, got)
		}
	}
}

// A time that ParseTime returns must parse to the same instant from its RFC 3339 form.
func FuzzParseTime(f *testing.F) {
	for _, tt := range timeTests {
		for _, text := range tt.texts {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		want, _, err := ParseTime(text, testNow)
		if err != nil || want.Year() < 0 || want.Year() > 9999 {
			return
		}

		formatted := want.Format(time.RFC3339Nano)
		if got, _, err := ParseTime(formatted, testNow); err != nil || !got.Equal(want) {
			t.Errorf("%q parses as %s, but ParseTime(%q) = %s, %v", text, want, formatted, got, err)
		}
	})
}
