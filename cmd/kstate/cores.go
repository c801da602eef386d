package main

import (
	"os"
	"runtime"
)

// ownsProcess is false where commands run side by side, as in tests.
var ownsProcess bool

// useOneCore is for work that is done one thing after the other. On two cores it ended no sooner, and the
// garbage collector on the second took a quarter more CPU. GOMAXPROCS overrides it.
func useOneCore() {
	if ownsProcess && os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1)
	}
}
