package cli

import (
	"os"
	"runtime/debug"
)

// Percentages for spareMemory.
const (
	observerGrowth = 30 // an observer makes little garbage once it has read the cluster
	answerGrowth   = 50 // for a command that prints an answer and exits
)

// spareMemory makes the garbage collector run before the heap has grown by that percentage;
// Go's own is 100. kstate often runs for days beside other programs, and most of what it
// reads at the start is soon garbage. GOGC overrides it.
func spareMemory(growth int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(growth)
	}
}
