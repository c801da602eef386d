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

// Most of a server.log is about segments and groups. grep shows what it costs only to look at each line.
func BenchmarkAServerLogBesideGrep(b *testing.B) {
	lines := []string{
		"INFO [LocalLog partition=orders-%d, dir=/data] Rolled new log segment at offset %d in 1 ms. (kafka.log.LocalLog)",
		"INFO [ProducerStateManager partition=orders-%d] Wrote producer snapshot at offset %d with 3 producer ids in 2 ms. (org.apache.kafka.storage.internals.log.ProducerStateManager)",
		"INFO Deleted log /data/orders-%d/%020d.log.deleted. (org.apache.kafka.storage.internals.log.LogSegment)",
		"INFO [GroupCoordinator 3]: Stabilized group shop-%d generation %d (__consumer_offsets-12) with 3 members (kafka.coordinator.group.GroupCoordinator)",
	}
	var log strings.Builder
	for i := 0; log.Len() < 50e6; i++ {
		log.WriteString(once(i/10, fmt.Sprintf(lines[i%len(lines)], i%2001, i)))
	}
	log.WriteString(once(100_000, "WARN "+fetcher+"something unheard of"))
	grep := exec.Command("grep", "-c", "-E", "WARN|ERROR")
	grep.Stdin = strings.NewReader(log.String())
	if _, err := grep.Output(); err != nil {
		b.Skip(err)
	}
	b.SetBytes(int64(log.Len()))
	for b.Loop() {
		if summary := summaryOf(log.String()); !strings.Contains(summary, "unheard of") {
			b.Fatal(summary)
		}
	}
	b.ReportMetric(float64(log.Len())/1e6/(grep.ProcessState.UserTime()+grep.ProcessState.SystemTime()).Seconds(), "grep-MB/s")
}

// repeated is a log again and again, an hour later each time, up to a size.
func repeated(log string, bytes int) string {
	hour := regexp.MustCompile(`(?m)^\[\d{4}-\d\d-\d\d \d\d`)
	var b strings.Builder
	for at := logBegins; b.Len() < bytes; at = at.Add(time.Hour) {
		b.WriteString(hour.ReplaceAllLiteralString(log, at.Format("[2006-01-02 15")))
	}
	return b.String()
}

// What kstate replay does with 200 MB of a real outage's log, with the printing. If lnav is installed, it counts the
// same lines by level.
func BenchmarkAnOutageBesideLnav(b *testing.B) {
	log := repeated(realLogs("outage")[0], 200e6)
	file := filepath.Join(b.TempDir(), "server.log")
	must(0, os.WriteFile(file, []byte(log), 0o600))
	b.SetBytes(int64(len(log)))
	for b.Loop() {
		out := term.NewPrinter(io.Discard)
		source := must(replay.Logs(b.Context(), []userfile.Source{userfile.Path(file)}, "", time.UTC, func(string) {}))
		summary := must(source.LinesAndSummary(replay.Span{}, func(l *replay.Line) error {
			out.Line(l.Spans()...)
			return nil
		}))
		if !strings.Contains(fmt.Sprint(summary), "too few replicas") {
			b.Fatal(summary)
		}
	}
	lnav := exec.Command("lnav", "-n", "-c", ";select log_level, count(*) from all_logs group by log_level", file)
	lnav.Env = append(os.Environ(), "HOME="+b.TempDir())
	began := time.Now()
	if lnav.Run() == nil {
		b.ReportMetric(float64(len(log))/1e6/time.Since(began).Seconds(), "lnav-MB/s")
	}
}

// A service manager that restarts a failing broker leaves such a log within days.
func BenchmarkFailedStarts(b *testing.B) {
	const fatal = "ERROR [KafkaServer id=3] Fatal error during KafkaServer startup. Prepare to shutdown\njava.net.BindException: Address already in use"
	for _, starts := range []int{5_000, 50_000} {
		var log strings.Builder
		for i := range starts {
			for n, line := range []string{"INFO starting", "WARN something unheard of", fatal, shuttingDown, hasShutDown} {
				log.WriteString(once(10*i+n, line))
			}
		}
		b.Run(fmt.Sprint(starts), func(b *testing.B) {
			for b.Loop() {
				if summary := summaryOf(log.String()); !strings.Contains(summary, "could not open a listener") {
					b.Fatal(summary)
				}
			}
		})
	}
}
