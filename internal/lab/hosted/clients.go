package hosted

import (
	"context"
	"encoding/binary"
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
	// MaxConnections leaves room for a broker on the same host: ZooKeeper allows 60 from one address.
	MaxConnections = 20
	// maxClients leaves out the lab's own connection, and the one that ends sessions.
	maxClients = MaxConnections - 2
	// MaxBrokers also leaves out the controller, a rival and the mirror.
	MaxBrokers = maxClients - 3
)

// clients tracks a lab's ZooKeeper connections and the sessions established on them. The zero value
// is ready to use.
type clients struct {
	endSessionMu sync.Mutex // held while a session is ended

	mu        sync.Mutex
	open      map[*client]bool
	dialing   int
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

func (all *clients) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if err := all.reserve(); err != nil {
		return nil, err
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, address)
	all.mu.Lock()
	defer all.mu.Unlock()
	all.dialing--
	if err != nil {
		return nil, err
	}
	if all.closed {
		conn.Close()
		return nil, errEnded
	}
	c := &client{Conn: conn, pool: all}
	all.open[c] = true
	return c, nil
}

func (all *clients) reserve() error {
	all.mu.Lock()
	defer all.mu.Unlock()
	switch {
	case all.closed:
		return errEnded
	case len(all.open)+all.dialing >= maxClients:
		return fmt.Errorf("the lab may have only %d connections", MaxConnections)
	case all.open == nil:
		all.open = map[*client]bool{}
		all.passwords = map[int64][]byte{}
	}
	all.dialing++
	return nil
}

// close cuts all connections for good, and returns the sessions that may still exist.
func (all *clients) close() []int64 {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.closed = true
	for c := range all.open {
		c.Conn.Close()
	}
	return slices.Sorted(maps.Keys(all.passwords))
}

// A client is a ZooKeeper connection that records the session ID and password from the server's
// handshake, so that the lab can close the session later.
type client struct {
	net.Conn
	pool      *clients
	handshake []byte // the first bytes from the server
}

// The places in a ConnectResponse, which begins with its length and the protocol's version.
const (
	timeoutOffset  = 8
	sessionOffset  = 12
	passwordOffset = 24
	handshakeSize  = 40
)

const opCloseSession = 1<<32 - 11

func isGranted(greeting []byte) bool {
	return int32(binary.BigEndian.Uint32(greeting[timeoutOffset:])) > 0
}

func (c *client) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	missing := handshakeSize - len(c.handshake)
	c.handshake = append(c.handshake, p[:min(n, missing)]...)
	if missing > 0 && n >= missing && c.handshake[0] == 0 && isGranted(c.handshake) { // the answer to srvr is text
		c.pool.mu.Lock()
		c.pool.passwords[int64(binary.BigEndian.Uint64(c.handshake[sessionOffset:]))] = c.handshake[passwordOffset:]
		c.pool.mu.Unlock()
	}
	if errors.Is(err, io.EOF) { // go-zookeeper leaves the socket of an expired session open
		c.Close()
	}
	return n, err
}

func (c *client) Close() error {
	c.pool.mu.Lock()
	delete(c.pool.open, c)
	c.pool.mu.Unlock()
	return c.Conn.Close()
}

// endSession attaches to a session with its password, and closes it. A client that still runs may take its session back
// in between, so that is repeated until the server no longer knows the session.
func (all *clients) endSession(session int64, server string) (ended bool) {
	all.endSessionMu.Lock()
	defer all.endSessionMu.Unlock()
	all.mu.Lock()
	password := all.passwords[session]
	all.mu.Unlock()
	const attempts = 10
	for attempt := 0; password != nil && attempt < attempts; attempt++ {
		existed, err := closeSession(server, session, password)
		if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
			return false
		}
		if err == nil && !existed {
			all.mu.Lock()
			delete(all.passwords, session)
			all.mu.Unlock()
			return attempt > 0
		}
	}
	return false
}

func closeSession(server string, session int64, password []byte) (existed bool, err error) {
	const timeout = 3 * time.Second
	conn, err := net.DialTimeout("tcp", server, timeout)
	if err != nil {
		return false, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(timeout)) // it fails only on a closed connection

	request := make([]byte, 4+8) // the protocol's version, and the last zxid
	request = binary.BigEndian.AppendUint32(request, uint32(timeout.Milliseconds()))
	request = binary.BigEndian.AppendUint64(request, uint64(session))
	request = append(request, withLength(password)...)
	if _, err := conn.Write(withLength(request)); err != nil {
		return false, err
	}
	greeting := make([]byte, handshakeSize)
	if _, err := io.ReadFull(conn, greeting); err != nil || !isGranted(greeting) {
		return false, err
	}
	const xid = 1
	request = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, xid), opCloseSession)
	if _, err := conn.Write(withLength(request)); err != nil {
		return true, err
	}
	_, err = io.ReadFull(conn, make([]byte, 8)) // the beginning of the answer
	return true, err
}

func withLength(data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
}
