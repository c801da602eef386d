package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"kstate/internal/util/clock"
)

// ServerOptions configures a Server. Fields left at zero use their defaults.
type ServerOptions struct {
	// TickTime is ZooKeeper's tickTime, default 2 s. Session timeouts are at least 2 and
	// at most 20 ticks. Sessions expire on time, not only at the next tick.
	TickTime time.Duration
	// Clock measures the timeouts of sessions and connections; default a new one.
	Clock *clock.Clock
	// HandshakeTimeout is how long a new client may take to send its first frame, and how
	// long a client may take to read its last reply; default 5 s.
	HandshakeTimeout time.Duration
	// MaxConns is the maximum number of open connections; default 5,000.
	MaxConns int
	// MaxBacklog is how many bytes may wait for one client before the server closes its
	// connection; default 64 MiB.
	MaxBacklog int
	// MaxMultiReadOps is zookeeper.multiRead.maxOps, the number of reads that one multiRead may
	// have; default 1,000.
	MaxMultiReadOps int
	// MaxMultiReadBytes is zookeeper.multiRead.maxResponseBytes, the size of the data and child
	// names that one multiRead may return; default 64 MiB.
	MaxMultiReadBytes int
	// Log gets a line whenever a connection closes, with the reason. Many goroutines call
	// it, some of them while they hold the store's lock, so it must not call the store.
	Log func(line string)
}

// A Server exposes a Store through ZooKeeper's client protocol.
type Server struct {
	store *Store
	opt   ServerOptions
	start time.Time
	stats serverStats

	mu          sync.Mutex
	closed      bool
	listeners   []net.Listener
	conns       map[*conn]struct{}
	partitioned map[int64]struct{} // sessions cut off by PartitionSession

	// Close calls cancel, which closes stop, and then waits for the goroutines in wg.
	stop   <-chan struct{}
	cancel func()
	wg     sync.WaitGroup
}

// NewServer returns a server for store that isn't listening yet. It immediately starts expiring the
// store's sessions when they time out. The caller must close the server.
func NewServer(store *Store, o ServerOptions) *Server {
	if o.TickTime <= 0 {
		o.TickTime = 2 * time.Second
	}
	if o.HandshakeTimeout <= 0 {
		o.HandshakeTimeout = 5 * time.Second
	}
	if o.MaxConns <= 0 {
		o.MaxConns = 5000
	}
	if o.MaxBacklog <= 0 {
		o.MaxBacklog = 64 << 20
	}
	if o.MaxMultiReadOps <= 0 {
		o.MaxMultiReadOps = 1000
	}
	if o.MaxMultiReadBytes <= 0 {
		o.MaxMultiReadBytes = 64 << 20
	}
	if o.Clock == nil {
		o.Clock = clock.New()
	}

	store.useServerClock(o.Clock)
	ctx, cancel := context.WithCancel(context.Background())
	s := &Server{
		store:       store,
		opt:         o,
		start:       time.Now(),
		conns:       map[*conn]struct{}{},
		partitioned: map[int64]struct{}{},
		stop:        ctx.Done(),
		cancel:      cancel,
	}
	s.wg.Go(func() { s.runTimers(ctx) })
	return s
}

// sweepInterval is how often the server looks for containers and TTL znodes to remove.
const sweepInterval = time.Minute

// runTimers expires sessions when they time out and calls Sweep periodically, until ctx is done.
func (s *Server) runTimers(ctx context.Context) {
	// A session with an earlier deadline may start during a sleep, so each sleep is kept short.
	maxSleep := min(max(s.opt.TickTime/8, 20*time.Millisecond), 250*time.Millisecond)
	lastSweep := time.Now()
	for {
		s.store.ExpireDue()
		if !s.opt.Clock.Sleep(ctx, s.store.untilNextDeadline(maxSleep)) {
			return
		}
		if time.Since(lastSweep) >= sweepInterval {
			lastSweep = time.Now()
			s.store.Sweep()
		}
	}
}

// Store returns the server's underlying store.
func (s *Server) Store() *Store { return s.store }

func (s *Server) logf(format string, args ...any) {
	if s.opt.Log != nil {
		s.opt.Log(fmt.Sprintf(format, args...))
	}
}

