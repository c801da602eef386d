package testmain

import (
	"flag"
	"runtime"
	"strconv"
	"testing"
)

// ballastBytes is the size of an allocation that is never touched and only makes the heap look larger.
// Each ZooKeeper client allocates megabytes of buffers, so a small heap would be collected for nearly
// every connection.
const ballastBytes = 128 << 20

// Run replaces m.Run in a TestMain. parallel is the default for -parallel. It may exceed the number of
// processors, because tests of a cluster mostly wait. Benchmarks run without the ballast.
func Run(m *testing.M, parallel int) int {
	if err := flag.Set("test.parallel", strconv.Itoa(parallel)); err != nil {
		panic(err)
	}
	flag.Parse()

	if flag.Lookup("test.bench").Value.String() == "" {
		defer runtime.KeepAlive(make([]byte, ballastBytes))
	}
	return m.Run()
}
