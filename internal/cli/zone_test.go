package cli

import (
	"strings"
	"testing"
	"time"
)

func TestPOSIXTimeZonesAreParsed(t *testing.T) {
	for _, c := range []struct{ tz, offsets, remark string }{
		{"CET-1CEST,M3.5.0,M10.5.0/3", "+01:00 +02:00", ""},
		{"<+0530>-5:30", "+05:30 +05:30", ""},
		{"UTC0", "+00:00 +00:00", ""},
		{"UTC-3", "+03:00 +03:00", "means +03:00"},
		{"CET-1CEST", "+01:00 +02:00", "assumes US dates"},
		{"Europe/Berln", "", "is not a time zone"},
		{"CET-1CEST,March", "", "is not a time zone"},
	} {
		zone, remark := posixZone(c.tz)
		offsets := ""
		if zone != nil {
			winter := time.Date(2026, time.January, 15, 12, 0, 0, 0, zone)
			offsets = winter.Format("-07:00 ") + winter.AddDate(0, 6, 0).Format("-07:00")
		}
		if offsets != c.offsets || !strings.Contains(remark, c.remark) || c.remark == "" && remark != "" {
			t.Errorf("%s: %q, %q", c.tz, offsets, remark)
		}
	}
}
