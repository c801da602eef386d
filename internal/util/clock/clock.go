package clock

import (
	"runtime/metrics"
	"sync"
	"time"
)

const (
	// Allowance is the most that a Clock advances during one piece of work, however long the machine
	// needs for it. It is not 0, so that an endless series of them still runs into a timeout.
	Allowance = 10 * time.Millisecond
	// tick is how often a Clock checks the wall time while it has work or alarms.
	tick = 40 * time.Millisecond
	// longestStep is the most that a Clock advances between two such checks. The process is assumed
	// to have been suspended for the rest of a longer gap.
	longestStep = tick * 3 / 2
	// stuckAfter is the number of consecutive ticks with no goroutine running after which work
	// counts as stuck.
	stuckAfter = 10
)

// A Clock measures time but pauses while the process is suspended or busy with work marked by
// [Clock.Work]. It is safe for concurrent use. It doesn't need to be closed, because it is idle
// when it has no work or timers.
//
// Each use of the Clock adds the wall time since the previous use, up to the limit of the oldest
// unfinished work. While there is work or an alarm, a wall-clock timer also does so at least once
// per tick. That timer fires the alarms, and a long gap between its ticks reveals a suspension.
type Clock struct {
	othersRunning func() bool // replaced in tests

	mu      sync.Mutex
	now     time.Time // the clock's own time
	wallNow time.Time // the wall time at which now was last updated
	alarms  map[*alarm]struct{}

	work      []*work // oldest first; the first one is unfinished
	idleTicks int     // consecutive ticks in which work paused the clock but nothing was running

	timer   *time.Timer // calls wake; nil until it is first needed
	wakesAt time.Time   // the wall time at which timer fires; zero if it is not set
}

// A work is a piece of work that was started with Clock.Work.
type work struct {
	limit time.Time // the clock can't pass this time until the work is done
	done  bool
}

// An alarm is a pending call that was scheduled with Clock.AfterFunc.
type alarm struct {
	at   time.Time
	fire func()
}

// New returns a Clock that starts at the current wall time.
func New() *Clock {
	now := time.Now()
	return &Clock{othersRunning: othersRunning, now: now, wallNow: now, alarms: map[*alarm]struct{}{}}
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
	return c.wallNow.Sub(c.now)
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

	w := &work{limit: c.now.Add(Allowance)}
	c.work = append(c.work, w)
	c.wakeWithin(tick)
	return func() { c.finish(w) }
}

// finish marks w as done and drops the finished work at the front of the queue.
func (c *Clock) finish(w *work) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()

	w.done = true
	for len(c.work) > 0 && c.work[0].done {
		c.work = c.work[1:]
		c.idleTicks = 0
	}
}

// AfterFunc is like [time.AfterFunc] but measures d on c. The stop function returns false if the
// timer has already fired or been stopped.
func (c *Clock) AfterFunc(d time.Duration, f func()) (stop func() bool) {
	if c == nil {
		return time.AfterFunc(d, f).Stop
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()

	a := &alarm{at: c.now.Add(d), fire: f}
	c.alarms[a] = struct{}{}
	c.wakeWithin(c.nextCheck(a))
	return func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		_, pending := c.alarms[a]
		delete(c.alarms, a)
		return pending
	}
}

// advance adds the time that has elapsed since the wall time was last checked.
func (c *Clock) advance() {
	wall := time.Now()
	step := wall.Sub(c.wallNow)
	if c.timerIsSet() { // without ticks, a long gap is no sign of a suspension
		step = min(step, longestStep)
	}

	c.wallNow = wall
	c.now = c.now.Add(step)
	if c.blockedByWork(c.now) {
		c.now = c.work[0].limit
	}
}

func (c *Clock) timerIsSet() bool { return !c.wakesAt.IsZero() }

// blockedByWork reports whether some work must finish before the clock can reach t.
func (c *Clock) blockedByWork(t time.Time) bool { return len(c.work) > 0 && t.After(c.work[0].limit) }

// nextCheck returns how much wall time may pass before the clock must check whether a is due.
func (c *Clock) nextCheck(a *alarm) time.Duration {
	if c.blockedByWork(a.at) {
		return tick
	}
	return min(a.at.Sub(c.now), tick)
}

// wakeWithin makes sure that the timer fires after at most d of wall time.
func (c *Clock) wakeWithin(d time.Duration) {
	at := c.wallNow.Add(d)
	if c.timerIsSet() && !at.Before(c.wakesAt) {
		return
	}

	if c.timer == nil {
		c.timer = time.AfterFunc(d, c.wake)
	} else {
		c.timer.Reset(d)
	}
	c.wakesAt = at
}

// wake fires the alarms that are due, and sets the timer again if any work or alarm remains.
func (c *Clock) wake() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.advance()
	c.dropStuckWork()

	wait := tick
	for a := range c.alarms {
		if a.at.After(c.now) {
			wait = min(wait, c.nextCheck(a))
			continue
		}
		delete(c.alarms, a)
		go a.fire()
	}

	c.wakesAt = time.Time{}
	if len(c.alarms) > 0 || len(c.work) > 0 {
		c.wakeWithin(wait)
	}
}

// dropStuckWork resumes the clock if the work that pauses it is only waiting, for example for the
// rest of a request that never arrives.
func (c *Clock) dropStuckWork() {
	paused := len(c.work) > 0 && !c.now.Before(c.work[0].limit)
	if !paused || c.othersRunning() {
		c.idleTicks = 0
		return
	}

	c.idleTicks++
	if c.idleTicks >= stuckAfter {
		c.work = nil
		c.idleTicks = 0
	}
}

// othersRunning reports whether any goroutine besides the caller is running or ready to run. Go's
// scheduler counts a goroutine as running even while its thread is waiting for a CPU.
func othersRunning() bool {
	samples := []metrics.Sample{
		{Name: "/sched/goroutines/running:goroutines"},
		{Name: "/sched/goroutines/runnable:goroutines"},
	}
	metrics.Read(samples)
	return samples[0].Value.Uint64()+samples[1].Value.Uint64() > 1
}
