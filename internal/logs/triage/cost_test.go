package triage_test

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"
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

func requirePhrase(b *testing.B, summary, want string) {
	if !strings.Contains(summary, want) {
		b.Fatalf("want %q in the summary:%s", want, summary)
	}
}

func megabytesPerSecond(log string, d time.Duration) float64 {
	return float64(len(log)) / 1e6 / d.Seconds()
}
