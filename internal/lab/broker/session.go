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

// A session is a broker's ZooKeeper client. The client makes its connections through a zkDialer,
// which lets the simulation cut the broker off from ZooKeeper, or kill the broker without closing
// its session on the server.
type session struct {
	conn    *zk.Conn
	dialer  *zkDialer
	notify  chan struct{} // is signaled after each of the client's events
	expired atomic.Bool   // a session has expired since keepRegistered last reset this
	ended   chan struct{} // is closed when the client's goroutines have exited
}

const (
	// znodeBufferBytes is enough for what a broker reads and writes: its registration, the cluster
	// ID and a partition's state. The client's default buffers would take 3 MB for each broker.
	znodeBufferBytes = 64 << 10

	// isrNotificationBytes is the extra room for a broker that announces its ISR changes in
	// ZooKeeper, because it puts them all in one znode.
	isrNotificationBytes = 1 << 20

	redialBackoff = 50 * time.Millisecond
)

// openSession starts the ZooKeeper client, which connects in the background. The caller must hold
// the cluster's lock.
func (proc *process) openSession() error {
	b := proc.broker
	c := proc.cluster
	if len(c.cfg.ZooKeeper) == 0 {
		return errors.New("no ZooKeeper address is configured")
	}

	s := &session{
		dialer: newZKDialer(c.dialZooKeeper, b.behavior.ZooKeeperCut),
		notify: make(chan struct{}, 1),
		ended:  make(chan struct{}),
	}
	sendBufferBytes := znodeBufferBytes
	if !b.settings.InterBrokerProtocol.AlterPartition() {
		sendBufferBytes += isrNotificationBytes
	}
	conn, events, err := zk.Connect(c.cfg.ZooKeeper, b.settings.SessionTimeout,
		zk.WithDialer(s.dialer.dial),
		zk.WithHostProvider(&roundRobinHosts{}),
		zk.WithLogger(discardLogger{}),
		zk.WithLogInfo(false),
		zk.WithMaxBufferSize(znodeBufferBytes),
		zk.WithMaxConnBufferSize(sendBufferBytes),
		zk.WithEventCallback(s.onEvent))
	if err != nil {
		return fmt.Errorf("ZooKeeper client: %w", err)
	}
	s.conn = conn
	proc.session = s

	// The client closes its event channel when it has shut down.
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

// onEvent wakes keepRegistered. It runs in the client's own loop, so it must not block.
func (s *session) onEvent(e zk.Event) {
	if e.Type == zk.EventSession && e.State == zk.StateExpired {
		s.expired.Store(true)
	}
	select {
	case s.notify <- struct{}{}:
	default:
	}
}

// close closes the session on the server, which deletes its ephemeral znodes at once. If the client
// is not connected, close is the same as abandon.
func (s *session) close() {
	if s.conn.State() == zk.StateHasSession {
		s.conn.Close()
	}
	s.abandon()
}

// abandon shuts the client down without telling the server, which keeps the session until it times out.
// It returns when the client's goroutines have exited.
//
// The client always closes its session when it shuts down. So abandon first cuts the real connection
// and waits for the client to reconnect to a fakeZKConn.
func (s *session) abandon() {
	s.dialer.kill()
	select {
	case <-s.dialer.fakeConnected:
	case <-s.ended:
	}
	s.conn.Close()
	<-s.ended
}

// roundRobinHosts is a zk.HostProvider that cycles through the servers. It skips the client's usual
// one-second pause after each round, because zkDialer does its own backoff.
type roundRobinHosts struct {
	servers []string
	next    int
}

func (h *roundRobinHosts) Init(servers []string) error {
	h.servers = servers
	return nil
}

func (h *roundRobinHosts) Next() (server string, retryStart bool) {
	server = h.servers[h.next%len(h.servers)]
	h.next++
	return server, false
}

func (h *roundRobinHosts) Len() int   { return len(h.servers) }
func (h *roundRobinHosts) Connected() {}

// discardLogger discards the ZooKeeper client's messages. Anything important is reported as an Event
// instead.
type discardLogger struct{}

func (discardLogger) Printf(string, ...any) {}

// A zkDialer manages the network connection for a broker's ZooKeeper session. It can be cut
// temporarily to simulate a network partition, or permanently to simulate a crash.
type zkDialer struct {
	open zk.Dialer // opens a real connection

	fakeConnected     chan struct{} // is closed when the client has connected to a fakeZKConn
	fakeConnectedOnce sync.Once

	mu           sync.Mutex
	conn         net.Conn // the latest real connection
	state        dialerState
	stateChanged chan struct{} // is closed and replaced when state changes
}

// A dialerState determines what zkDialer.dial does. A dialer may alternate between dialerOpen and
// dialerCut, while dialerKilled is final.
type dialerState uint8

const (
	dialerOpen   dialerState = iota // it connects to ZooKeeper
	dialerCut                       // it waits for another state, or times out
	dialerKilled                    // it returns a fakeZKConn
)

func newZKDialer(open zk.Dialer, cut bool) *zkDialer {
	d := &zkDialer{open: open, fakeConnected: make(chan struct{}), stateChanged: make(chan struct{})}
	d.setCut(cut)
	return d
}

func (d *zkDialer) setCut(cut bool) {
	if cut {
		d.setState(dialerCut)
	} else {
		d.setState(dialerOpen)
	}
}

func (d *zkDialer) kill() { d.setState(dialerKilled) }

// setState wakes a waiting dial, and closes the connection unless the new state allows it.
func (d *zkDialer) setState(state dialerState) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.state == state || d.state == dialerKilled {
		return
	}

	d.state = state
	close(d.stateChanged)
	d.stateChanged = make(chan struct{})
	if d.conn != nil && state != dialerOpen {
		d.conn.Close()
	}
}

