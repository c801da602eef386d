package cli

import (
	"os"
	"runtime/debug"
)

// Percentages for setGCPercent.
const (
	observerGCPercent = 30 // an observer makes little garbage once it has read the cluster
	queryGCPercent    = 50 // for a command that prints an answer and exits
)

// setGCPercent makes the garbage collector run before the heap has grown by that percentage;
// Go's own is 100. kstate often runs for days beside other programs, and most of what it
// reads at the start is soon garbage. GOGC overrides it.
func setGCPercent(growth int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(growth)
	}
}
