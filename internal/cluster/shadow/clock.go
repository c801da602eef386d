package shadow

// A clock holds the tracker's current time in Unix milliseconds. The tracker never sleeps or reads
// the system time. Instead, its caller sets the clock and checks when the tracker next needs to
// run, which lets the same code follow both a live cluster and a recording.
type clock struct {
	now    int64
	wakeAt int64 // the earliest time that the tracker waits for, or noWakeup
}

// noWakeup is the value of clock.wakeAt while the tracker has no deadline.
const noWakeup = 0

// set advances the clock to the given time. It never moves the clock backward.
func (c *clock) set(now int64) { c.now = max(c.now, now) }

// wakeBy requests that the tracker be run again no later than the given time.
func (c *clock) wakeBy(at int64) {
	if c.wakeAt == noWakeup || at < c.wakeAt {
		c.wakeAt = at
	}
}

// wakesBefore reports whether a wakeup has been requested for a time earlier than at.
func (c *clock) wakesBefore(at int64) bool { return c.wakeAt != noWakeup && c.wakeAt < at }

// reached reports whether deadline has been reached. If not, it schedules a wakeup for that time.
func (c *clock) reached(deadline int64) bool {
	if c.now < deadline {
		c.wakeBy(deadline)
		return false
	}
	return true
}
