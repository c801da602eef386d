package cli

import (
	"os"
	"runtime/debug"
)

// The percentages for setGCPercent. Go's default is 100.
const (
	observerGCPercent = 30 // an observer makes little garbage once it has read the cluster
	bundleGCPercent   = 30 // most of its memory is the history, which stays until the end
	labCopyGCPercent  = 45 // the process holds a large cluster's ZooKeeper, brokers and controller
	queryGCPercent    = 50 // for a command that prints a result and exits
	controlGCPercent  = 60 // a takeover has to be quick, too
)

// setGCPercent makes the garbage collector run once the heap has grown by the given percentage,
// unless GOGC is set. A low value saves memory: kstate often runs for days next to other programs,
// and most of what it reads at the start soon becomes garbage.
func setGCPercent(percent int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(percent)
	}
}
