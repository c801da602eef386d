package kafkalog

import (
	"fmt"
	"strings"
	"testing"
)

func TestExceptionIsAttachedToItsLine(t *testing.T) {
	const (
		errorLine = "[2026-12-17 14:24:16,440] ERROR it failed\n"
		otherLine = "[2026-12-17 14:24:17,000] WARN something else\n"
		trace     = "a.b.StorageException: no log\n\tat a.b.Error.run(Error.java:1)\nCaused by: java.io.IOException: disk full\n"
		want      = "StorageException: no log; caused by IOException: disk full"

		dockerFormat = `{"log":%q,"stream":"stdout","time":"2026-12-17T14:24:16.5Z"}` + "\n"
		fieldFormat  = `{"@timestamp":"2026-12-17T14:24:16.440Z","level":"ERROR","message":"it failed","stack_trace":%q}`
	)
	logs := map[string]string{
		"plain":                    errorLine + trace + otherLine,
		"two interleaved brokers":  "k1 | " + errorLine + "k2 | " + otherLine + formatEachLine("k1 | %s", trace),
		"containerd":               formatEachLine("2026-12-17T14:24:16.5Z stdout F %s", errorLine+trace),
		"Docker":                   formatEachLine(dockerFormat, errorLine+trace),
		"within a JSON message":    fmt.Sprintf(`{"message":%q}`, errorLine+trace),
		"in a separate JSON field": fmt.Sprintf(fieldFormat, trace),
		"CSV":                      "host,message\nk1,\"" + errorLine + trace + "\"\n",
	}
	for name, log := range logs {
		t.Run(name, func(t *testing.T) {
			lines, doubts := playLogs(t, "UTC", log)

			checkNoDoubts(t, doubts)
			if len(lines) == 0 {
				t.Fatal("got no lines, want at least one")
			}
			if got := lines[0].Exception; got != want {
				t.Errorf("exception of the error = %q, want %q", got, want)
			}
			if len(lines) > 1 && lines[1].Exception != "" {
				t.Errorf("exception of the other line = %q, want none", lines[1].Exception)
			}
		})
	}
}

func formatEachLine(format, text string) string {
	var formatted string
	for line := range strings.Lines(text) {
		formatted += fmt.Sprintf(format, line)
	}
	return formatted
}

// In a log with the newest line first, each stack trace is upside down and precedes its message.
func TestExceptionIsFoundInReversedLog(t *testing.T) {
	var log string
	for second := 19; second >= 10; second-- {
		log += "\tat a.B.c(B.java:2)\n" +
			fmt.Sprintf("Caused by: a.b.RootException: %d\n", second) +
			"\tat a.B.c(B.java:1)\n" +
			"a.b.FirstException: no\n" +
			fmt.Sprintf("[2026-12-17 14:24:%d,440] ERROR it failed\n", second)
	}

	lines, _ := playLogs(t, "UTC", log)

	requireLineCount(t, lines, 10)
	for i, line := range lines {
		if want := fmt.Sprint("FirstException: no; caused by RootException: ", 10+i); line.Exception != want {
			t.Errorf("exception of line %d = %q, want %q", i, line.Exception, want)
		}
	}
}

// The lines of a broker's ZooKeeper client are kept, and must not get the server's exception.
func TestZooKeeperServerLinesAreSkipped(t *testing.T) {
	const log = "[2026-12-17 14:24:10,000] WARN of the client (org.apache.zookeeper.ClientCnxn)\n" +
		"[2026-12-17 14:24:11,000] ERROR of the server (org.apache.zookeeper.server.ZooKeeperServerMain)\n" +
		"java.net.BindException: in use\n"

	lines, _ := playLogs(t, "UTC", log)

	requireLineCount(t, lines, 1)
	if got, want := lines[0].Text, "of the client"; got != want {
		t.Errorf("Text = %q, want %q", got, want)
	}
	if got := lines[0].Exception; got != "" {
		t.Errorf("Exception = %q, want none", got)
	}
}

func TestExceptionLongerThanSorterBufferIsKept(t *testing.T) {
	reportPath := "/hs_err" + strings.Repeat("x", 2*maxTextBytes)
	log := "[2026-12-17 14:24:16,440] INFO started (kafka.server.KafkaServer)\n" +
		"# " + jvmCrash + "\n" +
		"# " + reportPath + "\n"

	lines, _ := playLogs(t, "UTC", log)

	requireLineCount(t, lines, 2)
	if got := lines[1].Exception; !strings.HasSuffix(got, reportPath) {
		t.Errorf("got an exception of %d bytes, want it to end with the crash report's path of %d", len(got), len(reportPath))
	}
}
