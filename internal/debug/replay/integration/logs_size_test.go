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

// Sorting and listing a log from a pipe must take CPU time in proportion to its size, and little memory.
func BenchmarkALargeLogInAPipe(b *testing.B) {
	const (
		smallMB   = 103
		largeMB   = 10 * smallMB
		maxPeakMB = 300
	)
	fiveSmallLogs := func() (sum time.Duration) {
		for range 5 {
			sum += cpuTimeToList(b, smallMB)
		}
		return sum
	}

	// Reset the process's peak memory, which earlier benchmarks have raised.
	debug.FreeOSMemory()
	mustSucceed(os.WriteFile("/proc/self/clear_refs", []byte("5"), 0))

	for b.Loop() {
		// The speed of a machine drifts, so half of the small logs come before the large one and half after.
		before := fiveSmallLogs()
		large := cpuTimeToList(b, largeMB)
		after := fiveSmallLogs()
		small := (before + after) / 10
		peakMB := must(cost.Peak(os.Getpid()))

		b.Logf("%d MB: %.1f s of CPU; %d MB: %.1f s; peak %d MB", smallMB, small.Seconds(), largeMB, large.Seconds(), peakMB)
		if large > 11*small {
			b.Errorf("ten times the input took %v, want at most eleven times %v", large, small)
		}
		if peakMB >= maxPeakMB {
			b.Errorf("got a peak of %d MB, want under %d MB", peakMB, maxPeakMB)
		}
	}
}

// cpuTimeToList returns the CPU time for writing a log of the given size to a pipe and listing its records.
func cpuTimeToList(b *testing.B, megabytes int) time.Duration {
	start := cpuTime()
	reader, writer := io.Pipe()
	written := make(chan int, 1)
	go func() {
		written <- writeLargeLog(writer, megabytes<<20)
		writer.Close()
	}()

	pipe := []userfile.Source{userfile.Stream("pipe", reader)}
	source := must(replay.Logs(b.Context(), pipe, allTopics, time.UTC, ignoreNote))
	listed := 0
	must(source.Lines(replay.Span{}, func(*replay.Line) error {
		listed++
		return nil
	}))

	if want := <-written; listed != want {
		b.Fatalf("got %d records, want %d", listed, want)
	}
	return cpuTime() - start
}

// writeLargeLog writes about size bytes of transitions for 10,000 partitions, each followed by a long line
// about a response. The newest line comes first, so the reader must sort them all.
func writeLargeLog(w io.Writer, size int) (transitions int) {
	const (
		headLayout = "[2006-01-02 15:04:05,000] TRACE [Controller id=1 epoch=1]"
		twoLines   = "%s Changed state of replica 1 for partition orders-%d from OnlineReplica to OnlineReplica (state.change.logger)\n" +
			"%s Received response %s (state.change.logger)\n"
	)
	response := strings.Repeat("LeaderAndIsrPartitionError(topicName='orders', partitionIndex=1, errorCode=0), ", 8)
	newest := time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)

	out := bufio.NewWriter(w)
	for written := 0; written < size; transitions++ {
		head := newest.Add(-time.Duration(transitions) * time.Millisecond).Format(headLayout)
		n, _ := fmt.Fprintf(out, twoLines, head, transitions%10_000, head, response)
		written += n
	}
	out.Flush()
	return transitions
}

// cpuTime returns the CPU time that the process has used so far.
func cpuTime() time.Duration {
	var usage syscall.Rusage
	mustSucceed(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
