package zkwatch

import (
	"errors"
	"fmt"
	"time"
)

// A watchdog aborts a call if ZooKeeper doesn't respond for the length of the session timeout. Reconnecting
// doesn't count as a response, because a server may grant sessions yet fail every request. The watchdog is
// disabled for a controller's connection, whose calls wait indefinitely, as in Kafka.
type watchdog struct {
	limit    time.Duration
	deadline time.Time
	extended bool        // time was added since the last answer
	timer    *time.Timer // nil: wait forever
}

// newWatchdog starts the clock. If nothing is answered in time, it calls giveUp with the reason.
func (c *Conn) newWatchdog(giveUp func(error)) *watchdog {
	p := &watchdog{limit: c.opt.SessionTimeout}
	if c.opt.OnInput == nil {
		p.deadline = time.Now().Add(p.limit)
		p.timer = time.AfterFunc(p.limit, func() { giveUp(c.timeoutError(p.limit)) })
	}
	return p
}

// answered starts the clock again.
func (p *watchdog) answered() {
	p.extended = false
	p.reset(time.Now().Add(p.limit))
}

// extendOnce adds the time that the rate limit takes, but only once for each answer. Otherwise a
// server that fails at once would never use up the rest.
func (p *watchdog) extendOnce(wait time.Duration) {
	if !p.extended {
		p.extended = true
		p.reset(p.deadline.Add(wait))
	}
}

func (p *watchdog) reset(until time.Time) {
	if p.timer != nil && p.timer.Stop() { // otherwise it has given up
		p.deadline = until
		p.timer.Reset(time.Until(until))
	}
}

func (p *watchdog) stop() {
	if p.timer != nil {
		p.timer.Stop()
	}
}

// timeoutError is the error after a time without an answer.
func (c *Conn) timeoutError(limit time.Duration) error {
	st := c.State()
	err := st.Err
	if err == nil {
		err = errors.New(st.Server + " keeps the connection open, but answers no request")
	}
	return fmt.Errorf("no usable answer within %v: %w", limit, err)
}
