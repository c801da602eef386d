package server

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func TestLimitsRejectWithQuotaExceeded(t *testing.T) {
	store := newTestStore(t, func(o *Options) { o.Limits = Limits{Nodes: 5, Bytes: 200, Watches: 1} })

	// A new store has four built-in znodes, so there is room for one more.
	mustApply(t, store, Create("/a", nil, Persistent))
	checkApplyFails(t, store, Create("/b", nil, Persistent), QuotaExceeded)

	// Both data and ACLs count as bytes.
	longACL := aclOf(PermAll, "digest", "user:"+strings.Repeat("h", 200))
	checkApplyFails(t, store, Set("/a", make([]byte, 200), AnyVersion), QuotaExceeded)
	checkApplyFails(t, store, Op{Kind: OpSetACL, Path: "/a", ACL: longACL, Version: AnyVersion}, QuotaExceeded)

	// The limit on watches counts paths.
	watcher := &eventRecorder{}
	checkEqual(t, "first watch", store.setWatch(watcher, "/a", DataWatch), OK)
	checkEqual(t, "second watch on the same path", store.setWatch(watcher, "/a", ChildWatch), OK)
	checkEqual(t, "watch on a second path", store.setWatch(watcher, "/z", ExistsWatch), QuotaExceeded)
}

func TestZnodesAreSmall(t *testing.T) {
	if testing.Short() {
		t.Skip("measures the heap with 300,000 znodes: not in -short")
	}
	store := newTestStore(t)
	data := []byte("x")
	heapBefore := liveHeapBytes()

	// Build a tree shaped like Kafka's, with 1,000 topics of 300 znodes each.
	for i := range 1000 {
		topic := fmt.Sprintf("/t%04d", i)
		mustApply(t, store, Create(topic, data, Persistent))
		mustApply(t, store, Create(topic+"/partitions", nil, Persistent))
		for j := range 149 {
			partition := fmt.Sprintf("%s/partitions/%d", topic, j)
			mustApply(t, store, Create(partition, nil, Persistent))
			mustApply(t, store, Create(partition+"/state", data, Persistent))
		}
	}

	bytesPerZnode := float64(liveHeapBytes()-heapBefore) / float64(store.Len())
	t.Logf("%d znodes, %.0f bytes each", store.Len(), bytesPerZnode)
	if bytesPerZnode > 350 {
		t.Errorf("got %.0f bytes per znode, want at most 350", bytesPerZnode)
	}
}

func liveHeapBytes() uint64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}
