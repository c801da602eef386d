//go:build unix

package cli

import (
	"fmt"
	"testing"
	"time"

	"kstate/internal/testkit/cost"
)

// These tests and benchmarks measure kstate on large clusters (see large_cluster_test.go). The
// ZooKeeper server and the observer each run in a child process (see child_process_test.go).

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
				got := observeOnce(b, "the dashboard at 160x50", largeScreen, addr)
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
		name   string
		screen screenSize
	}{
		{"the dashboard at 160x50", largeScreen},
		{"--headless", noScreen},
	}
	for _, mode := range modes {
		got := observeOnce(t, mode.name, mode.screen, addr)
		ratio := float64(got.WholeMillis) / (1000 * bare.Seconds())
		t.Logf("%s: the whole picture takes %.1f bare multiReads", mode.name, ratio)
		if want := scaleTopics * scalePartitions; got.Partitions != want {
			t.Errorf("%s: got %d partitions online, want %d", mode.name, got.Partitions, want)
		}
	}
}

// observeOnce runs an observer in a child process and logs its figures.
func observeOnce(t testing.TB, name string, screen screenSize, addr string) observerCost {
	t.Helper()
	var got observerCost
	runChild(t, childJob{Kind: observeJob, ZooKeeper: addr, Screen: screen}, &got)

	t.Logf("%s: first screen after %d ms, whole picture after %d ms and %d frames, followed after %d ms, peak %d MB, idle %.1f%% of a core",
		name, got.FirstMillis, got.WholeMillis, got.Frames, got.FollowMillis, got.PeakMB, 100*got.Idle)
	t.Logf("%s: until then %d ms of CPU, and %d allocations of %d MB; %d MB are kept",
		name, got.CPUMillis, got.Allocations, got.AllocatedMB, got.LiveMB)
	if got.Failover.PeakMB > 0 {
		t.Logf("%s: a change of controller: %v", name, got.Failover)
	}
	return got
}