// dial is called by the ZooKeeper client for each new connection.
func (d *zkDialer) dial(network, address string, timeout time.Duration) (net.Conn, error) {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		d.mu.Lock()
		state := d.state
		stateChanged := d.stateChanged
		d.mu.Unlock()

		if state == dialerKilled {
			return newFakeZKConn(d.signalFakeConnected), nil
		}
		if state == dialerCut {
			select {
			case <-stateChanged:
				continue
			case <-timer.C:
				return nil, errors.New("cut off from ZooKeeper")
			}
		}

		conn, err := d.open(network, address, timeout)
		if err != nil {
			// Delay the error, so that the client doesn't spin.
			select {
			case <-stateChanged:
			case <-time.After(redialBackoff):
			}
			return nil, err
		}
		d.replaceConn(conn)
		return conn, nil
	}
}

// replaceConn records a new connection. It closes it if the dialer was cut or killed while dialing.
func (d *zkDialer) replaceConn(conn net.Conn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.conn != nil {
		d.conn.Close() // the client leaves the socket of an expired session open
	}
	d.conn = conn
	if d.state != dialerOpen {
		conn.Close()
	}
}

func (d *zkDialer) signalFakeConnected() {
	d.fakeConnectedOnce.Do(func() { close(d.fakeConnected) })
}

// A fakeZKConn is a fake ZooKeeper connection that lets a killed broker's client shut down without
// closing its real session. It accepts any handshake, acknowledges the request to close the session
// and ignores everything else.
type fakeZKConn struct {
	onHandshake func()

	mu            sync.Mutex
	readable      *sync.Cond // is signaled after a write or close
	responses     []byte     // not yet read by the client
	handshakeDone bool
	closed        bool
}

func newFakeZKConn(onHandshake func()) *fakeZKConn {
	f := &fakeZKConn{onHandshake: onHandshake}
	f.readable = sync.NewCond(&f.mu)
	return f
}

// Write handles one request. It assumes that p is a complete frame, because the ZooKeeper client
// writes one frame per call.
func (f *fakeZKConn) Write(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return 0, net.ErrClosed
	}

	if !f.handshakeDone {
		f.handshakeDone = true
		f.respond(connectResponse())
		f.onHandshake()
	} else if xid, ok := parseCloseSession(p); ok {
		f.respond(closeSessionResponse(xid))
	}
	f.readable.Broadcast()
	return len(p), nil
}

// respond queues a response, with its length prefix, for the client to read.
func (f *fakeZKConn) respond(response []byte) {
	f.responses = binary.BigEndian.AppendUint32(f.responses, uint32(len(response)))
	f.responses = append(f.responses, response...)
}

// connectResponse returns a ZooKeeper handshake response that grants a session.
func connectResponse() []byte {
	const (
		protocolVersion = 0
		timeoutMillis   = 30000
		sessionID       = 1
		passwordBytes   = 16
	)
	b := binary.BigEndian.AppendUint32(nil, protocolVersion)
	b = binary.BigEndian.AppendUint32(b, timeoutMillis)
	b = binary.BigEndian.AppendUint64(b, sessionID)
	b = binary.BigEndian.AppendUint32(b, passwordBytes)
	return append(b, make([]byte, passwordBytes)...)
}

// parseCloseSession reports whether frame is a request to close the session, and returns its xid. A
// ZooKeeper request starts with three 32-bit fields: the length, the xid and the opcode.
func parseCloseSession(frame []byte) (xid uint32, ok bool) {
	const opCloseSession = -11
	if len(frame) < 12 {
		return 0, false
	}
	xid = binary.BigEndian.Uint32(frame[4:])
	opcode := int32(binary.BigEndian.Uint32(frame[8:]))
	return xid, opcode == opCloseSession
}

func closeSessionResponse(xid uint32) []byte {
	const zxid, errorCode = 0, 0
	b := binary.BigEndian.AppendUint32(nil, xid)
	b = binary.BigEndian.AppendUint64(b, zxid)
	return binary.BigEndian.AppendUint32(b, errorCode)
}

func (f *fakeZKConn) Read(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(f.responses) == 0 && !f.closed {
		f.readable.Wait()
	}
	if len(f.responses) == 0 {
		return 0, io.EOF
	}

	n := copy(p, f.responses)
	f.responses = f.responses[n:]
	return n, nil
}

func (f *fakeZKConn) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.closed = true
	f.readable.Broadcast()
	return nil
}

func (f *fakeZKConn) LocalAddr() net.Addr              { return &net.TCPAddr{} }
func (f *fakeZKConn) RemoteAddr() net.Addr             { return &net.TCPAddr{} }
func (f *fakeZKConn) SetDeadline(time.Time) error      { return nil }
func (f *fakeZKConn) SetReadDeadline(time.Time) error  { return nil }
func (f *fakeZKConn) SetWriteDeadline(time.Time) error { return nil }
