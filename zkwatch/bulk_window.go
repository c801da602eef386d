package zkwatch

import (
	"sync"
	"time"
)

// The least and the most batches of a bulk read that may be in flight.
const (
	nearBatches = 4
	farBatches  = 32
)

// window is how many batches may be in flight. It grows only while they spend their time on the line, and
// not in a queue, so a far server is read quickly and a near or busy one is not flooded. TCP Vegas does the same.
type window struct {
	mu      sync.Mutex
	extra   int           // above nearBatches
	fastest time.Duration // the shortest time for an answer
	full    bool          // reads have waited for room
}

func (w *window) size() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return nearBatches + w.extra
}

// admits tells whether another batch may be sent.
func (w *window) admits(flying int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.full = flying >= nearBatches+w.extra
	return !w.full
}

// answered notes how long a batch has taken.
func (w *window) answered(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.fastest == 0 || took < w.fastest {
		w.fastest = took
	}
	switch {
	case took > 2*w.fastest:
		w.extra = max(w.extra-1, 0)
	case took < w.fastest*3/2 && w.full:
		w.extra = min(w.extra+1, farBatches-nearBatches)
	}
}
