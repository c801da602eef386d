//go:build unix

package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/cost"
)

// BenchmarkQuestions measures the read-only commands on 100,000 and on a million partitions, in a cluster
// with dead brokers (see degraded_cluster_test.go). Each command runs in a child process, so that the
// ZooKeeper server doesn't count.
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
			addr, znodeReads := serveDegraded(b, cluster.topics, scalePartitions)
			for _, command := range cluster.commands {
				args := append(strings.Fields(command.line), "--zookeeper", addr, "--zookeeper-only")
				b.Run(command.line, func(b *testing.B) {
					var fastest commandCost
					for b.Loop() { // only the last iteration is reported
						znodeReads.Store(0)
						fastest = fastestOfThree(b, command.wantExit, args...)
					}

					reportInPlaceOfOwnCost(b, fastest)
					b.ReportMetric(float64(fastest.CPUMillis), "cpu-ms")
					b.ReportMetric(float64(fastest.PeakMB), "peak-MB")
					b.ReportMetric(float64(znodeReads.Load()/3), "reads") // by one of the three runs
				})
			}
		})
	}
}

// A commandCost is what a child process has used to run one command.
type commandCost struct {
	Millis, CPUMillis int64
	PeakMB            int
	Objects, Bytes    int // allocated
	BytesRead         int // from connections and files; 0 if the system doesn't say
	ExitCode          int
}

func (c commandCost) String() string {
	return fmt.Sprintf("%d ms, %d ms of CPU, peak %d MB", c.Millis, c.CPUMillis, c.PeakMB)
}

// reportInPlaceOfOwnCost overrides the standard metrics with those of a child process. Otherwise they
// would describe this process, which doesn't run the command.
func reportInPlaceOfOwnCost(b *testing.B, child commandCost) {
	elapsed := time.Duration(child.Millis) * time.Millisecond
	b.ReportAllocs()
	b.ReportMetric(float64(elapsed.Nanoseconds()), "ns/op")
	b.ReportMetric(float64(child.Objects), "allocs/op")
	b.ReportMetric(float64(child.Bytes), "B/op")
}

// fastestOfThree runs a command three times, and returns the cost of the fastest run.
func fastestOfThree(b *testing.B, wantExit int, args ...string) commandCost {
	var runs []commandCost
	for range 3 {
		runs = append(runs, measureInChild(b, wantExit, args...))
	}
	return slices.MinFunc(runs, func(x, y commandCost) int { return cmp.Compare(x.Millis, y.Millis) })
}

// measureInChild runs a command once, in a child process.
func measureInChild(b *testing.B, wantExit int, args ...string) commandCost {
	var used commandCost
	runChild(b, childJob{Kind: commandJob, Args: args}, &used)
	if used.ExitCode != wantExit {
		b.Fatalf("%v: got exit code %d, want %d", args, used.ExitCode, wantExit)
	}
	return used
}

// commandChild is the child's side of measureInChild: childMain (child_process_test.go) calls it for a
// commandJob. It runs the command and prints its commandCost.
func commandChild(args []string) (err error) {
	var used commandCost
	start := time.Now()
	used.Objects, used.Bytes = cost.Allocations(func() {
		used.ExitCode = Run(context.Background(), args, strings.NewReader(""), io.Discard, os.Stderr)
	})

	used.Millis = time.Since(start).Milliseconds()
	used.CPUMillis = cpuTime().Milliseconds()
	used.BytesRead = bytesRead()
	used.PeakMB, err = cost.Peak(os.Getpid())
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(used)
}

// bytesRead returns how much this process has read from connections and files. Only Linux reports that.
func bytesRead() (count int) {
	if counters, err := os.ReadFile("/proc/self/io"); err == nil {
		_, _ = fmt.Sscanf(string(counters), "rchar: %d", &count)
	}
	return count
}
