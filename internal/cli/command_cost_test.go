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

// commandCost is what a process has used that runs one command.
type commandCost struct {
	Millis, CPUMillis      int64
	PeakMB, Objects, Bytes int
	Code                   int
}

func (c commandCost) String() string {
	return fmt.Sprintf("%d ms, %d ms of CPU, peak %d MB", c.Millis, c.CPUMillis, c.PeakMB)
}

// commandChild runs a command, and prints what that has cost.
func commandChild(args []string) (err error) {
	var c commandCost
	began := time.Now()
	c.Objects, c.Bytes = cost.Allocations(func() {
		c.Code = Run(context.Background(), args, strings.NewReader(""), io.Discard, os.Stderr)
	})
	c.Millis, c.CPUMillis = time.Since(began).Milliseconds(), cpuTime().Milliseconds()
	if c.PeakMB, err = cost.Peak(os.Getpid()); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(c)
}

const costRuns = 3

// costOfOneRun runs a command in a process of its own, which must end with that code.
func costOfOneRun(b *testing.B, code int, args ...string) (c commandCost) {
	if runChild(b, "command 0 0", &c, args...); c.Code != code {
		b.Fatalf("%v: exit code %d, want %d", args, c.Code, code)
	}
	return c
}

// costOfCommand is the fastest of some runs.
func costOfCommand(b *testing.B, code int, args []string) (best commandCost) {
	for i := range costRuns {
		if c := costOfOneRun(b, code, args...); i == 0 || c.Millis < best.Millis {
			best = c
		}
	}
	return best
}

// degradedCluster returns the znodes of 30 brokers, three of which are down, without /controller.
func degradedCluster(b *testing.B, topics, partitions int) []server.Znode {
	const brokers, down = 30, 3
	znodes := clitest.ClusterWith(brokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		first, shift := int32(topic+partition), int32(topic/brokers+partition/brokers)%(brokers-2)
		return []int32{first%brokers + 1, (first+shift+1)%brokers + 1, (first+shift+2)%brokers + 1}, 0
	})
	znodes = slices.DeleteFunc(znodes, func(z server.Znode) bool {
		ref := model.ParsePath(z.Path)
		return ref.Kind == model.BrokerZnode && ref.Broker <= down
	})
	for i := range znodes {
		z := &znodes[i]
		if model.ParsePath(z.Path).Kind != model.PartitionStateZnode {
			continue
		}
		l, _, _ := model.DecodePartitionState(z.Path, z.Data)
		if up := slices.DeleteFunc(slices.Clone(l.ISR), func(id int32) bool { return id <= down }); len(up) > 0 {
			l.Leader, l.ISR = up[0], up
		} else {
			l.Leader, l.ISR = model.NoLeader, l.ISR[:1]
		}
		z.Data = model.EncodePartitionState(l)
	}
	return withIDsAndSettings(b, znodes)
}

// degradedController is the data of /controller for a sickCluster.
func degradedController() []byte { return model.EncodeController(2, 30, 1, -1) }

// serveDegraded serves a sickCluster, and counts the znodes that it is asked for.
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

// withIDsAndSettings gives each topic what Kafka has written for it since 2.8.
func withIDsAndSettings(b *testing.B, znodes []server.Znode) []server.Znode {
	random := rand.NewChaCha8([32]byte{})
	settings := []server.Znode{{Path: model.ConfigPath}, {Path: model.ConfigTopicsPath}}
	for i := range znodes {
		z := &znodes[i]
		if ref := model.ParsePath(z.Path); ref.Kind == model.TopicZnode {
			a, _, err := model.DecodeTopic(z.Path, z.Data)
			if err != nil {
				b.Fatal(err)
			}
			a.Version = 3
			_, _ = random.Read(a.ID[:]) // it never fails
			z.Data = model.EncodeTopic(a)
			settings = append(settings, server.Znode{Path: model.TopicConfigPath(ref.Topic), Data: model.EncodeConfig(nil)})
		}
	}
	return append(znodes, settings...)
}

// Only the command's own process counts, and not the server.
func BenchmarkQuestions(b *testing.B) {
	type question struct {
		line string
		code int
	}
	whole := []question{{"state", exitOK}, {"audit", exitFound}}
	for _, c := range []struct {
		topics, partitions int
		questions          []question
	}{
		{scaleTopics, scalePartitions, append(whole, question{"check --if-down 7", exitFound}, question{"elect preview --all", exitFound},
			question{"topics list", exitOK}, question{"topics describe orders-of-the-day-0000", exitOK})},
		{10 * scaleTopics, scalePartitions, whole},
	} {
		b.Run(fmt.Sprintf("%dx%d", c.topics, c.partitions), func(b *testing.B) {
			addr, reads := serveDegraded(b, c.topics, c.partitions)
			for _, q := range c.questions {
				b.Run(q.line, func(b *testing.B) {
					b.ReportAllocs()
					var used commandCost
					for b.Loop() {
						reads.Store(0)
						used = costOfCommand(b, q.code, append(strings.Fields(q.line), "--zookeeper", addr))
					}
					b.ReportMetric(float64(used.Millis)*1e6, "ns/op")
					b.ReportMetric(float64(used.CPUMillis), "cpu-ms")
					b.ReportMetric(float64(used.PeakMB), "peak-MB")
					b.ReportMetric(float64(used.Objects), "allocs/op")
					b.ReportMetric(float64(used.Bytes), "B/op")
					b.ReportMetric(float64(reads.Load()/costRuns), "reads")
				})
			}
		})
	}
}
