package server

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"runtime"
	"testing"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// This file starts servers for tests and defines rawClient, which sends and reads single frames.
// Unlike a real client, it shows exactly what the server sends and can send invalid requests.
// A request is an opcode and a body, which the functions in encoding_test.go build:
//
//	_, addr := startServer(t)
//	client := newClient(t, addr)
//	client.wantError(NoNode, OpExists, readBody("/a", withWatch))
//	newClient(t, addr).mustCall(OpCreate, createBody("/a", nil, Persistent))
//	client.wantEvents("NodeCreated /a")

// waitTimeout is how long a test waits for something that must happen.
const waitTimeout = time.Minute

// waitFor polls until done returns true.
func waitFor(t testing.TB, what string, done func() bool) {
	t.Helper()
	deadline := time.Now().Add(waitTimeout)
	for !done() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
		runtime.Gosched()
	}
}

// newTestServer returns a server that isn't listening yet. It is closed when the test ends.
func newTestServer(t testing.TB, store *Store, configure ...func(*ServerOptions)) *Server {
	t.Helper()
	var options ServerOptions
	for _, f := range configure {
		f(&options)
	}

	server := NewServer(store, options)
	t.Cleanup(func() { server.Close() })
	return server
}

// mustListen makes a server listen on a free loopback port and returns the address.
func mustListen(t testing.TB, server *Server) string {
	t.Helper()
	addr, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return addr.String()
}

// startServer starts a server with a new store and returns it with its address.
func startServer(t testing.TB, configure ...func(*Options)) (*Server, string) {
	t.Helper()
	store := newTestStore(t, append(configure, withRealClock)...)
	server := newTestServer(t, store)
	return server, mustListen(t, server)
}

// A rawClient is one connection to a server. Its methods fail the test if anything goes wrong.
type rawClient struct {
	t    testing.TB
	conn net.Conn
	xid  int32 // of the last request

	// The server's response to the handshake.
	session       int64
	passwd        []byte
	timeoutMillis int32
}

// dialRaw connects to a server but sends no handshake.
func dialRaw(t testing.TB, addr string) *rawClient {
	t.Helper()
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return &rawClient{t: t, conn: conn}
}

// newClient returns a client with a new session, which has consumed one zxid.
func newClient(t testing.TB, addr string) *rawClient {
	t.Helper()
	c := dialRaw(t, addr)
	c.handshake(connectRequest{timeout: 40 * time.Second})
	return c
}

// newPipeClient is like newClient, but uses an in-memory connection.
func newPipeClient(t testing.TB, server *Server) *rawClient {
	t.Helper()
	conn, err := server.Dial("test")
	if err != nil {
		t.Fatal(err)
	}
	c := &rawClient{t: t, conn: conn}
	c.handshake(connectRequest{timeout: 10 * time.Second})
	return c
}

// handshake sends a connect request and stores the response in c.
func (c *rawClient) handshake(request connectRequest) {
	c.t.Helper()
	if request.passwd == nil {
		request.passwd = make([]byte, passwdLen)
	}
	c.writeFrame(encodeConnect(request))
	frame, err := c.readFrame()
	if err != nil {
		c.t.Fatalf("handshake: %v", err)
	}

	d := jute.NewDecoder(frame)
	d.Int32() // protocol version
	c.timeoutMillis = d.Int32()
	c.session = d.Int64()
	c.passwd = d.Buffer()
	if d.Err() != nil || len(frame) != 36 {
		c.t.Fatalf("handshake: got %x, want a well-formed response of 36 bytes", frame)
	}
}

// resumeRequest returns the connect request that resumes c's session.
func (c *rawClient) resumeRequest() connectRequest {
	return connectRequest{timeout: 10 * time.Second, session: c.session, passwd: c.passwd}
}

// reconnect resumes c's session on a new connection. It leaves it to the server to close the old one.
func (c *rawClient) reconnect(addr string) *rawClient {
	c.t.Helper()
	resumed := dialRaw(c.t, addr)
	resumed.handshake(c.resumeRequest())
	if resumed.session != c.session {
		c.t.Fatalf("reconnect: got session %#x, want %#x", resumed.session, c.session)
	}
	return resumed
}

// wantSessionGone checks that the server refuses to resume c's session.
func (c *rawClient) wantSessionGone(addr string) {
	c.t.Helper()
	resumed := dialRaw(c.t, addr)
	resumed.handshake(c.resumeRequest())
	if resumed.session != noSession || resumed.timeoutMillis != 0 {
		c.t.Fatalf("reconnect: got session %#x with timeout %d, want both 0", resumed.session, resumed.timeoutMillis)
	}
	resumed.wantClosed()
}

