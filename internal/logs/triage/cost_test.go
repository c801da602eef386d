package triage_test

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
)

// These benchmarks measure kstate replay on large logs. Two of them also report the speed of another
// tool on the same input.

// BenchmarkAServerLogBesideGrep summarizes 50 MB of a quiet server.log, which is mostly about segments
// and groups. grep shows what it costs merely to look at each line.
func BenchmarkAServerLogBesideGrep(b *testing.B) {
	formats := []string{
		"INFO [LocalLog partition=orders-%d, dir=/data] Rolled new log segment at offset %d in 1 ms. (kafka.log.LocalLog)",
		"INFO [ProducerStateManager partition=orders-%d] Wrote producer snapshot at offset %d with 3 producer ids in 2 ms. (org.apache.kafka.storage.internals.log.ProducerStateManager)",
		"INFO Deleted log /data/orders-%d/%020d.log.deleted. (org.apache.kafka.storage.internals.log.LogSegment)",
		"INFO [GroupCoordinator 3]: Stabilized group shop-%d generation %d (__consumer_offsets-12) with 3 members (kafka.coordinator.group.GroupCoordinator)",
	}
	var builder strings.Builder
	for i := 0; builder.Len() < 50e6; i++ {
		partition := i % 2001
		builder.WriteString(lineAt(i/10, fmt.Sprintf(formats[i%len(formats)], partition, i)))
	}
	builder.WriteString(lineAt(100_000, "WARN "+fetcherPrefix+"something unheard of"))
	log := builder.String()

	grep := exec.Command("grep", "-c", "-E", "WARN|ERROR")
	grep.Stdin = strings.NewReader(log)
	if _, err := grep.Output(); err != nil {
		b.Skip(err)
	}
	grepTime := grep.ProcessState.UserTime() + grep.ProcessState.SystemTime()

	b.SetBytes(int64(len(log)))
	for b.Loop() {
		requirePhrase(b, summaryOf(log), "unheard of")
	}
	b.ReportMetric(megabytesPerSecond(log, grepTime), "grep-MB/s")
}

// BenchmarkAnOutageBesideLnav replays and prints 200 MB of a real outage's server.log. If lnav is
// installed, it counts the same lines by level.
func BenchmarkAnOutageBesideLnav(b *testing.B) {
	log := repeatHourly(realLogs("outage")[0], 200e6)
	path := filepath.Join(b.TempDir(), "server.log")
	if err := os.WriteFile(path, []byte(log), 0o600); err != nil {
		b.Fatal(err)
	}

	b.SetBytes(int64(len(log)))
	for b.Loop() {
		printer := term.NewPrinter(io.Discard)
		source := readFiles(userfile.Path(path))
		summary := must(source.LinesAndSummary(replay.Span{}, func(line *replay.Line) error {
			printer.Line(line.Spans()...)
			return nil
		}))
		requirePhrase(b, fmt.Sprint(summary), "too few replicas")
	}

	lnav := exec.Command("lnav", "-n", "-c", ";select log_level, count(*) from all_logs group by log_level", path)
	lnav.Env = append(os.Environ(), "HOME="+b.TempDir())
	start := time.Now()
	if err := lnav.Run(); err == nil {
		b.ReportMetric(megabytesPerSecond(log, time.Since(start)), "lnav-MB/s")
	}
}

// BenchmarkFailedStarts summarizes 5,000 and 50,000 failed starts; the time should grow linearly. A
// service manager that keeps restarting a failing broker leaves such a log within days.
func BenchmarkFailedStarts(b *testing.B) {
	failedStart := []string{
		"INFO starting",
		"WARN something unheard of",
		"ERROR [KafkaServer id=3] Fatal error during KafkaServer startup. Prepare to shutdown\njava.net.BindException: Address already in use",
		brokerStopping,
		brokerStopped,
	}
	for _, starts := range []int{5_000, 50_000} {
		var log strings.Builder
		for start := range starts {
			for i, line := range failedStart {
				log.WriteString(lineAt(10*start+i, line))
			}
		}

		b.Run(fmt.Sprint(starts), func(b *testing.B) {
			for b.Loop() {
				requirePhrase(b, summaryOf(log.String()), "could not open a listener")
			}
		})
	}
}

// repeatHourly repeats a log, an hour later each time, until the result has at least minBytes.
func repeatHourly(log string, minBytes int) string {
	dateAndHour := regexp.MustCompile(`(?m)^\[\d{4}-\d\d-\d\d \d\d`)
	var repeated strings.Builder
	for at := logBegins; repeated.Len() < minBytes; at = at.Add(time.Hour) {
		repeated.WriteString(dateAndHour.ReplaceAllLiteralString(log, at.Format("[2006-01-02 15")))
	}
	return repeated.String()
}

func requirePhrase(b *testing.B, summary, want string) {
	if !strings.Contains(summary, want) {
		b.Fatalf("want %q in the summary:%s", want, summary)
	}
}

func megabytesPerSecond(log string, d time.Duration) float64 {
	return float64(len(log)) / 1e6 / d.Seconds()
}
