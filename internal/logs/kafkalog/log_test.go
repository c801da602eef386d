package kafkalog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// These tests check that lines are played once each and in chronological order, and that the caller
// gets a Doubt if the input is ambiguous or damaged.

const day = "2026-12-17"

// logOf returns a state-change.log for one date. Each line is given as "TIME MESSAGE", as in
// "10:00:00,001 hello". Most tests number their messages in the order in which they should be played.
func logOf(date string, lines ...string) string {
	var log string
	for _, line := range lines {
		at, message, _ := strings.Cut(line, " ")
		log += fmt.Sprintf("[%s %s] INFO [Controller id=1 epoch=1] %s (state.change.logger)\n", date, at, message)
	}
	return log
}

// intactLog is an ordinary log with the messages "1" and "ISR 1,2". If the second were cut short, it
// would show a false ISR. It also serves as the second file where a doubt needs two files to arise.
var intactLog = logOf(day, "10:00:00,001 1", "10:00:00,002 ISR 1,2")

// withZone adds a zone abbreviation to the timestamp of a one-line log: "[2026-12-17 10:00:00,001 CET]".
func withZone(zone, log string) string { return strings.Replace(log, "]", " "+zone+"]", 1) }

func withoutLogger(log string) string { return strings.ReplaceAll(log, " (state.change.logger)", "") }

type playCase struct {
	name      string
	zone      string   // for timestamps without one; UTC if empty
	logs      []string // the contents of the files log0, log1 and so on
	want      []string // the messages as played; not checked if nil
	wantDoubt string   // a part of the expected doubt; if empty, there must be none
}

func runPlayCases(t *testing.T, tests []playCase) {
	t.Helper()
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lines, doubts := playLogs(t, cmp.Or(tt.zone, "UTC"), tt.logs...)

			var got []string
			for _, line := range lines {
				got = append(got, strings.TrimPrefix(line.Text, "[Controller id=1 epoch=1] "))
			}
			if tt.want != nil && !slices.Equal(got, tt.want) {
				t.Errorf("messages = %q, want %q", got, tt.want)
			}
			if tt.wantDoubt == "" {
				checkNoDoubts(t, doubts)
			} else if !strings.Contains(doubts, tt.wantDoubt) {
				t.Errorf("doubts = %q, want one that contains %q", doubts, tt.wantDoubt)
			}
		})
	}
}

