package zkwatch

import (
	"sync"
	"time"
)

// The minimum and maximum window sizes for a bulk read, in batches.
const (
	nearBatches = 4
	farBatches  = 32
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
