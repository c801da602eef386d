package hosted

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"time"
)

// An external ZooKeeper has no request that expires another client's session. But whoever knows a
// session's ID and password can attach to it and close it. So the lab reads both from the handshake
// on each of its connections, and uses them here to end the sessions of its own clients.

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

// recordSession stores the session's password from the complete handshake.
func (c *trackedConn) recordSession() {
	// A handshake starts with the zero high byte of its length. ZooKeeper responds to a
	// four-letter command, such as srvr, with text instead.
	isHandshake := c.handshake[0] == 0
	if !isHandshake || !isGranted(c.handshake) {
		return
	}
	session := int64(binary.BigEndian.Uint64(c.handshake[sessionOffset:]))

	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	c.pool.passwords[session] = c.handshake[passwordOffset:]
}

// endSession closes one of the lab's sessions and reports whether it did. A running client may take
// its session back just before it is closed, so endSession repeats until the server no longer knows it.
func (pool *connPool) endSession(session int64, server string) (ended bool) {
	pool.endSessionMu.Lock()
	defer pool.endSessionMu.Unlock()

	pool.mu.Lock()
	password := pool.passwords[session]
	pool.mu.Unlock()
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
			pool.mu.Lock()
			delete(pool.passwords, session)
			pool.mu.Unlock()
			wasAlreadyGone := attempt == 0
			return !wasAlreadyGone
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
