//go:build real

package zkwatch

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
	"time"
)

// A sessionKiller ends a client's session on a real ZooKeeper, which looks like an expiry to that
// client. As the client's dialer, it picks up the session's ID and password from the handshake.
//
//	killer := &sessionKiller{}
//	conn := mustDial(t, Options{Servers: address, Dialer: killer.dialContext})
//	killer.endSession(t, address)
type sessionKiller struct {
	mu        sync.Mutex
	handshake []byte // the first bytes that the server sent on the latest connection
}

// handshakeSize covers the frame's length, the protocol version, the timeout, the session ID and the password.
const handshakeSize = 40

func (k *sessionKiller) dialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, network, address)

	k.mu.Lock()
	defer k.mu.Unlock()
	k.handshake = nil
	return handshakeRecorder{Conn: conn, killer: k}, err
}

// A handshakeRecorder is a connection that copies the first bytes it reads to a sessionKiller.
type handshakeRecorder struct {
	net.Conn
	killer *sessionKiller
}

func (r handshakeRecorder) Read(buf []byte) (int, error) {
	n, err := r.Conn.Read(buf)

	r.killer.mu.Lock()
	defer r.killer.mu.Unlock()
	if len(r.killer.handshake) < handshakeSize {
		r.killer.handshake = append(r.killer.handshake, buf[:n]...)
	}
	return n, err
}

// credentials returns the ID and password of the latest session.
func (k *sessionKiller) credentials(t testing.TB) (sessionID int64, password []byte) {
	t.Helper()
	k.mu.Lock()
	defer k.mu.Unlock()

	d := decoder{b: k.handshake}
	d.int32() // the frame's length
	d.int32() // the protocol version
	d.int32() // the timeout
	sessionID = d.int64()
	password = d.buffer()
	must(t, d.err)
	return sessionID, password
}

// endSession takes over the latest session on a new connection, and closes it.
func (k *sessionKiller) endSession(t testing.TB, address string) {
	t.Helper()
	sessionID, password := k.credentials(t)

	conn, err := net.DialTimeout("tcp", address, waitLimit)
	must(t, err)
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(waitLimit))

	connectRequest := &encoder{b: make([]byte, lengthSize)}
	connectRequest.int32(0)    // the protocol version
	connectRequest.int64(0)    // the last zxid seen
	connectRequest.int32(6000) // the timeout in milliseconds
	connectRequest.int64(sessionID)
	connectRequest.bytes(password)
	closeRequest := newFrame(1, opClose)
	_, err = conn.Write(append(connectRequest.frame(), closeRequest.frame()...))
	must(t, err)

	// The server hangs up once it has closed the session.
	if _, err := io.Copy(io.Discard, conn); err != nil {
		t.Logf("closing session 0x%x: %v", sessionID, err)
	}
}