func (c *rawClient) write(b []byte) {
	c.t.Helper()
	c.conn.SetWriteDeadline(time.Now().Add(waitTimeout))
	if _, err := c.conn.Write(b); err != nil {
		c.t.Fatalf("write: %v", err)
	}
}

func (c *rawClient) writeFrame(frame []byte) {
	c.t.Helper()
	c.write(withLength(frame))
}

// readBytes reads exactly n bytes, regardless of frames.
func (c *rawClient) readBytes(n int) []byte {
	c.t.Helper()
	b := make([]byte, n)
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	if _, err := io.ReadFull(c.conn, b); err != nil {
		c.t.Fatalf("read %d bytes: %v", n, err)
	}
	return b
}

// readFrame returns the next frame, or the error that has ended the connection.
func (c *rawClient) readFrame() ([]byte, error) {
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	frame, err := readFrame(c.conn, nil, 0, 1<<30)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		c.t.Helper()
		c.t.Fatalf("the server sent nothing for %v", waitTimeout)
	}
	return frame, err
}

// send sends a request without waiting for the reply, and returns its xid.
func (c *rawClient) send(op OpCode, body []byte) int32 {
	c.t.Helper()
	c.xid++
	c.writeFrame(encodeRequest(c.xid, op, body))
	return c.xid
}

// receive returns the next reply or watch event.
func (c *rawClient) receive() serverFrame {
	c.t.Helper()
	frame, err := c.readFrame()
	if err != nil {
		c.t.Fatalf("no reply: %v", err)
	}
	if len(frame) < replyHeaderBytes {
		c.t.Fatalf("got frame %x, want at least %d bytes", frame, replyHeaderBytes)
	}
	return decodeServerFrame(frame)
}

// call sends a request and returns the reply. It fails the test if an event comes first.
func (c *rawClient) call(op OpCode, body []byte) serverFrame {
	c.t.Helper()
	wantXid := c.send(op, body)
	if op == OpPing {
		wantXid = -2 // whatever xid the ping had
	}

	reply := c.receive()
	if reply.xid != wantXid {
		c.t.Fatalf("%v: got frame %+v, want the reply with xid %d", op, reply, wantXid)
	}
	if reply.code != OK && len(reply.body) > 0 {
		c.t.Errorf("%v: got %v with body %x, want no body in an error", op, reply.code, reply.body)
	}
	return reply
}

// mustCall is like call, for a request that must succeed.
func (c *rawClient) mustCall(op OpCode, body []byte) serverFrame {
	c.t.Helper()
	return c.wantError(OK, op, body)
}

// wantError is like call, for a request whose reply must have the given code.
func (c *rawClient) wantError(want Code, op OpCode, body []byte) serverFrame {
	c.t.Helper()
	reply := c.call(op, body)
	if reply.code != want {
		c.t.Fatalf("%v: got %v, want %v", op, reply.code, want)
	}
	return reply
}

// wantReply checks that the next frame is a successful reply to the request with the given xid.
func (c *rawClient) wantReply(xid int32) {
	c.t.Helper()
	if got := c.receive(); got.xid != xid || got.code != OK {
		c.t.Fatalf("got frame %+v, want a successful reply with xid %d", got, xid)
	}
}

// wantEvents checks that the next frames are the given watch events, such as "NodeCreated /a".
func (c *rawClient) wantEvents(events ...string) {
	c.t.Helper()
	for _, want := range events {
		if got := c.decodeEvent(c.receive()); got != want {
			c.t.Fatalf("got event %q, want %q", got, want)
		}
	}
}

// decodeEvent returns the type and path of a frame that must be a well-formed watch event.
func (c *rawClient) decodeEvent(frame serverFrame) string {
	c.t.Helper()
	d := jute.NewDecoder(frame.body)
	kind := model.WatchKind(d.Int32())
	state := d.Int32()
	path := d.NonNullText()

	// The protocol fixes an event's xid and zxid at -1. State 3 is SyncConnected.
	headerOK := frame.xid == -1 && frame.zxid == -1 && frame.code == OK
	bodyOK := state == 3 && d.Err() == nil && len(d.Rest()) == 0
	if !headerOK || !bodyOK {
		c.t.Fatalf("got frame %+v, want a watch event", frame)
	}
	return fmt.Sprint(kind, " ", path)
}

// mustPing checks that the connection works.
func (c *rawClient) mustPing() {
	c.t.Helper()
	c.mustCall(OpPing, nil)
}

// wantNoEvents checks that nothing is waiting to be read: the reply to a ping must come next.
func (c *rawClient) wantNoEvents() {
	c.t.Helper()
	c.mustPing()
}

// wantClosed checks that the server closes the connection without sending anything more.
func (c *rawClient) wantClosed() {
	c.t.Helper()
	if frame, err := c.readFrame(); err == nil {
		c.t.Fatalf("got frame %x, want the connection closed", frame)
	}
}
