package cost

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Allocations runs do, and returns how many objects and bytes the process has allocated
// meanwhile. Unlike testing.AllocsPerRun it runs do only once, so do may change things. No
// parallel test may call it.
func Allocations(do func()) (objects, bytes int) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return int(after.Mallocs - before.Mallocs), int(after.TotalAlloc - before.TotalAlloc)
}

// SkipUnderRace is for a test of how slices grow: with the race detector, slices.Grow allocates twice.
func SkipUnderRace(t testing.TB) {
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		t.Skip("the race detector changes what is allocated")
	}
}

// Peak returns the most memory that a running process has used, in MB. Don't take the peak from
// getrusage or ProcessState: there, Linux counts the process that started this one, too.
func Peak(pid int) (int, error) {
	file := fmt.Sprintf("/proc/%d/status", pid)
	text, err := os.ReadFile(file)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(text)) {
		if f := strings.Fields(line); f[0] == "VmHWM:" {
			kB, err := strconv.Atoi(f[1])
			return kB >> 10, err
		}
	}
	return 0, fmt.Errorf("%s has no VmHWM", file)
}
