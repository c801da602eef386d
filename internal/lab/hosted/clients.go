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
	// MaxConnections is the most connections that a lab opens. ZooKeeper allows 60 from one address,
	// so this leaves room for a real broker on the same host.
	MaxConnections = 20
	// maxClients excludes the lab's own connection and the one that ends sessions.
	maxClients = MaxConnections - 2
	// MaxBrokers is the most brokers that a hosted lab can have. It leaves one connection each for
	// the controller, a rival controller and the client that mirrors the znodes.
	MaxBrokers = maxClients - 3
)

// clients tracks a lab's ZooKeeper connections and the sessions established on them. The zero value
// is ready to use.
type clients struct {
	endSessionMu sync.Mutex // serializes endSession, which has only one connection to spare

	mu        sync.Mutex // guards the fields below
	open      map[*client]bool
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

// reserve counts a dial toward the limit. The caller decrements all.dialing when the dial is over.
func (all *clients) reserve() error {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.closed {
		return errEnded
	}
	if len(all.open)+all.dialing >= maxClients {
		return fmt.Errorf("the lab may have only %d connections", MaxConnections)
	}

	if all.open == nil {
		all.open = map[*client]bool{}
		all.passwords = map[int64][]byte{}
	}
	all.dialing++
	return nil
}

// close closes all connections and rejects new ones. It returns the sessions that may still exist.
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

// The server's handshake is a ConnectResponse, which starts with these fields:
//
//	length (4 bytes), protocol version (4), timeout (4), session ID (8), password length (4), password (16)
const (
	timeoutOffset  = 8
	sessionOffset  = 12
	passwordOffset = 24
	handshakeSize  = 40
)

// opCloseSession is ZooKeeper's opcode -11 as a uint32.
const opCloseSession = 1<<32 - 11

// isGranted reports whether a handshake grants a session. A timeout of 0 means that it has expired.
func isGranted(handshake []byte) bool {
	timeout := int32(binary.BigEndian.Uint32(handshake[timeoutOffset:]))
	return timeout > 0
}

func (c *client) Read(p []byte) (int, error) {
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

// recordSession stores the session's password from the complete handshake.
func (c *client) recordSession() {
	// A handshake starts with the zero high byte of its length. The response to srvr is text instead.
	if c.handshake[0] != 0 || !isGranted(c.handshake) {
		return
	}
	session := int64(binary.BigEndian.Uint64(c.handshake[sessionOffset:]))

	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.pool.passwords[session] = c.handshake[passwordOffset:]
}

func (c *client) Close() error {
	c.pool.mu.Lock()
	delete(c.pool.open, c)
	c.pool.mu.Unlock()
	return c.Conn.Close()
}

// endSession closes one of the lab's sessions and reports whether it did. A running client may take
// its session back just before it is closed, so endSession repeats until the server no longer knows it.
func (all *clients) endSession(session int64, server string) (ended bool) {
	all.endSessionMu.Lock()
	defer all.endSessionMu.Unlock()

	all.mu.Lock()
	password := all.passwords[session]
	all.mu.Unlock()
	if password == nil { // the session isn't the lab's, or is known to have ended
		return false
	}

	const attempts = 10
	for attempt := range attempts {
		existed, err := closeSession(server, session, password)
		if netErr, ok := errors.AsType[net.Error](err); ok && netErr.Timeout() {
			return false
		}
		if err == nil && !existed {
			all.mu.Lock()
			delete(all.passwords, session)
			all.mu.Unlock()
			return attempt > 0 // on the first attempt, the session was already gone
		}
	}
	return false
}

// closeSession attaches to a session on a new connection and asks the server to close it. It reports
// whether the session still existed.
func closeSession(server string, session int64, password []byte) (existed bool, err error) {
	const timeout = 3 * time.Second
	conn, err := net.DialTimeout("tcp", server, timeout)
	if err != nil {
		return false, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(timeout)) // it fails only on a closed connection

	// Send a ConnectRequest. Its protocol version and last seen zxid are both zero.
	const versionSize, zxidSize = 4, 8
	request := make([]byte, versionSize+zxidSize)
	request = binary.BigEndian.AppendUint32(request, uint32(timeout.Milliseconds()))
	request = binary.BigEndian.AppendUint64(request, uint64(session))
	request = append(request, withLength(password)...)
	if _, err := conn.Write(withLength(request)); err != nil {
		return false, err
	}
	handshake := make([]byte, handshakeSize)
	if _, err := io.ReadFull(conn, handshake); err != nil || !isGranted(handshake) {
		return false, err
	}

	// Close the session, and wait for the start of the response.
	const xid = 1
	request = binary.BigEndian.AppendUint32(nil, xid)
	request = binary.BigEndian.AppendUint32(request, opCloseSession)
	if _, err := conn.Write(withLength(request)); err != nil {
		return true, err
	}
	const lengthAndXidSize = 8
	_, err = io.ReadFull(conn, make([]byte, lengthAndXidSize))
	return true, err
}

// withLength returns data prefixed with its length, as ZooKeeper encodes buffers and packets.
func withLength(data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
}
