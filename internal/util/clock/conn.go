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
	return &conn{Conn: nc, read: deadline{clock: c, onWall: nc.SetReadDeadline}, write: deadline{clock: c, onWall: nc.SetWriteDeadline}}
}

type conn struct {
	net.Conn
	read, write deadline
}

func (c *conn) Read(p []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(p); n > 0 || !c.read.extended(err) {
			return n, err
		}
	}
}

func (c *conn) Write(p []byte) (written int, err error) {
	for {
		n, err := c.Conn.Write(p[written:])
		if written += n; !c.write.extended(err) {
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
	clock  *Clock
	onWall func(time.Time) error

	mu sync.Mutex
	at time.Time // on the clock
}

func (d *deadline) set(t time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !t.IsZero() {
		d.at = t.Add(-d.clock.Behind())
	}
	return d.onWall(t)
}

// extended moves the socket's deadline if err is a timeout that has come too early.
func (d *deadline) extended(err error) bool {
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	left := d.at.Sub(d.clock.Now())
	return left > 0 && d.onWall(time.Now().Add(max(left, beat))) == nil
}
