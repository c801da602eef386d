package broker

import (
	"errors"
	"fmt"
	"net"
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
