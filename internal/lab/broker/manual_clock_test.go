package broker

import (
	"sync"
	"time"

	"kstate/internal/util/clock"
)

// startTime is where a manualClock starts. Tests without a clock use it as the current time.
var startTime = time.Unix(1700000000, 0)

// A manualClock is a Clock that stands still until the test calls advance.
type manualClock struct {
	*clock.Clock // nil; provides the methods of Clock that aren't defined here

	mu     sync.Mutex
	now    time.Time
	timers map[int]manualTimer // by ID
	lastID int
}

type manualTimer struct {
	due  time.Time
	fire func()
}

func newManualClock() *manualClock {
	return &manualClock{now: startTime, timers: map[int]manualTimer{}}
}

func (c *manualClock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *manualClock) AfterFunc(d time.Duration, fire func()) (stop func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastID++
	id := c.lastID
	c.timers[id] = manualTimer{due: c.now.Add(d), fire: fire}

	return func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, pending := c.timers[id]
		delete(c.timers, id)
		return pending
	}
}

// advance moves the clock forward by d and fires the timers that become due, in order. That
// includes the timers that are set along the way.
func (c *manualClock) advance(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()

	end := c.now.Add(d)
	for {
		id, timer, ok := c.firstTimer()
		if !ok || timer.due.After(end) {
			break
		}
		delete(c.timers, id)
		if timer.due.After(c.now) {
			c.now = timer.due
		}

		// The timer's function may use the clock.
		c.mu.Unlock()
		timer.fire()
		c.mu.Lock()
	}
	c.now = end
}

// firstTimer returns the timer that is due first. Ties go to the timer that was set first.
func (c *manualClock) firstTimer() (firstID int, first manualTimer, ok bool) {
	for id, timer := range c.timers {
		winsTie := timer.due.Equal(first.due) && id < firstID
		if !ok || timer.due.Before(first.due) || winsTie {
			firstID = id
			first = timer
			ok = true
		}
	}
	return firstID, first, ok
}
