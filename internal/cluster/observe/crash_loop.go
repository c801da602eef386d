package observe

import (
	"slices"
)

const (
	// A crash loop is at least crashLoopElections elections within electionWindowMillis. If no
	// controller can start, there are up to 200 in a second.
	crashLoopElections   = 5
	electionWindowMillis = 10_000

	// sampleSpacingMillis is the shortest time between two samples, which limits their number.
	sampleSpacingMillis = 100
)

// A crashLoopDetector detects that controllers are repeatedly being elected, failing to start and
// resigning. During such a loop, /controller still names a broker about half the time. But each
// election increments the controller epoch, so the detector measures how fast the epoch grows.
type crashLoopDetector struct {
	samples  []epochSample // those within the window, oldest first
	unstable bool          // a crash loop is under way, as of the last update
}

type epochSample struct {
	at    int64 // Unix milliseconds
	epoch int32
}

// update takes the controller epoch at the given time into account, and sets d.unstable.
func (d *crashLoopDetector) update(epoch int32, now int64) {
	if d.needsSample(epoch, now) {
		d.samples = append(d.samples, epochSample{at: now, epoch: epoch})
	}
	d.samples = slices.DeleteFunc(d.samples, func(s epochSample) bool { return now-s.at > electionWindowMillis })

	d.unstable = d.recentElections(epoch) >= crashLoopElections
}

func (d *crashLoopDetector) needsSample(epoch int32, now int64) bool {
	if epoch < 0 { // the epoch is unknown
		return false
	}
	if len(d.samples) == 0 {
		return true
	}
	last := d.samples[len(d.samples)-1]
	return epoch != last.epoch && now-last.at >= sampleSpacingMillis
}

// recentElections returns the number of elections since the oldest sample, given the current epoch.
func (d *crashLoopDetector) recentElections(epoch int32) int {
	if len(d.samples) == 0 {
		return 0
	}
	return int(epoch - d.samples[0].epoch)
}
