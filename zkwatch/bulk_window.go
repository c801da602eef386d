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
	extra   int           // above nearBatches
	fastest time.Duration // the shortest time for an answer
	full    bool          // reads have waited for room
}

func (w *window) size() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return minWindowBatches + w.extra
}

// tryAdmit tells whether another batch may be sent.
func (w *window) tryAdmit(flying int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.full = flying >= minWindowBatches+w.extra
	return !w.full
}

// recordRoundTrip notes how long a batch has taken.
func (w *window) recordRoundTrip(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.fastest == 0 || took < w.fastest {
		w.fastest = took
	}
	switch {
	case took > 2*w.fastest:
		w.extra = max(w.extra-1, 0)
	case took < w.fastest*3/2 && w.full:
		w.extra = min(w.extra+1, maxWindowBatches-minWindowBatches)
	}
}
