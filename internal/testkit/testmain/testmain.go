package testmain

import (
	"flag"
	"runtime"
	"strconv"
	"testing"
)

// ballast is memory that is never touched, and only makes the heap look larger. Each ZooKeeper client
// allocates megabytes of buffers, so a small heap is collected again for nearly every connection.
const ballast = 128 << 20

// Run is m.Run, for TestMain. A test of a cluster mostly waits, so parallel may be more than there are
// processors; -parallel overrides it. Benchmarks get the heap as it is.
func Run(m *testing.M, parallel int) int {
	if err := flag.Set("test.parallel", strconv.Itoa(parallel)); err != nil {
		panic(err)
	}
	flag.Parse()
	if flag.Lookup("test.bench").Value.String() == "" {
		defer runtime.KeepAlive(make([]byte, ballast))
	}
	return m.Run()
}
