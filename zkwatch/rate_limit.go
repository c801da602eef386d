package zkwatch

import (
	"math"
	"sync"
	"time"
)

// A rateLimiter spaces out bulk reads to enforce Options.ReadRate.
type rateLimiter struct {
	perSecond int // 0 means no limit

	mu       sync.Mutex
	nextFree time.Time // when the next read may be sent
}

// burst returns the most reads that may be sent at once, which is a tenth of a second's worth.
func (r *rateLimiter) burst() int {
	if r.perSecond <= 0 {
		return math.MaxInt
	}
	return max(r.perSecond/10, 1)
}

// reserve reserves n reads and returns how long to wait before sending them. The wait depends only
// on earlier reservations. These n reads delay the next one.
func (r *rateLimiter) reserve(n int) time.Duration {
	if r.perSecond <= 0 {
		return 0
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	now := time.Now()
	if r.nextFree.Before(now) {
		r.nextFree = now
	}
	wait := r.nextFree.Sub(now)
	r.nextFree = r.nextFree.Add(time.Duration(n) * time.Second / time.Duration(r.perSecond))
	return wait
}