func TestPlaySortsLinesAndDropsDuplicates(t *testing.T) {
	const (
		aToA = "Changed x from a to a"
		aToB = "Changed x from a to b"
		bToC = "Changed x from b to c"
	)
	older := logOf(day, "10:00:00,001 1", "10:01:00,000 2")
	newer := logOf(day, "10:01:00,000 3", "10:02:00,000 4")

	// Half of this log is oldest first, and half is newest first.
	var risingThenFalling string
	for second := 0; second < 30; second += 2 {
		risingThenFalling += logOf(day, fmt.Sprintf("10:00:%02d,000 rising %d", second, second))
	}
	for second := 29; second > 0; second -= 2 {
		risingThenFalling += logOf(day, fmt.Sprintf("10:00:%02d,000 falling %d", second, second))
	}

	runPlayCases(t, []playCase{
		{
			name: "newest first",
			logs: []string{logOf(day, "10:00:00,002 3", "10:00:00,001 2", "10:00:00,001 1")},
			want: []string{"1", "2", "3"},
		},
		{
			// The states show which of the two transitions came first.
			name: "newest first, except within a millisecond",
			logs: []string{logOf(day, "10:00:00,002 3", "10:00:00,001 "+aToB, "10:00:00,001 "+bToC)},
			want: []string{aToB, bToC, "3"},
		},
		{
			name: "overlapping exports",
			logs: []string{logOf(day, "10:00:00,001 2"), logOf(day, "10:00:00,001 1", "10:00:00,001 2")},
			want: []string{"1", "2"},
		},
		{
			name: "transition really occurs twice",
			logs: []string{logOf(day, "10:00:00,001 "+aToA, "10:00:00,001 "+aToA)},
			want: []string{aToA, aToA},
		},
		{
			name: "every line is duplicated",
			logs: []string{logOf(day,
				"10:00:00,001 "+aToA,
				"10:00:00,001 "+aToA,
				"10:00:00,002 "+aToB,
				"10:00:00,002 "+aToB,
			)},
			want: []string{aToA, aToB},
		},
		{
			name: "rotated files in the wrong order",
			logs: []string{newer, older},
			want: []string{"1", "2", "3", "4"},
		},
		{
			name: "rotated files concatenated in the wrong order",
			logs: []string{newer + older},
			want: []string{"1", "2", "3", "4"},
		},
		{
			name: "file is rotated within a millisecond",
			logs: []string{newer, logOf(day, "10:01:00,000 2")},
			want: []string{"2", "3", "4"},
		},
		{
			name: "threads log slightly out of order",
			logs: []string{logOf(day,
				"10:00:00,003 4",
				"10:00:00,002 2",
				"10:00:00,001 1",
				"10:00:00,002 3",
				"10:00:00,004 5",
			)},
			want: []string{"1", "2", "3", "4", "5"},
		},
		{
			name:      "times rise and then fall",
			logs:      []string{risingThenFalling},
			wantDoubt: "is newest first and a part is not",
		},
		{
			name: "no order at all",
			logs: []string{logOf(day,
				"10:00:00,005 a",
				"10:00:00,001 b",
				"10:00:00,004 c",
				"10:00:00,002 d",
				"10:00:00,005 e",
				"10:00:00,003 f",
				"10:00:00,006 g",
			)},
			wantDoubt: "the lines of log0 are unsorted",
		},
		{
			name:      "one of two files has no milliseconds",
			logs:      []string{logOf(day, "10:00:00 1"), intactLog},
			wantDoubt: "log0 has only whole seconds",
		},
	})
}

func TestPlayResolvesTimeZones(t *testing.T) {
	// In Europe, the clocks go back from 03:00 to 02:00 on this date.
	endOfSummerTime := logOf("2026-10-25",
		"01:59:00,000 1", "02:30:00,000 2", "02:50:00,000 3", "02:10:00,000 4", "03:00:00,000 5", "03:01:00,000 6")

	oneLine := logOf(day, "10:00:00,001 1")

	runPlayCases(t, []playCase{
		{
			name:      "repeated hour",
			zone:      "Europe/Berlin",
			logs:      []string{endOfSummerTime},
			want:      []string{"1", "2", "3", "4", "5", "6"},
			wantDoubt: "the hour from 02:00 on 2026-10-25 comes twice",
		},
		{
			name:      "repeated hour in a zone without summer time",
			logs:      []string{endOfSummerTime},
			wantDoubt: "the hour from 02:00 on 2026-10-25 seems to come twice",
		},
		{
			name:      "skipped hour",
			zone:      "Europe/Berlin",
			logs:      []string{logOf("2026-03-29", "02:30:00,000 1")},
			wantDoubt: "does not exist in this time zone",
		},
		{
			name:      "container's timestamp in one file shows that the brokers use UTC",
			zone:      "Europe/Berlin",
			logs:      []string{"2026-12-17T10:00:00.001Z " + oneLine, intactLog},
			wantDoubt: "but times in log1 count as local: set TZ",
		},
		{
			name:      "ambiguous zone abbreviation",
			logs:      []string{withZone("IST", oneLine)},
			wantDoubt: "which zone IST is",
		},
		{
			name: "ambiguous abbreviation of the local zone",
			zone: "Asia/Kolkata",
			logs: []string{withZone("IST", oneLine)},
			want: []string{"1"},
		},
		{
			name:      "only one file names its zone",
			logs:      []string{withZone("CET", oneLine), intactLog},
			wantDoubt: "those in log1 have none and count as local. If that is wrong, set TZ",
		},
	})
}

