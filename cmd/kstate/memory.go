package main

import (
	"cmp"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	runtimemetrics "runtime/metrics"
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

// allowance is the memory that a command may take before the garbage collector runs. A command that reads a
// cluster needs most of what it allocates to its end, so collecting a small heap is wasted work.
type allowance struct {
	bytes int64 // of the process, for 100,000 partitions; see expectZnodes
	// growth is for spareMemory, once the heap has outgrown the allowance or a collection has been asked for.
	growth int
	// garbage is how many bytes that growth may be at most, as long as that is leastGrowth; 0 for no such bound.
	garbage int64
	// first, if set, is the growth at first. It doubles with each collection, so that short work stays small, and
	// long work does not spend half its time collecting.
	first int
}

// leastGrowth keeps the collector from running all the time.
const leastGrowth = 15

// growthAt is the growth for a heap that keeps so many bytes.
func (a allowance) growthAt(live uint64) int {
	if a.garbage == 0 {
		return a.growth
	}
	return min(a.growth, max(leastGrowth, int(100*uint64(a.garbage)/max(live, 1))))
}

var (
	forAnswers = allowance{bytes: 100 << 20, growth: 45}
	// An audit keeps more, and the trials of its remedies make short-lived garbage beside that.
	forAudits = allowance{bytes: 128 << 20, growth: 60, garbage: 192 << 20, first: 20}
	// An observer asks for a collection when its start is over.
	forObservers = allowance{bytes: 200 << 20, growth: observerGrowth, garbage: 128 << 20}
)

// granted is the allowance of this process.
var granted struct {
	sync.Mutex
	allowance
	limit int64 // bytes, for the cluster at hand
	over  bool
}

// grant takes the place of a smaller allowance. GOGC and GOMEMLIMIT override it.
func (a allowance) grant() {
	granted.Lock()
	defer granted.Unlock()
	if granted.over || a.bytes <= granted.limit || memoryIsSet() {
		return
	}
	if granted.limit == 0 {
		afterCollection(reviewAllowance)
	}
	granted.allowance, granted.limit = a, a.bytes
	debug.SetMemoryLimit(a.bytes)
	debug.SetGCPercent(-1)
}

func memoryIsSet() bool { return os.Getenv("GOGC") != "" || os.Getenv("GOMEMLIMIT") != "" }

func afterCollection(do func()) {
	runtime.AddCleanup(new(*int), func(struct{}) { do() }, struct{}{})
}

// reviewAllowance ends the allowance when spareMemory would collect less often.
func reviewAllowance() {
	granted.Lock()
	defer granted.Unlock()
	live, goal, asked := heapSizes()
	most := granted.growthAt(live)
	growth := min(cmp.Or(granted.first, most), most)
	if asked == 0 && live+live*uint64(growth)/100 < goal {
		afterCollection(reviewAllowance)
		return
	}
	granted.over = true
	backOff(growth, most)
	keepToMost()
}

// mostBytes is the largest allowance, with which a million partitions fit into 1.5 GB.
const mostBytes = 1400 << 20

// keepToMost limits the process to mostBytes, except while the collector would have to run all the time for that.
// Without a limit, Go is slow to give back the pages of a burst, such as a change of controller. granted must be locked.
func keepToMost() {
	debug.SetMemoryLimit(mostBytes)
	if live, goal, _ := heapSizes(); goal < live+live/20 {
		debug.SetMemoryLimit(math.MaxInt64)
	}
	afterCollection(func() {
		granted.Lock()
		defer granted.Unlock()
		if granted.over {
			keepToMost()
		}
	})
}

// heapSizes are what the last collection has left, the size at which the next one ends, and how many were asked for.
func heapSizes() (live, goal, asked uint64) {
	samples := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/goal:bytes"}, {Name: "/gc/cycles/forced:gc-cycles"}}
	runtimemetrics.Read(samples)
	return samples[0].Value.Uint64(), samples[1].Value.Uint64(), samples[2].Value.Uint64()
}

// backOff is spareMemory with a growth that doubles after each collection.
func backOff(growth, most int) {
	spareMemory(min(growth, most))
	if growth < most {
		afterCollection(func() { backOff(2*growth, most) })
	}
}

// expectZnodes raises the allowance in proportion to the cluster, so that ten times the partitions do not
// take more collections as well.
func expectZnodes(n int) {
	const usualZnodes = 205_000 // 100,000 partitions have so many
	granted.Lock()
	defer granted.Unlock()
	limit := min(granted.bytes*int64(n)/usualZnodes, mostBytes)
	if !granted.over && limit > granted.limit+granted.limit/50 { // each change stops the world
		granted.limit = limit
		debug.SetMemoryLimit(limit)
	}
}

// expectCopy allows what a copy of so many znodes in the lab will keep anyway, beside what the process has.
func expectCopy(znodes int) {
	const bytesPerZnode = 2300
	granted.Lock()
	defer granted.Unlock()
	if !ownsProcess || memoryIsSet() {
		return
	}
	samples := []runtimemetrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	runtimemetrics.Read(samples)
	limit := int64(samples[0].Value.Uint64()-samples[1].Value.Uint64()) + int64(znodes)*bytesPerZnode
	if granted.over || granted.limit == 0 {
		granted.over, granted.limit, granted.growth = false, 0, debug.SetGCPercent(-1)
		afterCollection(reviewAllowance)
	}
	granted.limit = max(granted.limit, limit)
	debug.SetMemoryLimit(granted.limit)
}

// collectRarely is for work that keeps little and makes gigabytes of garbage: it allows 64 MB more of that.
// A higher percentage would have no such bound. The ballast is never touched, so it takes no memory itself.
func collectRarely() (end func()) {
	ballast := make([]byte, 64<<20)
	return func() { runtime.KeepAlive(ballast) }
}
