package broker

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
)

// session is a broker's ZooKeeper client.
type session struct {
	conn    *zk.Conn
	dialer  *zkDialer
	notify  chan struct{} // something changed; holds one
	ended   chan struct{} // closed when the client's goroutines are gone
	expired atomic.Bool   // the server has ended a session since this was last reset
}

// hosts is a zk.HostProvider that cycles through the servers. It skips the client's usual
// one-second pause after each round, because zkDialer does its own backoff.
type hosts struct {
	servers []string
	next    int
}

func (h *hosts) Init(servers []string) error { h.servers = servers; return nil }
func (h *hosts) Len() int                    { return len(h.servers) }
func (h *hosts) Connected()                  {}
func (h *hosts) Next() (string, bool) {
	s := h.servers[h.next%len(h.servers)]
	h.next++
	return s, false
}

// quiet is a logger that discards the ZooKeeper client's messages. Anything important is reported
// as an Event instead.
type quiet struct{}

func (quiet) Printf(string, ...any) {}

// smallZnodes is room for what a broker reads and writes: its registration, the cluster id and a
// partition's state. The client's own buffers would take 3 MB for each broker.
const smallZnodes = 64 << 10

// openSession starts the client; it connects on its own goroutine. The lock is
// held.
func (r *process) openSession() error {
	c := r.broker.cluster
	if len(c.cfg.ZooKeeper) == 0 {
		return errors.New("no ZooKeeper address is configured")
	}
	s := &session{notify: make(chan struct{}, 1), ended: make(chan struct{}), dialer: newZKDialer(c.dialZooKeeper, r.broker.behavior.ZooKeeperCut)}
	sendBuffer := smallZnodes
	if !r.broker.settings.InterBrokerProtocol.AlterPartition() {
		sendBuffer += 1 << 20 // it announces all its changes of ISRs in one znode
	}
	conn, events, err := zk.Connect(c.cfg.ZooKeeper, r.broker.settings.SessionTimeout,
		zk.WithDialer(s.dialer.dial), zk.WithHostProvider(&hosts{}), zk.WithLogger(quiet{}), zk.WithLogInfo(false),
		zk.WithMaxBufferSize(smallZnodes), zk.WithMaxConnBufferSize(sendBuffer), zk.WithEventCallback(s.heard))
	if err != nil {
		return fmt.Errorf("ZooKeeper client: %w", err)
	}
	s.conn = conn
	r.session = s
	c.spawn(func() {
		for range events {
		}
		close(s.ended)
	})
	return nil
}

func (c *Cluster) dialZooKeeper(network, address string, timeout time.Duration) (net.Conn, error) {
	conn, err := c.cfg.Dial(network, address, timeout)
	if err != nil {
		return nil, err
	}
	return c.clock.Conn(conn), nil
}

// heard runs in the client's own loop, so it only leaves word.
func (s *session) heard(e zk.Event) {
	if e.Type == zk.EventSession && e.State == zk.StateExpired {
		s.expired.Store(true)
	}
	select {
	case s.notify <- struct{}{}:
	default:
	}
}

// close ends the session properly: ephemeral znodes go at once. Without a
// connection that is not possible, then it is a drop.
func (s *session) close() {
	if s.conn.State() == zk.StateHasSession {
		s.conn.Close()
	}
	s.drop()
}

// drop ends the client without a word to the server, which keeps the session
// until its timeout. It returns when the client's goroutines have ended.
//
// The client knows only the polite way, so its connection is cut and it is given
// a mute server (fakeZKConn) to close its session at.
func (s *session) drop() {
	s.dialer.die()
	select {
	case <-s.dialer.mute:
	case <-s.ended:
	}
	s.conn.Close()
	<-s.ended
}

// A zkDialer manages the network connection for a broker's ZooKeeper session. It can be cut
// temporarily to simulate a network partition, or permanently to simulate a crash.
type zkDialer struct {
	open func(network, address string, timeout time.Duration) (net.Conn, error)

	mu     sync.Mutex
	conn   net.Conn
	cut    bool
	change chan struct{} // closed when cut or dead changes
	dead   bool
	mute   chan struct{} // closed when the client talks to a fakeZKConn
	once   sync.Once
}

