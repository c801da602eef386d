package kafkalog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// startLine returns the line that a broker logs if it starts at the given time, in that time's zone.
func startLine(at time.Time) string {
	return fmt.Sprintf("[%s] INFO Kafka startTimeMs: %d (org.apache.kafka.common.utils.AppInfoParser)\n",
		at.Format("2006-01-02 15:04:05,000"), at.UnixMilli()-1)
}

// utc returns an hour of the day on which intactLog was written.
func utc(hour int) time.Time {
	midnight, _ := time.Parse(time.DateOnly, day)
	return midnight.Add(time.Duration(hour) * time.Hour)
}

var (
	tokyo        = time.FixedZone("JST", 9*60*60)
	berlinWinter = time.FixedZone("CET", 1*60*60)
	berlinSummer = time.FixedZone("CEST", 2*60*60)
)

func TestStartOfBrokerShowsZoneOfLogs(t *testing.T) {
	atTen := logOf(day, "10:00:00,000 1")
	atNoon := logOf(day, "12:00:00,000 2")
	july := utc(9).AddDate(0, -5, 0)

	tests := []struct {
		name      string
		zone      string
		logs      []string
		want      []time.Time
		wantDoubt string
	}{
		{
			name: "lines before the start",
			zone: "Asia/Tokyo",
			logs: []string{atTen + startLine(utc(11))},
			want: []time.Time{utc(10), utc(11)},
		},
		{
			name: "lines of another file",
			zone: "UTC",
			logs: []string{atTen, startLine(utc(2).In(tokyo)) + atNoon},
			want: []time.Time{utc(1), utc(2), utc(3)},
		},
		{
			name: "another program's start shows nothing",
			zone: "UTC",
			logs: []string{atTen, startLine(utc(2).In(tokyo))},
			want: []time.Time{utc(10)},
		},
		{
			name: "a file that names its zone keeps its times",
			zone: "Asia/Tokyo",
			logs: []string{withZone("CET", atTen), startLine(utc(11)) + atNoon},
			want: []time.Time{utc(9), utc(11), utc(12)},
		},
		{
			name: "the local zone keeps its summer time",
			zone: "Europe/Berlin",
			logs: []string{startLine(july.In(berlinSummer)) + atTen},
			want: []time.Time{july, utc(9)},
		},
		{
			name: "a number that is cut off shows nothing",
			zone: "Asia/Tokyo",
			logs: []string{atTen + logOf(day, "11:00:00,000 2") + "[" + day + " 12:00:00,000] INFO Kafka startTimeMs: 1797 (x.Y)\n"},
			want: []time.Time{utc(1), utc(2), utc(3)},
		},
		{
			name:      "starts that disagree",
			zone:      "Asia/Tokyo",
			logs:      []string{startLine(july.In(berlinSummer)), startLine(utc(11).In(berlinWinter))},
			wantDoubt: "log0 shows that a broker's time zone was UTC+02:00, but not all times can be in that zone",
		},
		{
			name:      "a file with and without zones",
			zone:      "Asia/Tokyo",
			logs:      []string{withZone("CET", atTen) + startLine(utc(11))},
			wantDoubt: "not all times can be in that zone",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lines, doubts := playLogs(t, tt.zone, tt.logs...)

			if tt.wantDoubt != "" {
				if !strings.Contains(doubts, tt.wantDoubt) {
					t.Errorf("doubts = %q, want one that contains %q", doubts, tt.wantDoubt)
				}
				return
			}

			checkNoDoubts(t, doubts)
			var got []time.Time
			for _, line := range lines {
				got = append(got, time.UnixMilli(line.At).UTC())
			}
			if !slices.EqualFunc(got, tt.want, time.Time.Equal) {
				t.Errorf("times = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestStartOfBrokerCorrectsExtentAndDoubts(t *testing.T) {
	text := startLine(utc(9)) + logOf(day, "10:00:00,000 1") + "[" + day + " 11:00:00,000] INFO [Controller id=1 epoch=1] cut of"
	options := Options{Zone: tokyo, Matters: func(model.Level, string) bool { return true }}

	log, err := Read(t.Context(), []userfile.Source{userfile.Stream("log", strings.NewReader(text))}, options)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	lastLine := utc(10).UnixMilli()
	if from, to := log.Extent(); from != utc(9).UnixMilli() || to != lastLine {
		t.Errorf("extent = %d to %d, want %d to %d", from, to, utc(9).UnixMilli(), lastLine)
	}
	if len(log.doubts) != 1 || log.doubts[0].At != lastLine {
		t.Errorf("doubts = %+v, want one at %d", log.doubts, lastLine)
	}
	if notes := strings.Join(log.Notes, "\n"); !strings.Contains(notes, "time zone is UTC+00:00") {
		t.Errorf("notes = %q, want the zone", notes)
	}
}

// A question about one topic must get the same times as a whole replay.
func TestSkimmingDoesNotSkipStartOfBroker(t *testing.T) {
	const version = "] INFO Kafka version: 3.9.2 (org.apache.kafka.common.utils.AppInfoParser)\n"
	text := logOf(day, "10:00:00,000 orders") + strings.Repeat("["+day+" 11:00:00,000"+version, minKeptLines+1) + startLine(utc(11))
	options := Options{Zone: tokyo, About: "orders", Matters: func(model.Level, string) bool { return true }}

	lines, _ := playLogsWith(t, options, text)

	if got, want := lines[0].At, utc(10).UnixMilli(); got != want {
		t.Errorf("the first line is at %d, want %d", got, want)
	}
}
