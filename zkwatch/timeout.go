package zkwatch

import (
	"errors"
	"fmt"
	"time"
)

// watchdog ends a call if ZooKeeper answers nothing for the session timeout. Reconnecting is
// no answer: a server may open sessions and fail at every request. A controller has no such
// limit, because its calls wait forever, as in Kafka.
type watchdog struct {
	limit time.Duration
	until time.Time
	paced bool        // time was added since the last answer
	timer *time.Timer // nil: wait forever
}

// newWatchdog starts the clock. If nothing is answered in time, it calls giveUp with the reason.
func (c *Conn) newWatchdog(giveUp func(error)) *watchdog {
	p := &watchdog{limit: c.opt.SessionTimeout}
	if c.opt.OnInput == nil {
		p.until = time.Now().Add(p.limit)
		p.timer = time.AfterFunc(p.limit, func() { giveUp(c.silence(p.limit)) })
	}
	return p
}

// answered starts the clock again.
func (p *watchdog) answered() {
	p.paced = false
	p.reset(time.Now().Add(p.limit))
}

// pace adds the time that the rate limit takes, but only once for each answer. Otherwise a
// server that fails at once would never use up the rest.
func (p *watchdog) pace(wait time.Duration) {
	if !p.paced {
		p.paced = true
		p.reset(p.until.Add(wait))
	}
}

func (p *watchdog) reset(until time.Time) {
	if p.timer != nil && p.timer.Stop() { // otherwise it has given up
		p.until = until
		p.timer.Reset(time.Until(until))
	}
}

func (p *watchdog) stop() {
	if p.timer != nil {
		p.timer.Stop()
	}
}

// silence is the error after a time without an answer.
func (c *Conn) silence(limit time.Duration) error {
	st := c.State()
	err := st.Err
	if err == nil {
		err = errors.New(st.Server + " keeps the connection open, but answers no request")
	}
	return fmt.Errorf("no usable answer within %v: %w", limit, err)
}
