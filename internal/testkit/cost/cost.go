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

// Allocations calls do, and returns how many objects and bytes the process allocated meanwhile.
// Unlike testing.AllocsPerRun, it calls do only once, so do may have side effects. Don't use it in a
// parallel test.
func Allocations(do func()) (objects, bytes int) {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	do()
	runtime.ReadMemStats(&after)
	return int(after.Mallocs - before.Mallocs), int(after.TotalAlloc - before.TotalAlloc)
}

// SkipUnderRace skips the test if the race detector is on. Use it in tests of how slices grow, because
// slices.Grow then allocates twice.
func SkipUnderRace(t testing.TB) {
	raceEnabled := debug.BuildSetting{Key: "-race", Value: "true"}
	if info, ok := debug.ReadBuildInfo(); ok && slices.Contains(info.Settings, raceEnabled) {
		t.Skip("the race detector changes what is allocated")
	}
}

// Peak returns the peak resident memory of a running process, in MB. It reads /proc, because the peak
// that Linux reports through getrusage and ProcessState includes that of the parent process.
func Peak(pid int) (int, error) {
	file := fmt.Sprintf("/proc/%d/status", pid)
	text, err := os.ReadFile(file)
	if err != nil {
		return 0, err
	}

	for line := range strings.Lines(string(text)) {
		if fields := strings.Fields(line); fields[0] == "VmHWM:" {
			kB, err := strconv.Atoi(fields[1])
			return kB >> 10, err
		}
	}
	return 0, fmt.Errorf("%s has no VmHWM", file)
}
