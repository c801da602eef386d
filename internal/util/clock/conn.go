package clock

import (
	"errors"
	"net"
	"os"
	"sync"
	"time"
)

// Conn wraps nc so that its deadlines are measured on c. Callers still pass wall-clock times. A
// deadline that is five seconds away, for example, expires after five seconds have elapsed on c.
func (c *Clock) Conn(nc net.Conn) net.Conn {
	if c == nil {
		return nc
	}
	return &conn{
		Conn:  nc,
		read:  deadline{clock: c, setOnSocket: nc.SetReadDeadline},
		write: deadline{clock: c, setOnSocket: nc.SetWriteDeadline},
	}
}

// A conn retries a read or write that times out before its deadline has passed on the Clock.
type conn struct {
	net.Conn
	read, write deadline
}

func (c *conn) Read(p []byte) (int, error) {
	for {
		n, err := c.Conn.Read(p)
		if n > 0 || !c.read.extendIfEarly(err) {
			return n, err
		}
	}
}

func (c *conn) Write(p []byte) (written int, err error) {
	for {
		n, err := c.Conn.Write(p[written:])
		written += n
		if !c.write.extendIfEarly(err) {
			return written, err
		}
	}
}

func (c *conn) SetReadDeadline(t time.Time) error  { return c.read.set(t) }
func (c *conn) SetWriteDeadline(t time.Time) error { return c.write.set(t) }
func (c *conn) SetDeadline(t time.Time) error      { return errors.Join(c.read.set(t), c.write.set(t)) }

// A deadline tracks a connection's read or write deadline on a Clock. The Clock never runs faster
// than wall time, so the socket's own deadline may expire early but never late.
type deadline struct {
	clock       *Clock
	setOnSocket func(wall time.Time) error

	mu sync.Mutex
	at time.Time // the deadline in the Clock's time
}

func (d *deadline) set(wall time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !wall.IsZero() {
		d.at = wall.Add(-d.clock.Behind())
	}
	return d.setOnSocket(wall)
}

// extendIfEarly moves the socket's deadline if err is a timeout that came too early. It reports
// whether it did, in which case the caller should retry.
func (d *deadline) extendIfEarly(err error) bool {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	remaining := d.at.Sub(d.clock.Now())
	if remaining <= 0 {
		return false
	}
	extended := time.Now().Add(max(remaining, tick))
	return d.setOnSocket(extended) == nil
}
