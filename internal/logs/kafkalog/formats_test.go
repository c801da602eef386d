package kafkalog

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
)

// Each layout shows the same warning, logged at 14:24:16.440, with %s in place of its message.
func TestLayouts(t *testing.T) {
	const (
		stamp    = "2026-12-17 14:24:16,440"
		isoStamp = "2026-12-17T14:24:16.440Z"
		logger   = "kafka.controller.KafkaController"
	)
	loggedAt := time.Date(2026, 12, 17, 14, 24, 16, 440e6, time.UTC)

	tests := []struct {
		name       string
		layout     string
		clockAhead time.Duration // how far the broker's clock is ahead of UTC
	}{
		{
			name:   "Kafka's default",
			layout: "[" + stamp + "] WARN %s (" + logger + ")",
		},
		{
			name:   "thread and line number",
			layout: "[" + stamp + "] WARN  [main] %s (" + logger + ":70)",
		},
		{
			name:   "thread at the end",
			layout: stamp + " WARN %s (" + logger + ") [pool-1]",
		},
		{
			name:   "thread before the level",
			layout: stamp + " [controller-event-thread] WARN  " + logger + " - %s",
		},
		{
			name:   "logger and thread with colons",
			layout: stamp + " WARN " + logger + ": [main]: %s",
		},
		{
			name:   "class without its package",
			layout: stamp + " WARN  [main] KafkaController:70 - %s",
		},
		{
			name:   "fields separated by bars",
			layout: stamp + " | WARN  | controller-event-thread | k.c.KafkaController | %s",
		},
		{
			name:   "level first",
			layout: "WARN [" + stamp + "] [main] " + logger + " - %s",
		},
		{
			name:   "month name",
			layout: "[main] WARN 17 Dec 2026 14:24:16,440 %s",
		},
		{
			name:   "timestamp last",
			layout: "WARN %s (" + logger + ") " + stamp,
		},
		{
			name:   "numeric zone offset",
			layout: "2026/12/17 15:24:16.440 +0100 - WARN [main:Logging@70] - %s",
		},
		{
			name:       "containerd's timestamp reveals the zone",
			layout:     "2026-12-17T13:24:16.441Z stdout F [" + stamp + "] WARN %s",
			clockAhead: time.Hour, // unlike in the other layouts, the stamp is not in UTC
		},
		{
			name:   "grep's file and line prefix",
			layout: "b1/ERROR.log:17:[" + stamp + "] WARN %s",
		},
		{
			name:   "log4j 2 JSON with an instant",
			layout: `{"instant":{"epochSecond":1797517456,"nanoOfSecond":440000000},"level":"WARN","message":"%s"}`,
		},
		{
			name:   "log4j 2 JSON with milliseconds",
			layout: `{"timeMillis":1797517456440,"level":"WARN","message":"%s\n\tat x"}`,
		},
		{
			name:   "JSON after a container prefix",
			layout: `kafka-1 | {"@timestamp":"` + isoStamp + `","log":{"level":"warn"},"message":"%s"}`,
		},
		{
			name:   "JSON inside Docker's JSON",
			layout: `{"log":"{\"time\":\"` + isoStamp + `\",\"level\":\"WARN\",\"msg\":\"%s\"}\n","time":"` + isoStamp + `"}`,
		},
		{
			name:   "journald with colors",
			layout: `{"__REALTIME_TIMESTAMP":"1797517456440123","PRIORITY":"6","MESSAGE":"[` + stamp + `] \u001b[33mWARN\u001b[m %s"}`,
		},
		{
			name:   "Elasticsearch documents",
			layout: `[{"_source":{"message":"[` + stamp + `] WARN %s"}}]`,
		},
		{
			name:   "indented JSON",
			layout: "{\n  \"message\": \"[" + stamp + "] WARN %s (" + logger + ")\",\n}",
		},
		{
			name:   "CSV with a title and semicolons",
			layout: "Export\nlevel;@timestamp;message\nWARN;" + isoStamp + ";\"%s\n at \"\"x\"\"\"",
		},
		{
			name:   "CSV without a header",
			layout: `"` + isoStamp + `","WARN","%s","host"`,
		},
		{
			name:   "zone abbreviation in brackets",
			layout: "[2026-12-17 15:24:16,440 CET] WARN %s",
		},
		{
			name:   "zone abbreviation",
			layout: "2026-12-17 06:24:16,440 PST WARN %s",
		},
		{
			name:   "collector's delay is not taken for a zone",
			layout: `{"@timestamp":"2026-12-17T14:39:16.440Z","message":"[` + stamp + `] WARN %s"}`,
		},
		{
			name:   "Loki response",
			layout: `{"data":{"result":[{"stream":{"pod":"a"},"values":[["1797517456440000000","[` + stamp + `] WARN %s"]]}]}}`,
		},
		{
			name:   "Elasticsearch response",
			layout: `{"hits":{"hits":[{"_source":{"message":"[` + stamp + `] WARN %s"}}` + "\n]}}",
		},
		{
			name:   "GELF",
			layout: `{"short_message":"%s","timestamp":1797517456.44,"level":4}`,
		},
		{
			name:   "logfmt",
			layout: "ts=" + isoStamp + ` level=warn logger=` + logger + ` msg="%s"`,
		},
		{
			name:   "syslog with escaped colors",
			layout: "k1 kafka[12]: [" + stamp + "] #033[33mWARN#033[m %s",
		},
		{
			name:   "CloudWatch",
			layout: "EVENTS\tb-1\t[" + stamp + "] WARN %s (" + logger + ")\t1797517456440",
		},
		{
			name: "containerd splits the line",
			layout: isoStamp + " stderr P [" + stamp + "] WARN \n" +
				isoStamp + " stdout P other\n" +
				isoStamp + " stderr P %s (kafka.con\n" +
				isoStamp + " stderr F troller.KafkaController)",
		},
		{
			name:   "Docker splits the line",
			layout: `{"log":"[` + stamp + `] WA","stream":"stdout"}` + "\n" + `{"log":"RN %s\n","stream":"stdout"}`,
		},
		{
			name: "collector has dropped the line ends",
			layout: `{"log":"[` + stamp + `] WARN %s","stream":"stdout"}` + "\n" +
				`{"log":"\tat x","stream":"stdout"}`,
		},
		{
			name:   "Kibana CSV",
			layout: `"Dec 17, 2026 @ 14:24:16.999","[` + stamp + `] WARN %s (` + logger + `)",host`,
		},
	}
	messages := []string{
		"[Controller id=1] ISR updated to [3]",
		"zookeeper state changed (Expired)",
		"[ZooKeeperClient] Session expired.",
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			wantAt := loggedAt.Add(-tt.clockAhead).UnixMilli()
			for _, message := range messages {
				log := fmt.Sprintf(tt.layout, message)

				lines, doubts := playLogs(t, "UTC", log)

				checkNoDoubts(t, doubts)
				requireLineCount(t, lines, 1)
				got := lines[0]
				if got.At != wantAt {
					t.Errorf("%q: At = %d, want %d", log, got.At, wantAt)
				}
				if got.Level != model.Warn {
					t.Errorf("%q: Level = %v, want %v", log, got.Level, model.Warn)
				}
				if got.Text != message {
					t.Errorf("%q: Text = %q, want %q", log, got.Text, message)
				}
			}
		})
	}
}

