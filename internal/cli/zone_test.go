package cli

import (
	"testing"
	"time"
)

func TestPOSIXTimeZonesAreParsed(t *testing.T) {
	tests := []struct {
		tz          string
		wantOffsets string // in January and July; empty if tz is invalid
		wantWarning string
	}{
		{"CET-1CEST,M3.5.0,M10.5.0/3", "+01:00 +02:00", ""},
		{"<+0530>-5:30", "+05:30 +05:30", ""},
		{"UTC0", "+00:00 +00:00", ""},
		{"UTC-3", "+03:00 +03:00", "means +03:00"},
		{"CET-1CEST", "+01:00 +02:00", "assumes US dates"},
		{"Europe/Berln", "", "is not a time zone"},
		{"CET-1CEST,March", "", "is not a time zone"},
	}
	for _, tt := range tests {
		t.Run(tt.tz, func(t *testing.T) {
			zone, warning := posixZone(tt.tz)

			offsets := ""
			if zone != nil {
				winter := time.Date(2026, time.January, 15, 12, 0, 0, 0, zone)
				offsets = winter.Format("-07:00 ") + winter.AddDate(0, 6, 0).Format("-07:00")
			}
			if offsets != tt.wantOffsets {
				t.Errorf("got offsets %q, want %q", offsets, tt.wantOffsets)
			}
			if tt.wantWarning == "" && warning != "" {
				t.Errorf("got warning %q, want none", warning)
			}
			checkContains(t, "the warning", warning, tt.wantWarning)
		})
	}
}
