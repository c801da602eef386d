//go:build unix

package cli

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/testkit/cost"
	"kstate/internal/zk/server"
)

// These tests and benchmarks measure kstate on large clusters (see large_cluster_test.go). The
// ZooKeeper server and the observer each run in a child process (see child_process_test.go).

func TestAuditAllocationsGrowLinearly(t *testing.T) {
	const (
		partitionsPerTopic = 100
		deadBroker         = 2 // gives the audit something to find

		smallSize, largeSize = 500, 5000 // partitions
		maxGrowth            = 12        // ten times the partitions, and some slack
		maxPerPartition      = 100
	)
	audit := measuredCommand{line: "audit", wantStdout: "partition"}
	allocationsFor := func(partitions int) int {
		znodes := clusterOfSize(partitions/partitionsPerTopic, partitionsPerTopic)
		tree := writeTree(t, treeOf(withoutBroker(znodes, deadBroker)))
		objects, _ := cost.Allocations(func() { mustRunOnTree(t, tree, audit) })
		return objects
	}

	small := allocationsFor(smallSize)
	large := allocationsFor(largeSize)

	t.Logf("%d allocations for %d partitions, %d for %d", small, smallSize, large, largeSize)
	if large > maxGrowth*small {
		t.Errorf("got %d allocations for ten times the partitions, want at most %d times %d", large, maxGrowth, small)
	}
	if large > maxPerPartition*largeSize {
		t.Errorf("got %d allocations for %d partitions, want at most %d each", large, largeSize, maxPerPartition)
	}
}

// BenchmarkObservingALargeCluster measures kstate observe. Each case is named after its cluster's size,
// TOPICSxPARTITIONS.
func BenchmarkObservingALargeCluster(b *testing.B) {
	b.Run(fmt.Sprintf("%dx%d", scaleTopics, scalePartitions), benchmarkLoadingTime)
	b.Run("50000x2", benchmarkMemoryWithManySmallTopics)
	b.Run("10000x100", benchmarkMemoryDuringFailover)
}

func benchmarkLoadingTime(b *testing.B) {
	stop, addr := serveLarge(b, scaleTopics, scalePartitions)
	defer stop()
	served := largeCluster() // the znodes of that size
	for b.Loop() {
		compareObserverWithBareRead(b, addr, served)
	}
}

func benchmarkMemoryWithManySmallTopics(b *testing.B) {
	const topics, partitionsPerTopic = 50_000, 2
	benchmarkDashboardMemory(b, topics, partitionsPerTopic, childJob{Kind: observeJob, Screen: largeScreen})
}

func benchmarkMemoryDuringFailover(b *testing.B) {
	const topics, partitionsPerTopic = 10_000, 100
	job := childJob{Kind: observeJob, Screen: largeScreen, Failover: true}
	benchmarkDashboardMemory(b, topics, partitionsPerTopic, job)
}

// benchmarkDashboardMemory runs an observer's job on a new cluster, and fails if it needs too much memory.
func benchmarkDashboardMemory(b *testing.B, topics, partitionsPerTopic int, job childJob) {
	const maxMB = 2500
	stop, addr := serveLarge(b, topics, partitionsPerTopic)
	defer stop()
	job.ZooKeeper = addr

	for b.Loop() {
		got := runObserverAndLog(b, "the dashboard at 160x50", job)
		if want := topics * partitionsPerTopic; got.Partitions != want {
			b.Errorf("got %d partitions online, want %d", got.Partitions, want)
		}
		if peak := max(got.PeakMB, got.Failover.PeakMB); peak > maxMB {
			b.Errorf("got a peak of %d MB, want at most %d", peak, maxMB)
		}
	}
}

// compareObserverWithBareRead observes the cluster at addr, with and without the dashboard. It compares
// the loading time with a "bare read", which fetches the served znodes without decoding them.
// The cluster must have scaleTopics topics with scalePartitions partitions each.
//
// The figures depend on the machine, so they are only logged. Good ones are: progress shown within 1 s,
// the cluster loaded in the time of five bare reads, a peak of 300 MB, and 1% of a core at rest.
func compareObserverWithBareRead(t testing.TB, addr string, served []server.Znode) {
	t.Helper()
	var paths []string
	for _, z := range served {
		paths = append(paths, z.Path)
	}
	bareMultiRead(t, addr, paths[:1000]) // warms the server up
	bare := bareMultiRead(t, addr, paths)
	t.Logf("a bare read of %d znodes takes %v", len(paths), bare.Round(time.Millisecond))

	modes := []struct {
		name   string
		screen screenSize
	}{
		{"the dashboard at 160x50", largeScreen},
		{"--headless", noScreen},
	}
	for _, mode := range modes {
		got := runObserverAndLog(t, mode.name, childJob{Kind: observeJob, ZooKeeper: addr, Screen: mode.screen})
		loading := time.Duration(got.LoadedMillis) * time.Millisecond
		t.Logf("%s: loading takes as long as %.1f bare reads", mode.name, loading.Seconds()/bare.Seconds())
		if want := scaleTopics * scalePartitions; got.Partitions != want {
			t.Errorf("%s: got %d partitions online, want %d", mode.name, got.Partitions, want)
		}
	}
}

// runObserverAndLog runs an observer in a child process (observer_child_test.go) and logs its figures.
func runObserverAndLog(t testing.TB, name string, job childJob) observerCost {
	t.Helper()
	var got observerCost
	runChild(t, job, &got)

	t.Logf("%s: shows progress after %d ms, has loaded the cluster after %d ms, follows the controller after %d ms",
		name, got.ProgressMillis, got.LoadedMillis, got.FollowingMillis)
	t.Logf("%s: until then %d frames, %d ms of CPU, and %d allocations of %d MB",
		name, got.Frames, got.CPUMillis, got.Allocations, got.AllocatedMB)
	t.Logf("%s: peak %d MB; at rest, a heap of %d MB and %.1f%% of a core", name, got.PeakMB, got.LiveMB, 100*got.Idle)
	if job.Failover {
		t.Logf("%s: following a controller failover: %v", name, got.Failover)
	}
	return got
}
