package main

import (
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
)

// observerGrowth is for spareMemory. An observer makes little garbage once it has read the cluster.
const observerGrowth = 30

// spareMemory makes the garbage collector run before the heap has grown by that percentage;
// Go's own is 100. kstate often runs for days beside other programs, and most of what it
// reads at the start is soon garbage. GOGC overrides it.
func spareMemory(growth int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(growth)
	}
}

// collectLate is spareMemory for a command that reads a cluster and ends. Nearly all that it allocates at first
// it needs to its end, so collecting while the heap is small is wasted work: it took a third of the time.
var collectLate = sync.OnceFunc(func() { collectFrom(100<<20, 45) })

// collectAsObserver is the same for one that goes on. An observer asks for a collection when its start is over.
var collectAsObserver = sync.OnceFunc(func() { collectFrom(200<<20, observerGrowth) })

// collectFrom is spareMemory, but the first collection waits until the process has that many bytes, or more
// if a larger cluster is found: see expectZnodes.
func collectFrom(bytes int64, growth int) {
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(bytes)
	firstCollection.Lock()
	defer firstCollection.Unlock()
	firstCollection.usual, firstCollection.at = bytes, bytes
	runtime.AddCleanup(new(*int), func(growth int) { // after the first collection
		firstCollection.Lock()
		defer firstCollection.Unlock()
		firstCollection.usual = 0
		debug.SetGCPercent(growth)
		debug.SetMemoryLimit(math.MaxInt64)
	}, growth)
}

// collectOften is for a command that has all that it keeps, and goes on to make short-lived garbage beside
// that. As long as there was no collection, the process is too small for it to matter.
func collectOften() {
	const growth = 20
	var stats debug.GCStats
	if debug.ReadGCStats(&stats); stats.NumGC > 0 {
		spareMemory(growth)
	}
}

// firstCollection is when that is due, in bytes of the process.
var firstCollection struct {
	sync.Mutex
	usual int64 // for usualZnodes; 0 if it is not being waited for
	at    int64
}

// expectZnodes puts the first collection off in proportion to the cluster, so that ten times the partitions do not
// take more collections as well.
func expectZnodes(n int) {
	const usualZnodes, latest = 205_000, 1000 << 20 // 100,000 partitions have so many
	first := &firstCollection
	first.Lock()
	defer first.Unlock()
	if at := min(first.usual*int64(n)/usualZnodes, latest); at > first.at+first.at/50 { // each change stops the world
		first.at = at
		debug.SetMemoryLimit(at)
	}
}

// collectRarely is for work that keeps little and makes gigabytes of garbage: it allows 64 MB more of that.
// A higher percentage would have no such bound. The ballast is never touched, so it takes no memory itself.
func collectRarely() (end func()) {
	ballast := make([]byte, 64<<20)
	return func() { runtime.KeepAlive(ballast) }
}
