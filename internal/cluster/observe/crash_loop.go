package observe

import (
	"slices"
)

const (
	// electionWindowMillis is over how many ms elections are counted.
	electionWindowMillis = 10_000
	// crashLoopElections is how many may be within that time. If no controller can start, there are
	// up to 200 in a second.
	crashLoopElections = 5
	// sampleSpacingMillis is the least distance of two entries, in ms.
	sampleSpacingMillis = 100
)

// A crashLoopDetector detects that controllers are repeatedly being elected, failing to start and
// resigning. During such a loop, /controller still names a broker about half the time.
type crashLoopDetector struct {
	terms    []termAt // of the last electionWindowMillis, oldest first
	unstable bool
}

type termAt struct {
	at    int64
	epoch int32
}

// update records the current controller epoch, discards entries older than electionWindowMillis and updates
// e.unstable.
func (e *crashLoopDetector) update(epoch int32, at int64) {
	if n := len(e.terms); epoch >= 0 && (n == 0 || epoch != e.terms[n-1].epoch && at-e.terms[n-1].at >= sampleSpacingMillis) {
		e.terms = append(e.terms, termAt{at, epoch})
	}
	e.terms = slices.DeleteFunc(e.terms, func(t termAt) bool { return at-t.at > electionWindowMillis })
	e.unstable = e.recentElections(epoch) >= crashLoopElections
}

func (e *crashLoopDetector) recentElections(epoch int32) int {
	if len(e.terms) == 0 {
		return 0
	}
	return int(epoch - e.terms[0].epoch)
}
