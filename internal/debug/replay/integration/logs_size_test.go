//go:build linux

package integration_test

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/cost"
	"kstate/internal/util/userfile"
)

// writeLargeLog writes transitions of 10,000 partitions, each with a long line about a response. The
// newest line comes first, and all of them must be sorted.
func writeLargeLog(w io.Writer, bytes int) (transitions int) {
	out, at := bufio.NewWriter(w), time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)
	response := strings.Repeat("LeaderAndIsrPartitionError(topicName='orders', partitionIndex=1, errorCode=0), ", 8)
	for written := 0; written < bytes; transitions++ {
		head := at.Add(-time.Duration(transitions) * time.Millisecond).Format("[2006-01-02 15:04:05,000] TRACE [Controller id=1 epoch=1]")
		n, _ := fmt.Fprintf(out, "%s Changed state of replica 1 for partition orders-%d from OnlineReplica to OnlineReplica (state.change.logger)\n%[1]s Received response %[3]s (state.change.logger)\n", head, transitions%10_000, response)
		written += n
	}
	out.Flush()
	return transitions
}

func cpuTime() time.Duration {
	var u syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func BenchmarkALargeLogInAPipe(b *testing.B) {
	list := func(megabytes int) time.Duration {
		began, written, listed := cpuTime(), make(chan int, 1), 0
		in, out := io.Pipe()
		go func() {
			written <- writeLargeLog(out, megabytes<<20)
			out.Close()
		}()
		s := must(replay.Logs(b.Context(), []userfile.Source{userfile.Stream("pipe", in)}, "", time.UTC, func(string) {}))
		must(0, s.Lines(replay.Span{}, func(*replay.Line) error { listed++; return nil }))
		if want := <-written; listed != want {
			b.Fatalf("%d records, want %d", listed, want)
		}
		return cpuTime() - began
	}
	// The speed of a machine drifts. So the small log gets as much time as the large one, half before it and half after.
	fiveSmall := func() (sum time.Duration) {
		for range 5 {
			sum += list(103)
		}
		return sum
	}
	debug.FreeOSMemory()
	must(0, os.WriteFile("/proc/self/clear_refs", []byte("5"), 0)) // forgets the peak of earlier benchmarks
	for b.Loop() {
		before, large, after := fiveSmall(), list(1030), fiveSmall()
		small := (before + after) / 10
		peak := must(cost.Peak(os.Getpid()))
		b.Logf("103 MB: %.1f s of CPU; 1030 MB: %.1f s; peak %d MB", small.Seconds(), large.Seconds(), peak)
		if large > 11*small || peak >= 300 {
			b.Error("ten times the input may take eleven times as long, and under 300 MB")
		}
	}
}
