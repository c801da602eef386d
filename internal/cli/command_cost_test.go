//go:build unix

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/cost"
)

// BenchmarkQuestions measures the commands that inspect a large cluster with dead brokers (see
// degraded_cluster_test.go). Each command runs in a child process, so that the ZooKeeper server doesn't count.
func BenchmarkQuestions(b *testing.B) {
	type command struct {
		line     string
		wantExit int
	}
	basicCommands := []command{
		{"state", exitOK},
		{"audit", exitFound},
	}
	otherCommands := []command{
		{"check --if-down 7", exitFound},
		{"elect preview --all", exitFound},
		{"topics list", exitOK},
		{"topics describe orders-of-the-day-0000", exitOK},
	}
	clusters := []struct {
		topics   int
		commands []command
	}{
		{scaleTopics, slices.Concat(basicCommands, otherCommands)},
		{10 * scaleTopics, basicCommands},
	}
	for _, cluster := range clusters {
		b.Run(fmt.Sprintf("%dx%d", cluster.topics, scalePartitions), func(b *testing.B) {
			addr, reads := serveDegraded(b, cluster.topics, scalePartitions)
			for _, command := range cluster.commands {
				args := append(strings.Fields(command.line), "--zookeeper", addr)
				b.Run(command.line, func(b *testing.B) { benchmarkCommand(b, command.wantExit, args, reads) })
			}
		})
	}
}

// benchmarkCommand reports the figures of the child process in place of the benchmark's own.
func benchmarkCommand(b *testing.B, wantExit int, args []string, reads *atomic.Int64) {
	b.ReportAllocs()
	var used commandCost
	for b.Loop() {
		reads.Store(0)
		used = costOfCommand(b, wantExit, args)
	}

	b.ReportMetric(float64(used.Millis)*1e6, "ns/op")
	b.ReportMetric(float64(used.CPUMillis), "cpu-ms")
	b.ReportMetric(float64(used.PeakMB), "peak-MB")
	b.ReportMetric(float64(used.Objects), "allocs/op")
	b.ReportMetric(float64(used.Bytes), "B/op")
	b.ReportMetric(float64(reads.Load()/costRuns), "reads")
}

// A commandCost is what a child process has used to run one command.
type commandCost struct {
	Millis, CPUMillis      int64
	PeakMB, Objects, Bytes int
	Code                   int
}

func (c commandCost) String() string {
	return fmt.Sprintf("%d ms, %d ms of CPU, peak %d MB", c.Millis, c.CPUMillis, c.PeakMB)
}

// commandChild runs a command and prints its commandCost.
func commandChild(args []string) (err error) {
	var used commandCost
	start := time.Now()
	used.Objects, used.Bytes = cost.Allocations(func() {
		used.Code = Run(context.Background(), args, strings.NewReader(""), io.Discard, os.Stderr)
	})

	used.Millis = time.Since(start).Milliseconds()
	used.CPUMillis = cpuTime().Milliseconds()
	used.PeakMB, err = cost.Peak(os.Getpid())
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(used)
}

// costOfOneRun runs a command in a child process.
func costOfOneRun(b *testing.B, wantExit int, args ...string) commandCost {
	var used commandCost
	runChild(b, childJob{Kind: commandJob, Args: args}, &used)
	if used.Code != wantExit {
		b.Fatalf("%v: got exit code %d, want %d", args, used.Code, wantExit)
	}
	return used
}

const costRuns = 3

// costOfCommand returns the fastest of costRuns runs.
func costOfCommand(b *testing.B, wantExit int, args []string) (fastest commandCost) {
	for i := range costRuns {
		used := costOfOneRun(b, wantExit, args...)
		if i == 0 || used.Millis < fastest.Millis {
			fastest = used
		}
	}
	return fastest
}
