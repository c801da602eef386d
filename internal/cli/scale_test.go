//go:build unix

package cli

import (
	"testing"
	"time"

	"kstate/internal/testkit/cost"
)

// These tests and benchmarks measure kstate on large clusters (see large_cluster_test.go). The
// ZooKeeper server and the observer each run in a child process (see child_process_test.go).

func TestAuditAllocationsGrowLinearly(t *testing.T) {
	const (
		partitionsPerTopic = 100
		deadBroker         = 2 // gives the audit something to find
	)
	allocationsFor := func(partitions int) int {
		znodes := clusterOfSize(partitions/partitionsPerTopic, partitionsPerTopic)
		tree := writeTree(t, treeOf(withoutBroker(znodes, deadBroker)))
		objects, _ := cost.Allocations(func() { mustRunOnTree(t, tree, "audit", "partition") })
		return objects
	}

	small := allocationsFor(500)
	large := allocationsFor(5000)

	t.Logf("%d allocations for 500 partitions, %d for 5,000", small, large)
	if large > 12*small {
		t.Errorf("got %d allocations for ten times the partitions, want at most 12 times %d", large, small)
	}
	if large > 100*5000 {
		t.Errorf("got %d allocations for 5,000 partitions, want at most 100 each", large)
	}
}

// BenchmarkObservingALargeCluster measures kstate observe. Each case is named TOPICSxPARTITIONS.
func BenchmarkObservingALargeCluster(b *testing.B) {
	b.Run("1000x100", func(b *testing.B) {
		stop, addr := serveLarge(b, scaleTopics, scalePartitions)
		defer stop()
		for b.Loop() {
			compareObserverWithBareRead(b, addr)
		}
	})
	b.Run("50000x2", func(b *testing.B) {
		benchmarkDashboardMemory(b, 50_000, 2, childJob{Kind: observeJob, Screen: largeScreen})
	})
	b.Run("10000x100", func(b *testing.B) {
		benchmarkDashboardMemory(b, 10_000, 100, childJob{Kind: observeJob, Screen: largeScreen, Failover: true})
	})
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

// compareObserverWithBareRead observes the largeCluster at addr, with and without the dashboard. It compares
// the loading time with a "bare read", which fetches the same znodes without decoding them.
//
// The figures depend on the machine, so they are only logged. Good ones are: progress shown within 1 s,
// the cluster loaded in the time of five bare reads, a peak of 300 MB, and 1% of a core at rest.
func compareObserverWithBareRead(t testing.TB, addr string) {
	t.Helper()
	var paths []string
	for _, z := range largeCluster() {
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
