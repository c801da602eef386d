package shadow

// clock is the tracker's time, in ms since 1970. The tracker never sleeps or reads the real time: its caller sets
// the clock, and asks it when the tracker has to run again. So the same code follows a live cluster and a recording.
type clock struct {
	now    int64
	wakeAt int64 // the earliest time that the tracker waits for; 0 if it waits for none
}

// set moves the clock forward. An earlier time is ignored.
func (c *clock) set(now int64) { c.now = max(c.now, now) }

// wakeBy asks the caller to run the tracker again no later than the given time.
func (c *clock) wakeBy(at int64) {
	if c.wakeAt == 0 || at < c.wakeAt {
		c.wakeAt = at
	}
}

// reached reports whether a deadline has come. If it has not, the tracker is woken when it does.
func (c *clock) reached(deadline int64) bool {
	if c.now < deadline {
		c.wakeBy(deadline)
		return false
	}
	return true
}
