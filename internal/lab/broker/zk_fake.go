package broker

import (
	"encoding/binary"
	"io"
	"net"
	"sync"
	"time"
)

// go-zookeeper always closes its session when it shuts down, but the session of a killed broker must
// stay open until it times out. Its client therefore gets a fake connection on which to close it.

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
	const xidOffset, opcodeOffset, headerBytes = 4, 8, 12
	if len(frame) < headerBytes {
		return 0, false
	}
	xid = binary.BigEndian.Uint32(frame[xidOffset:])
	opcode := int32(binary.BigEndian.Uint32(frame[opcodeOffset:]))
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
