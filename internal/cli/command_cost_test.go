//go:build unix

package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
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

// This file builds a large cluster with dead brokers, for benchmarks.

// degradedCluster returns the znodes of a cluster of 30 brokers, without /controller. Brokers 1 to 3
// are down, and the leaders and ISRs already reflect that.
func degradedCluster(b *testing.B, topics, partitions int) []server.Znode {
	const brokers = 30
	dead := []int32{1, 2, 3}
	znodes := clitest.ClusterZnodes(brokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		// Like Kafka, shift the followers after each round of the brokers. The leader is set below.
		first := int32(topic + partition)
		shift := int32(topic/brokers+partition/brokers) % (brokers - 2)
		return []int32{first%brokers + 1, (first+shift+1)%brokers + 1, (first+shift+2)%brokers + 1}, 0
	})
	for _, id := range dead {
		znodes = withoutBroker(znodes, id)
	}
	removeFromISRs(znodes, dead)
	return withIDsAndConfigs(b, znodes)
}

// removeFromISRs takes dead brokers out of every ISR, and makes the first remaining member the leader.
// A partition with no live member goes offline.
func removeFromISRs(znodes []server.Znode, dead []int32) {
	for i := range znodes {
		z := &znodes[i]
		if model.ParsePath(z.Path).Kind != model.PartitionStateZnode {
			continue
		}

		partition, _, _ := model.DecodePartitionState(z.Path, z.Data)
		if live := model.Without(partition.ISR, dead); len(live) > 0 {
			partition.Leader = live[0]
			partition.ISR = live
		} else {
			partition.Leader = model.NoLeader
			partition.ISR = partition.ISR[:1]
		}
		z.Data = model.EncodePartitionState(partition)
	}
}

// degradedController returns the data of /controller for a degradedCluster. It names broker 30.
func degradedController() []byte { return model.EncodeController(2, 30, 1, -1) }

// serveDegraded serves a degradedCluster, and counts the znodes that clients request.
func serveDegraded(b *testing.B, topics, partitions int) (addr string, reads *atomic.Int64) {
	reads = new(atomic.Int64)
	store := server.NewStore(server.Options{Intercept: func(r server.Request) server.Verdict {
		reads.Add(int64(len(r.Paths)))
		return server.Verdict{}
	}})

	session, _ := store.CreateSession(time.Hour)
	controller := server.Znode{Path: model.ControllerPath, Data: degradedController(), Owner: session}
	if err := store.Load(append(degradedCluster(b, topics, partitions), controller)); err != nil {
		b.Fatal(err)
	}
	return clitest.ServeStore(b, store), reads
}

// withIDsAndConfigs gives each topic an ID and a config znode, as Kafka has done since 2.8.
func withIDsAndConfigs(b *testing.B, znodes []server.Znode) []server.Znode {
	random := rand.NewChaCha8([32]byte{})
	configs := []server.Znode{{Path: model.ConfigPath}, {Path: model.ConfigTopicsPath}}
	for i := range znodes {
		z := &znodes[i]
		ref := model.ParsePath(z.Path)
		if ref.Kind != model.TopicZnode {
			continue
		}

		topic, _, err := model.DecodeTopic(z.Path, z.Data)
		if err != nil {
			b.Fatal(err)
		}
		topic.Version = 3
		_, _ = random.Read(topic.ID[:]) // it never fails
		z.Data = model.EncodeTopic(topic)
		configs = append(configs, server.Znode{Path: model.TopicConfigPath(ref.Topic), Data: model.EncodeConfig(nil)})
	}
	return append(znodes, configs...)
}
