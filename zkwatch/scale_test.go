package zkwatch

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file measures the memory and time that a Conn needs for a large cluster.

const typicalPartitionState = `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[1,2,3]}`

// loadTopics fills an empty server with topics of a realistic size. It returns the number of znodes
// at and below /brokers/topics.
func loadTopics(srv *testServer, topics, partitions int) int {
	znodes := []server.Znode{
		{Path: "/brokers"},
		{Path: "/brokers/topics"},
		{Path: "/controller_epoch", Data: []byte("1")},
	}
	for i := range topics {
		topic := fmt.Sprintf("/brokers/topics/topic-%04d", i)
		znodes = append(znodes,
			server.Znode{Path: topic, Data: []byte(strings.Repeat("x", 30*partitions))},
			server.Znode{Path: topic + "/partitions"})
		for j := range partitions {
			partition := fmt.Sprintf("%s/partitions/%d", topic, j)
			znodes = append(znodes,
				server.Znode{Path: partition},
				server.Znode{Path: partition + "/state", Data: []byte(typicalPartitionState)})
		}
	}
	must(srv.t, srv.store.Load(znodes))
	return len(znodes) - 2 // without /brokers and /controller_epoch
}

// countInitialChanges discards a mirror's changes up to Synced, and returns their number.
func countInitialChanges(mirror *Mirror) int {
	count := 0
	for changes := range mirror.Changes() {
		for _, change := range changes {
			if change.SyncStatus == Synced {
				return count
			}
			count++
		}
	}
	return count
}

func liveHeapBytes() int64 {
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its contents for one more cycle
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestMirrorDoesNotRetainZnodeData(t *testing.T) {
	srv := newTestServer(t)
	znodes := loadTopics(srv, 100, 100)
	conn := srv.connect(Options{})
	heapBefore := liveHeapBytes()

	mirror := startMirror(t, conn, MirrorOptions{Paths: []string{znode.TopicsPath}}).mirror
	if got := countInitialChanges(mirror); got != znodes {
		t.Errorf("got %d changes, want one for each of the %d znodes", got, znodes)
	}

	srv.takeRequests() // the recorded requests are on the same heap
	bytesPerZnode := (liveHeapBytes() - heapBefore) / int64(znodes)
	runtime.KeepAlive(mirror)
	t.Logf("%d bytes of heap per znode", bytesPerZnode)
	if bytesPerZnode > 300 {
		t.Errorf("got %d bytes of heap per znode, want at most 300", bytesPerZnode)
	}
}

// BenchmarkDo measures the time per operation, first with a call for each, then with all in one call.
func BenchmarkDo(b *testing.B) {
	const partitions = 1000
	srv := newTestServer(b)
	loadTopics(srv, 1, partitions)
	conn := srv.connect(Options{Gate: Controller()})
	statePath := func(i int) string {
		return fmt.Sprintf("/brokers/topics/topic-0000/partitions/%d/state", i%partitions)
	}

	b.Run("one get", func(b *testing.B) {
		for i := range b.N {
			conn.Do(newCall(getOp(statePath(i))))
		}
	})

	batches := []struct {
		name  string
		newOp func(path string) model.Op
	}{
		{"gets", getOp},
		{"exists", existsOp},
		{"fenced sets", func(path string) model.Op { return setOp(path, "x", anyVersion) }},
	}
	for _, batch := range batches {
		b.Run(batch.name, func(b *testing.B) {
			call := fencedCall(0)
			for i := range b.N {
				call.Ops = append(call.Ops, batch.newOp(statePath(i)))
			}
			b.ResetTimer()
			conn.Do(call)
		})
	}
}

// Mirrors 100,000 partitions from the in-process server.
func BenchmarkMirror100k(b *testing.B) {
	srv := newTestServer(b)
	znodes := loadTopics(srv, 1000, 100)
	conn := srv.connect(Options{})
	for b.Loop() {
		compareMirrorWithMultiRead(b, conn, znodes)
	}
}

// compareMirrorWithMultiRead logs how long a mirror's initial copy of all topics takes, and how long
// it takes to get the same znodes if their paths are known. Each time is the best of three.
func compareMirrorWithMultiRead(b *testing.B, conn *Conn, wantZnodes int) {
	b.Helper()
	roots := []string{znode.TopicsPath}

	// Read once before measuring, to warm up the server and to get the paths.
	znodes, err := conn.ReadTree(b.Context(), roots, nil)
	must(b, err)
	if len(znodes) != wantZnodes {
		b.Fatalf("ReadTree: got %d znodes, want %d", len(znodes), wantZnodes)
	}
	getAll := newCall()
	for _, node := range znodes {
		getAll.Ops = append(getAll.Ops, getOp(node.Path))
	}

	bestMultiRead := time.Hour
	bestMirror := time.Hour
	for range 3 {
		start := time.Now()
		conn.Do(getAll)
		bestMultiRead = min(bestMultiRead, time.Since(start))

		mirror, err := conn.Mirror(MirrorOptions{Paths: roots})
		must(b, err)
		start = time.Now()
		changes := countInitialChanges(mirror)
		bestMirror = min(bestMirror, time.Since(start))
		mirror.Close()
		if changes != wantZnodes {
			b.Fatalf("Mirror: got %d changes, want %d", changes, wantZnodes)
		}
	}

	b.Logf("%d znodes: plain multiRead %v, mirror %v (%.1f times as long; the aim is 5)",
		wantZnodes, bestMultiRead, bestMirror, float64(bestMirror)/float64(bestMultiRead))
}