func TestIndentedJSON(t *testing.T) {
	// fieldsAt returns the fields of a log entry. Its message has a brace that closes nothing.
	fieldsAt := func(second int) string {
		return fmt.Sprintf(`"time": "2026-12-17T14:24:%d.440Z",
"level": "INFO",
"message": "[Controller id=1] a \"}\""`, second)
	}
	tests := []struct {
		name      string
		layout    string // with %s for the fields of each of two entries
		wantLines int
		wantDoubt bool
	}{
		{name: "array", layout: "[\n {\n%s\n },\n {\n%s\n }\n]\n", wantLines: 2},
		{name: "array with braces on shared lines", layout: "[ {\n%s\n}, {\n%s\n} ]", wantLines: 2},
		{name: "sequence of objects", layout: "{\n%s\n}\n{\n%s\n}\n", wantLines: 2},
		{name: "array within an object", layout: "{\n\"hits\": [\n{\n%s\n},\n{\n%s\n}\n]\n}\n", wantLines: 2},
		{name: "cut off in the second entry", layout: "[\n {\n%s\n },\n {\n%s", wantLines: 1, wantDoubt: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lines, doubts := playLogs(t, "UTC", fmt.Sprintf(tt.layout, fieldsAt(11), fieldsAt(12)))

			requireLineCount(t, lines, tt.wantLines)
			if (doubts != "") != tt.wantDoubt {
				t.Errorf("doubts = %q, want a doubt: %t", doubts, tt.wantDoubt)
			}
		})
	}
}
