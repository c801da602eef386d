package clock

import (
	"runtime/metrics"
	"sync"
	"time"
)

const (
	// Allowance is the most time that one piece of work takes, however long the machine needs for it.
	// It is not 0, so that an endless series of them still runs into a timeout.
	Allowance = 10 * time.Millisecond
	// beat is how often a clock checks the wall time while it has work or alarms.
	beat = 40 * time.Millisecond
	// longestStep is the most that a clock advances between two checks of the wall time. The
	// process is assumed to have been suspended for the rest of a longer gap.
	longestStep = beat * 3 / 2
	// stuckAfter is after how many beats in a row, with nothing running, work counts as stuck.
	stuckAfter = 10
)

// A Clock measures time but pauses while the process is suspended or busy with work marked by
// [Clock.Work]. It is safe for concurrent use. It doesn't need to be closed, because it is idle
// when it has no work or timers.
type Clock struct {
	running func() bool // another goroutine runs, or could

	mu        sync.Mutex
	now       time.Time
	looked    time.Time // on the wall, when now was last set
	work      []*work   // oldest first; the first one is not done
	alarms    map[*alarm]struct{}
	timer     *time.Timer
	wakesAt   time.Time // on the wall; zero if the timer is not set
	idleBeats int
}

type work struct {
	until time.Time // the clock goes no further before it is done
	done  bool
}

type alarm struct {
	at   time.Time
	ring func()
}

// New returns a Clock that starts at the current wall time.
func New() *Clock {
	now := time.Now()
	return &Clock{running: othersRun, now: now, looked: now, alarms: map[*alarm]struct{}{}}
}

// Now returns the clock's current time, which never decreases.
func (c *Clock) Now() time.Time {
	if c == nil {
		return time.Now()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()
	return c.now
}

// Behind returns how far the clock lags behind wall time.
func (c *Clock) Behind() time.Duration {
	if c == nil {
		return 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()
	return c.looked.Sub(c.now)
}

// Work pauses the clock for a piece of work and returns a function to call when the work is
// finished. The clock advances by at most [Allowance] during the work, but resumes if the work
// appears to be stuck. It is safe to call done more than once.
func (c *Clock) Work() (done func()) {
	if c == nil {
		return func() {}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()
	w := &work{until: c.now.Add(Allowance)}
	c.work = append(c.work, w)
	c.wakeIn(beat)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.advance()
		w.done = true
		for len(c.work) > 0 && c.work[0].done {
			c.work, c.idleBeats = c.work[1:], 0
		}
	}
}

// AfterFunc is like [time.AfterFunc] but measures d on c. The stop function returns false if the
// timer has already fired or been stopped.
func (c *Clock) AfterFunc(d time.Duration, ring func()) (stop func() bool) {
	if c == nil {
		return time.AfterFunc(d, ring).Stop
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()
	a := &alarm{c.now.Add(d), ring}
	c.alarms[a] = struct{}{}
	c.wakeIn(c.waitFor(a))
	return func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, set := c.alarms[a]
		delete(c.alarms, a)
		return set
	}
}

// advance adds the time that has elapsed since the wall time was last checked.
func (c *Clock) advance() {
	wall := time.Now()
	step := wall.Sub(c.looked)
	if !c.wakesAt.IsZero() {
		step = min(step, longestStep)
	}
	if c.now, c.looked = c.now.Add(step), wall; c.outOfReach(c.now) {
		c.now = c.work[0].until
	}
}

// outOfReach tells whether work has to end before the clock can show that time.
func (c *Clock) outOfReach(t time.Time) bool { return len(c.work) > 0 && t.After(c.work[0].until) }

// waitFor is how long, on the wall, the clock may sleep as far as this alarm goes.
func (c *Clock) waitFor(a *alarm) time.Duration {
	if c.outOfReach(a.at) {
		return beat
	}
	return min(a.at.Sub(c.now), beat)
}

func (c *Clock) wakeIn(d time.Duration) {
	at := c.looked.Add(d)
	switch {
	case c.timer == nil:
		c.timer = time.AfterFunc(d, c.wake)
	case c.wakesAt.IsZero() || at.Before(c.wakesAt):
		c.timer.Reset(d)
	default:
		return
	}
	c.wakesAt = at
}

// wake rings the alarms that are due.
func (c *Clock) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()
	c.dropStuckWork()
	wait := beat
	for a := range c.alarms {
		if a.at.After(c.now) {
			wait = min(wait, c.waitFor(a))
			continue
		}
		delete(c.alarms, a)
		go a.ring()
	}
	if c.wakesAt = (time.Time{}); len(c.alarms)+len(c.work) > 0 {
		c.wakeIn(wait)
	}
}

// dropStuckWork lets time go on if the work that stops it only waits, such as for the rest of a request
// that never comes.
func (c *Clock) dropStuckWork() {
	if len(c.work) == 0 || c.now.Before(c.work[0].until) || c.running() {
		c.idleBeats = 0
	} else if c.idleBeats++; c.idleBeats >= stuckAfter {
		c.work, c.idleBeats = nil, 0
	}
}

// othersRun asks Go's scheduler, for which a goroutine also runs while its thread waits for a processor.
func othersRun() bool {
	s := []metrics.Sample{{Name: "/sched/goroutines/running:goroutines"}, {Name: "/sched/goroutines/runnable:goroutines"}}
	metrics.Read(s)
	return s[0].Value.Uint64()+s[1].Value.Uint64() > 1
}
