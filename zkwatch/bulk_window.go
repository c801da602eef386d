package zkwatch

import (
	"sync"
	"time"
)

// The minimum and maximum window sizes for a bulk read, in batches.
const (
	minWindowBatches = 4
	maxWindowBatches = 32
)

// A window limits the number of batches in flight. As in TCP Vegas, it grows only while response
// times show no sign of queueing. A distant server is therefore read quickly, but a nearby or busy
// one isn't flooded.
type window struct {
	mu      sync.Mutex
	extra   int           // how far the size exceeds minWindowBatches
	fastest time.Duration // the shortest round trip so far, which stands for a server with no queue
	full    bool          // the last call to tryAdmit found no room
}

// size returns the number of batches that may be in flight.
func (w *window) size() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return minWindowBatches + w.extra
}

// tryAdmit reports whether there is room for another batch. It also records the outcome, because
// the window grows only while it is holding batches back.
func (w *window) tryAdmit(inFlight int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.full = inFlight >= minWindowBatches+w.extra
	return !w.full
}

// recordRoundTrip adjusts the window's size, given the time that a batch has taken.
func (w *window) recordRoundTrip(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.fastest == 0 || took < w.fastest {
		w.fastest = took
	}

	queueing := took > 2*w.fastest
	prompt := took < w.fastest*3/2
	switch {
	case queueing:
		w.extra = max(w.extra-1, 0)
	case prompt && w.full:
		w.extra = min(w.extra+1, maxWindowBatches-minWindowBatches)
	}
}
