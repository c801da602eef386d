//go:build unix

package cli

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests and benchmarks measure kstate on large clusters. The ZooKeeper server and the observer
// each run in a child process (see child_process_test.go).

// The size of a large cluster.
const (
	scaleTopics     = 1000
	scalePartitions = 100 // per topic, with 3 replicas each
	scaleBrokers    = 12
)

// largeCluster returns the znodes of a cluster of that size, parents first.
func largeCluster() []server.Znode { return clusterOfSize(scaleTopics, scalePartitions) }

func clusterOfSize(topics, partitions int) []server.Znode {
	return clitest.ClusterZnodes(scaleBrokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		replicas := threeConsecutiveBrokers(int32(topic+partition), scaleBrokers)
		return replicas, replicas[0] // the preferred replica leads
	})
}

// threeConsecutiveBrokers assigns replicas round-robin to brokers that are numbered from 1.
func threeConsecutiveBrokers(offset, brokers int32) []int32 {
	return []int32{offset%brokers + 1, (offset+1)%brokers + 1, (offset+2)%brokers + 1}
}

// treeOf converts znodes to a tree file, in which /controller and the registrations are ephemeral.
func treeOf(znodes []server.Znode) *state.File {
	tree := &state.File{Config: state.DefaultConfig()}
	for _, z := range znodes {
		ephemeral := z.Path == model.ControllerPath || strings.HasPrefix(z.Path, model.BrokerIDsPath+"/")
		tree.Znodes = append(tree.Znodes, state.Znode{Path: z.Path, Data: z.Data, Ephemeral: ephemeral})
	}
	return tree
}

func withoutBroker(znodes []server.Znode, id int32) []server.Znode {
	return slices.DeleteFunc(znodes, func(z server.Znode) bool { return z.Path == model.BrokerIDPath(id) })
}

func TestAuditAllocationsGrowLinearly(t *testing.T) {
	allocationsFor := func(topics int) int {
		tree := writeTree(t, treeOf(withoutBroker(clusterOfSize(topics, scalePartitions), 2)))
		objects, _ := cost.Allocations(func() { mustRunOnTree(t, tree, "audit", "partition") })
		return objects
	}

	small := allocationsFor(5)
	large := allocationsFor(50)

	t.Logf("%d allocations for 500 partitions, %d for 5,000", small, large)
	if large > 12*small {
		t.Errorf("got %d allocations for ten times the partitions, want at most 12 times %d", large, small)
	}
	if large > 100*5000 {
		t.Errorf("got %d allocations for 5,000 partitions, want at most 100 each", large)
	}
}

// BenchmarkObservingALargeCluster observes 100,000 partitions in large topics and in small ones, and
// then a million partitions with a controller failover.
func BenchmarkObservingALargeCluster(b *testing.B) {
	const maxMB = 2500
	b.Run("1000x100", func(b *testing.B) {
		stop, addr := serveLarge(b, scaleTopics, scalePartitions)
		defer stop()
		for b.Loop() {
			observeLarge(b, addr)
		}
	})

	sizes := []struct{ topics, partitions int }{{50_000, 2}, {10_000, 100}}
	for _, size := range sizes {
		b.Run(fmt.Sprintf("%dx%d", size.topics, size.partitions), func(b *testing.B) {
			stop, addr := serveLarge(b, size.topics, size.partitions)
			defer stop()
			for b.Loop() {
				got := observeOnce(b, "the dashboard at 160x50", 160, 50, addr)
				if want := size.topics * size.partitions; got.Partitions != want {
					b.Errorf("got %d partitions online, want %d", got.Partitions, want)
				}
				if peak := max(got.PeakMB, got.Failover.PeakMB); peak > maxMB {
					b.Errorf("got a peak of %d MB, want at most %d", peak, maxMB)
				}
			}
		})
	}
}

// observeLarge logs the figures for observing a largeCluster. The targets are a first screen within
// 1 s, the whole cluster in the time of five bare multiReads, 300 MB, and 1% of a core at rest.
func observeLarge(t testing.TB, addr string) {
	t.Helper()
	var paths []string
	for _, z := range largeCluster() {
		paths = append(paths, z.Path)
	}
	bareMultiRead(t, addr, paths[:1000]) // warms the server up
	bare := bareMultiRead(t, addr, paths)
	t.Logf("a bare multiRead of %d znodes takes %v", len(paths), bare.Round(time.Millisecond))

	modes := []struct {
		name          string
		width, height int
	}{
		{"the dashboard at 160x50", 160, 50},
		{"--headless", 0, 0},
	}
	for _, mode := range modes {
		got := observeOnce(t, mode.name, mode.width, mode.height, addr)
		ratio := float64(got.WholeMillis) / (1000 * bare.Seconds())
		t.Logf("%s: the whole picture takes %.1f bare multiReads", mode.name, ratio)
		if want := scaleTopics * scalePartitions; got.Partitions != want {
			t.Errorf("%s: got %d partitions online, want %d", mode.name, got.Partitions, want)
		}
	}
}

// observeOnce runs an observer in a child process and logs its figures.
func observeOnce(t testing.TB, name string, width, height int, addr string) observerCost {
	t.Helper()
	var got observerCost
	runChild(t, fmt.Sprintf("observe %d %d %s", width, height, addr), &got)

	t.Logf("%s: first screen after %d ms, whole picture after %d ms and %d frames, followed after %d ms, peak %d MB, idle %.1f%% of a core",
		name, got.FirstMillis, got.WholeMillis, got.Frames, got.FollowMillis, got.PeakMB, 100*got.Idle)
	t.Logf("%s: until then %d ms of CPU, and %d allocations of %d MB; %d MB are kept",
		name, got.CPUMillis, got.Allocations, got.AllocatedMB, got.LiveMB)
	if got.Failover.PeakMB > 0 {
		t.Logf("%s: a change of controller: %v", name, got.Failover)
	}
	return got
}

// serveLarge serves a cluster from a child process.
func serveLarge(t testing.TB, topics, partitions int) (stop func(), addr string) {
	t.Helper()
	cmd := childCommand(t, fmt.Sprintf("serve %d %d", topics, partitions))
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("reading the server's address: %v", err)
	}
	stop = func() {
		in.Close()
		_ = cmd.Wait()
	}
	return stop, strings.TrimSpace(line)
}

// serverChild prints the address of a new ZooKeeper server, which it runs until standard input ends.
func serverChild(topics, partitions int) error {
	store := server.NewStore(server.Options{})
	if err := store.Load(clusterOfSize(topics, partitions)); err != nil {
		return err
	}
	session, _ := store.CreateSession(time.Hour)
	result, _ := store.Apply(session, server.Create(model.ControllerPath, clitest.ControllerData(), server.Ephemeral))
	if result.Code != server.OK {
		return fmt.Errorf("create %s: %s", model.ControllerPath, result.Code)
	}

	addr, err := server.NewServer(store, server.ServerOptions{}).Listen("127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(addr)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}
