package hosted

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"time"

	"kstate/zkwatch"
)

const (
	// MaxConnections is the most connections that a lab opens. ZooKeeper allows 60 from one address,
	// so this leaves room for a real broker on the same host.
	MaxConnections = 20
	// maxClients excludes the lab's own connection and the one that ends sessions.
	maxClients = MaxConnections - 2
	// MaxBrokers is the most brokers that a hosted lab can have. It leaves one connection each for
	// the controller, a rival controller and the client that mirrors the znodes.
	MaxBrokers = maxClients - 3
)

// connPool tracks a lab's ZooKeeper connections and the sessions established on them. The zero value
// is ready to use.
type connPool struct {
	endSessionMu sync.Mutex // serializes endSession, which has only one connection to spare

	mu        sync.Mutex // guards the fields below
	open      map[*trackedConn]bool
	dialing   int              // dials in progress, which count toward the limit
	passwords map[int64][]byte // by session
	closed    bool
}

// DialBroker opens a ZooKeeper connection for a simulated broker. The connection rejects writes
// outside the chroot, because the broker's ZooKeeper client has no write gate of its own.
func (c *Chroot) DialBroker(network, address string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := c.clients.dial(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return zkwatch.Lab().Guard(conn, c.address.Chroot), nil
}

var errEnded = errors.New("the lab has ended")

// dial opens and tracks a connection, unless the lab has reached its limit or has ended.
func (pool *connPool) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if err := pool.reserve(); err != nil {
		return nil, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)

	pool.mu.Lock()
	defer pool.mu.Unlock()
	pool.dialing--
	if err != nil {
		return nil, err
	}
	if pool.closed {
		conn.Close()
		return nil, errEnded
	}

	c := &trackedConn{Conn: conn, pool: pool}
	pool.open[c] = true
	return c, nil
}

// reserve counts a dial toward the limit. The caller decrements pool.dialing when the dial is over.
func (pool *connPool) reserve() error {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	if pool.closed {
		return errEnded
	}
	if len(pool.open)+pool.dialing >= maxClients {
		return fmt.Errorf("the lab may have only %d connections", MaxConnections)
	}

	if pool.open == nil {
		pool.open = map[*trackedConn]bool{}
		pool.passwords = map[int64][]byte{}
	}
	pool.dialing++
	return nil
}

// close closes all connections and rejects new ones. It returns the sessions that may still exist.
func (pool *connPool) close() []int64 {
	pool.mu.Lock()
	defer pool.mu.Unlock()
	pool.closed = true
	for c := range pool.open {
		c.Conn.Close()
	}
	return slices.Sorted(maps.Keys(pool.passwords))
}

// A trackedConn is a ZooKeeper connection that records the session ID and password from the server's
// handshake, so that the lab can close the session later.
type trackedConn struct {
	net.Conn
	pool      *connPool
	handshake []byte // the first bytes from the server
}

func (c *trackedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)

	missing := handshakeSize - len(c.handshake)
	c.handshake = append(c.handshake, p[:min(n, missing)]...)
	justCompleted := missing > 0 && n >= missing
	if justCompleted {
		c.recordSession()
	}

	if errors.Is(err, io.EOF) { // go-zookeeper leaves the socket of an expired session open
		c.Close()
	}
	return n, err
}

func (c *trackedConn) Close() error {
	c.pool.mu.Lock()
	delete(c.pool.open, c)
	c.pool.mu.Unlock()
	return c.Conn.Close()
}
