package observe

import (
	"slices"
)

const (
	// electionPeriod is over how many ms elections are counted.
	electionPeriod = 10_000
	// maxElections is how many may be within that time. If no controller can start, there are
	// up to 200 in a second.
	maxElections = 5
	// electionGrain is the least distance of two entries, in ms.
	electionGrain = 100
)

// A crashLoopDetector detects that controllers are repeatedly being elected, failing to start and
// resigning. During such a loop, /controller still names a broker about half the time.
type crashLoopDetector struct {
	terms    []termAt // of the last electionPeriod, oldest first
	unstable bool
}

type termAt struct {
	at    int64
	epoch int32
}

// note records the current controller epoch, discards entries older than electionPeriod and updates
// e.unstable.
func (e *crashLoopDetector) note(epoch int32, at int64) {
	if n := len(e.terms); epoch >= 0 && (n == 0 || epoch != e.terms[n-1].epoch && at-e.terms[n-1].at >= electionGrain) {
		e.terms = append(e.terms, termAt{at, epoch})
	}
	e.terms = slices.DeleteFunc(e.terms, func(t termAt) bool { return at-t.at > electionPeriod })
	e.unstable = e.count(epoch) >= maxElections
}

func (e *crashLoopDetector) count(epoch int32) int {
	if len(e.terms) == 0 {
		return 0
	}
	return int(epoch - e.terms[0].epoch)
}