// negotiateTimeout limits a requested session timeout to what the server allows.
func (s *Server) negotiateTimeout(requested time.Duration) time.Duration {
	return min(max(requested, 2*s.opt.TickTime), 20*s.opt.TickTime)
}

var errClosed = errors.New("zkserver: the server is closed")

// Listen starts accepting clients on a TCP address, such as 127.0.0.1:0, and returns the actual
// address. Use only loopback addresses, because the server doesn't support TLS.
func (s *Server) Listen(addr string) (net.Addr, error) {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return nil, fmt.Errorf("zkserver: listen: %w", err)
	}
	if err := s.Serve(l); err != nil {
		return nil, err
	}
	return l.Addr(), nil
}

// Serve starts accepting clients from l in the background and returns immediately. The server takes
// ownership of l and closes it on shutdown.
func (s *Server) Serve(l net.Listener) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		l.Close()
		return errClosed
	}
	s.listeners = append(s.listeners, l)
	s.wg.Go(func() { s.accept(l) })
	return nil
}

func (s *Server) accept(l net.Listener) {
	for {
		nc, err := l.Accept()
		if err == nil {
			s.startConn(nc, nc.RemoteAddr().String())
			continue
		}
		if errors.Is(err, net.ErrClosed) {
			return
		}

		// There are probably too many open files, so wait for some connections to close.
		s.logf("accept on %s: %v", l.Addr(), err)
		select {
		case <-time.After(50 * time.Millisecond):
		case <-s.stop:
			return
		}
	}
}

// Dial opens an in-memory connection to the server, for use with go-zookeeper's WithDialer. The
// name identifies the client in Request.Peer.
func (s *Server) Dial(name string) (net.Conn, error) {
	client, server := net.Pipe()
	if err := s.startConn(server, name); err != nil {
		client.Close()
		return nil, err
	}
	return client, nil
}

// startConn handles a connection in its own goroutine, or closes it if it must be refused.
func (s *Server) startConn(nc net.Conn, peer string) error {
	s.mu.Lock()
	defer s.mu.Unlock()

	var err error
	switch {
	case s.closed:
		err = errClosed
	case len(s.conns) >= s.opt.MaxConns:
		err = fmt.Errorf("zkserver: %d connections are open, no more are taken", len(s.conns))
	}
	if err != nil {
		nc.Close()
		s.logf("connection of %s refused: %v", peer, err)
		return err
	}

	c := newConn(s, nc, peer)
	s.conns[c] = struct{}{}
	s.wg.Go(func() {
		c.run()
		s.mu.Lock()
		delete(s.conns, c)
		s.mu.Unlock()
	})
	return nil
}

// Close closes all listeners and connections and waits for the server's goroutines to exit.
// Sessions remain in the store.
func (s *Server) Close() error {
	s.mu.Lock()
	if !s.closed {
		s.closed = true
		s.cancel()
		for _, l := range s.listeners {
			l.Close()
		}
		for c := range s.conns {
			c.closeNow("the server closes")
		}
	}
	s.mu.Unlock()
	s.wg.Wait()
	return nil
}

// Cut simulates a network failure by closing a session's connection, leaving the session itself
// alive. It returns false if the session has no connection.
func (s *Server) Cut(session int64) bool {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	sess := s.store.sessions[session]
	if sess == nil || sess.conn == nil {
		return false
	}
	c := sess.conn
	sess.conn = nil
	s.store.removeWatcher(c)
	c.closeNow("session 0x%x was cut", session)
	return true
}

// PartitionSession simulates a network partition by closing a session's connection and rejecting reconnects
// until HealSession is called. The session will expire if the partition outlasts its timeout.
func (s *Server) PartitionSession(session int64) {
	s.mu.Lock()
	s.partitioned[session] = struct{}{}
	s.mu.Unlock()
	s.Cut(session)
}

// HealSession allows a session to reconnect after PartitionSession.
func (s *Server) HealSession(session int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.partitioned, session)
}

func (s *Server) isPartitioned(session int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, ok := s.partitioned[session]
	return ok
}

// connections lists the open connections, oldest first.
func (s *Server) connections() []*conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []*conn
	for c := range s.conns {
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b *conn) int { return a.stats.since.Compare(b.stats.since) })
	return out
}