func TestPlayHandlesAlteredAndDamagedLines(t *testing.T) {
	cutWithinISR := strings.TrimSuffix(intactLog, ",2 (state.change.logger)\n") // ends in "ISR 1"
	cutWithinLogger := strings.TrimSuffix(intactLog, "ger)\n")                  // ends in "(state.change.log"
	firstLine, _, _ := strings.Cut(intactLog, "\n")
	firstLineAsNumbers, err := json.Marshal([]rune(firstLine))
	if err != nil {
		t.Fatal(err)
	}

	runPlayCases(t, []playCase{
		{
			name: "non-breaking spaces from a browser",
			logs: []string{strings.ReplaceAll(intactLog, " ", "\u00a0")},
			want: []string{"1", "ISR 1,2"},
		},
		{
			name: "journald's array of bytes",
			logs: []string{`{"MESSAGE":` + string(firstLineAsNumbers) + "}"},
			want: []string{"1"},
		},
		{
			name: "Filebeat's Kafka module",
			logs: []string{
				`{"@timestamp":"2026-12-17T10:00:00.001Z","log":{"level":"INFO"},"kafka":{"log":{"component":"Controller id=1 epoch=1"}},"message":"1"}`,
			},
			want: []string{"1"},
		},
		{
			name: "layout without a logger",
			logs: []string{withoutLogger(intactLog)},
			want: []string{"1", "ISR 1,2"},
		},
		{
			name:      "line with another date format",
			logs:      []string{intactLog + logOf("17/12/26", "10:00:00,003 3")},
			want:      []string{"1", "ISR 1,2"},
			wantDoubt: "line 3",
		},
		{
			name: "JSON with the message in an unknown field",
			logs: []string{
				intactLog + `{"time":"2026-12-17T10:00:01.000Z","level":"INFO","log":"a","event":"[Controller id=1] b"}`,
			},
			wantDoubt: "line 3",
		},
		{
			name:      "line ends are lost",
			logs:      []string{strings.ReplaceAll(intactLog, "\n", " ")},
			wantDoubt: "line 1",
		},
		{
			name:      "file ends within a message",
			logs:      []string{cutWithinISR},
			want:      []string{"1"},
			wantDoubt: "cut off",
		},
		{
			name:      "line ends within its message",
			logs:      []string{cutWithinISR + "\n"},
			want:      []string{"1"},
			wantDoubt: "line 2 is cut off",
		},
		{
			name: "line ends within its logger",
			logs: []string{cutWithinLogger + "\n"},
			want: []string{"1", "ISR 1,2"},
		},
		{
			name:      `pager replaces the end of a line with ">"`,
			logs:      []string{strings.Replace(withoutLogger(intactLog), ",2", ">", 1)},
			want:      []string{"1"},
			wantDoubt: "line 2 is cut off",
		},
		{
			name: "all lines are cut at the same column",
			logs: []string{
				withoutLogger(logOf(day, "10:00:00,001 a bcd", "10:00:00,002 ab cd", "10:00:00,003 abc d", "10:00:00,004 abcde")),
			},
			wantDoubt: "many lines end in the same column",
		},
		{
			name:      "lines are wrapped",
			logs:      []string{strings.ReplaceAll(intactLog, " (", "\n(")},
			wantDoubt: "line 1 and 1 more are cut off or wrapped",
		},
		{
			name:      "line without a logger is wrapped",
			logs:      []string{withoutLogger(intactLog) + "for partition a-0\n"},
			wantDoubt: "line 2 is cut off or wrapped",
		},
		{
			name: "warning really has two lines",
			logs: []string{
				intactLog + strings.Replace(logOf(day, "10:00:00,003 3\nfor partition a-0"), "INFO", "WARN", 1),
			},
			want: []string{"1", "ISR 1,2", "3"},
		},
		{
			name:      "containerd's partial line is never completed",
			logs:      []string{intactLog + "2026-12-17T10:00:00.003Z stdout P " + logOf(day, "10:00:00,003 3")},
			want:      []string{"1", "ISR 1,2"},
			wantDoubt: "line 3 is cut off",
		},
	})
}