func newZKDialer(open func(network, address string, timeout time.Duration) (net.Conn, error), cut bool) *zkDialer {
	return &zkDialer{open: open, cut: cut, change: make(chan struct{}), mute: make(chan struct{})}
}

func (w *zkDialer) setCut(cut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.cut == cut {
		return
	}
	w.cut = cut
	w.changed()
}

func (w *zkDialer) die() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.dead {
		w.dead = true
		w.changed()
	}
}

// changed wakes a waiting dial, and closes the connection that may no longer be.
func (w *zkDialer) changed() {
	close(w.change)
	w.change = make(chan struct{})
	if w.conn != nil && (w.cut || w.dead) {
		w.conn.Close()
	}
}

const redialBackoff = 50 * time.Millisecond

// dial is what the client calls for each connection. A refusal comes after a
// pause, so that the client does not spin.
func (w *zkDialer) dial(network, address string, timeout time.Duration) (net.Conn, error) {
	pause := time.NewTimer(timeout)
	defer pause.Stop()
	for {
		w.mu.Lock()
		cut, dead, change := w.cut, w.dead, w.change
		w.mu.Unlock()
		if dead {
			return newFarewell(w), nil
		}
		if cut {
			select {
			case <-change:
				continue
			case <-pause.C:
				return nil, errors.New("cut off from ZooKeeper")
			}
		}
		conn, err := w.open(network, address, timeout)
		if err != nil {
			select {
			case <-change:
			case <-time.After(redialBackoff):
			}
			return nil, err
		}
		w.mu.Lock()
		if w.conn != nil {
			w.conn.Close() // the client leaves the socket of an expired session open
		}
		w.conn = conn
		if w.cut || w.dead {
			conn.Close()
		}
		w.mu.Unlock()
		return conn, nil
	}
}

// A fakeZKConn is a fake ZooKeeper connection that lets a killed broker's client shut down without
// closing its real session. It accepts any handshake, acknowledges the request to close the session
// and ignores everything else.
type fakeZKConn struct {
	mu      sync.Mutex
	arrived *sync.Cond
	granted chan struct{}
	once    *sync.Once // of the wire: granted closes with the first fakeZKConn
	greeted bool
	out     []byte
	closed  bool
}

func newFarewell(w *zkDialer) *fakeZKConn {
	f := &fakeZKConn{granted: w.mute, once: &w.once}
	f.arrived = sync.NewCond(&f.mu)
	return f
}

const closeSession = -11

// Write handles one request. It assumes that p is a complete frame, because the ZooKeeper client
// writes one frame per call.
func (f *fakeZKConn) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.closed:
		return 0, net.ErrClosed
	case !f.greeted: // connect: protocol 0, timeout, session id, 16 bytes of password
		f.greeted = true
		f.out = binary.BigEndian.AppendUint32(f.out, 36)
		f.out = binary.BigEndian.AppendUint32(f.out, 0)
		f.out = binary.BigEndian.AppendUint32(f.out, 30000)
		f.out = binary.BigEndian.AppendUint64(f.out, 1)
		f.out = binary.BigEndian.AppendUint32(f.out, 16)
		f.out = append(f.out, make([]byte, 16)...)
		f.once.Do(func() { close(f.granted) })
	case len(p) >= 12 && int32(binary.BigEndian.Uint32(p[8:])) == closeSession:
		f.out = binary.BigEndian.AppendUint32(f.out, 16)
		f.out = append(f.out, p[4:8]...) // xid
		f.out = append(f.out, make([]byte, 12)...)
	}
	f.arrived.Broadcast()
	return len(p), nil
}

func (f *fakeZKConn) Read(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(f.out) == 0 && !f.closed {
		f.arrived.Wait()
	}
	if len(f.out) == 0 {
		return 0, io.EOF
	}
	n := copy(p, f.out)
	f.out = f.out[n:]
	return n, nil
}

func (f *fakeZKConn) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.arrived.Broadcast()
	return nil
}

func (f *fakeZKConn) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (f *fakeZKConn) RemoteAddr() net.Addr             { return &net.TCPAddr{} }
func (f *fakeZKConn) SetDeadline(time.Time) error      { return nil }
func (f *fakeZKConn) SetReadDeadline(time.Time) error  { return nil }
func (f *fakeZKConn) SetWriteDeadline(time.Time) error { return nil }
