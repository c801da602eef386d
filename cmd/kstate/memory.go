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
var collectLate = sync.OnceFunc(func() {
	const firstAt, growth = 100 << 20, 45
	if os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(firstAt)
	runtime.AddCleanup(new(*int), func(growth int) { // after the first collection
		debug.SetGCPercent(growth)
		debug.SetMemoryLimit(math.MaxInt64)
	}, growth)
})
