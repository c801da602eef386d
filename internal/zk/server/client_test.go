package server

import (
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// rawClient sends and reads single frames. It shows exactly what the server sends, and
// can send what no real client would. It knows only the server's address, so the same
// test can run against any ZooKeeper.
type rawClient struct {
	t             testing.TB
	conn          net.Conn
	xid           int32
	session       int64
	passwd        []byte
	timeoutMillis int32
}

// waitTimeout is how long a test waits for something that must happen.
const waitTimeout = time.Minute

// newTestServer starts a server for a store.
func newTestServer(t testing.TB, store *Store, change ...func(*ServerOptions)) *Server {
	t.Helper()
	var o ServerOptions
	for _, f := range change {
		f(&o)
	}
	s := NewServer(store, o)
	t.Cleanup(func() { s.Close() })
	return s
}

// startServer starts a server with its own store on a loopback port.
func startServer(t testing.TB, change ...func(*Options)) (*Server, string) {
	t.Helper()
	store, _ := quietStore(t, change...)
	store.opt.Now = nil // expiry by the real clock
	s := newTestServer(t, store)
	addr, err := s.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return s, addr.String()
}

func dialRaw(t testing.TB, addr string) *rawClient {
	t.Helper()
	nc, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { nc.Close() })
	return &rawClient{t: t, conn: nc}
}

// newClient returns a client with a new session.
func newClient(t testing.TB, addr string) *rawClient {
	t.Helper()
	c := dialRaw(t, addr)
	c.connect(0, 40_000, 0, nil)
	return c
}

func (c *rawClient) write(b []byte) {
	c.t.Helper()
	c.conn.SetWriteDeadline(time.Now().Add(waitTimeout))
	if _, err := c.conn.Write(b); err != nil {
		c.t.Fatalf("write: %v", err)
	}
}

func (c *rawClient) writeFrame(body []byte) {
	c.t.Helper()
	c.write(append(putInt32(nil, int32(len(body))), body...))
}

// readFrame returns the next frame, or the error that has ended the connection.
func (c *rawClient) readFrame() ([]byte, error) {
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	b, err := readFrame(c.conn, nil, 0, 1<<30)
	var ne net.Error
	if errors.As(err, &ne) && ne.Timeout() {
		c.t.Helper()
		c.t.Fatalf("nothing came for %v", waitTimeout)
	}
	return b, err
}

// connect sends the handshake and stores what the server has granted.
func (c *rawClient) connect(lastZxid int64, millis int32, id int64, passwd []byte) {
	c.t.Helper()
	if passwd == nil {
		passwd = make([]byte, 16)
	}
	b := putInt64(putInt32(nil, 0), lastZxid)
	c.writeFrame(putBuffer(putInt64(putInt32(b, millis), id), passwd))
	b, err := c.readFrame()
	if err != nil {
		c.t.Fatalf("handshake: %v", err)
	}
	d := jute.NewDecoder(b)
	d.Int32()
	c.timeoutMillis, c.session, c.passwd = d.Int32(), d.Int64(), d.Buffer()
	if d.Err() != nil || len(b) != 36 {
		c.t.Fatalf("handshake reply %x", b)
	}
}

// send sends one request and returns its xid.
func (c *rawClient) send(op OpCode, body []byte) int32 {
	c.t.Helper()
	c.xid++
	c.writeFrame(append(putInt32(putInt32(nil, c.xid), int32(op)), body...))
	return c.xid
}

func (c *rawClient) receive() serverFrame {
	c.t.Helper()
	b, err := c.readFrame()
	if err != nil {
		c.t.Fatalf("no reply: %v", err)
	}
	if len(b) < 16 {
		c.t.Fatalf("frame of %d bytes after the handshake: %x", len(b), b)
	}
	d := jute.NewDecoder(b)
	return serverFrame{d.Int32(), d.Int64(), Code(d.Int32()), d.Rest()}
}

// call sends a request and returns the reply. It fails the test if an event comes first.
func (c *rawClient) call(op OpCode, body []byte) serverFrame {
	c.t.Helper()
	xid := c.send(op, body)
	a := c.receive()
	if a.xid != xid && op != OpPing {
		c.t.Fatalf("%v: xid %d came instead of %d: %v", op, a.xid, xid, a)
	}
	if a.code != OK && len(a.body) > 0 {
		c.t.Errorf("%v: code %v with a body %x", op, a.code, a.body)
	}
	return a
}

// want sends a request and fails the test unless the reply has this code.
func (c *rawClient) want(code Code, op OpCode, body []byte) serverFrame {
	c.t.Helper()
	a := c.call(op, body)
	if a.code != code {
		c.t.Fatalf("%v: %v, want %v", op, a.code, code)
	}
	return a
}

// event returns the next frame, which must be an event.
func (c *rawClient) event() string {
	c.t.Helper()
	a := c.receive()
	d := jute.NewDecoder(a.body)
	kind, state, path := model.WatchKind(d.Int32()), d.Int32(), d.NonNullText()
	if a.xid != -1 || a.zxid != -1 || a.code != OK || state != 3 || d.Err() != nil || len(d.Rest()) > 0 {
		c.t.Fatalf("not an event: %+v", a)
	}
	return fmt.Sprint(kind, " ", path)
}

func (c *rawClient) wantEvents(want ...string) {
	c.t.Helper()
	for _, w := range want {
		if got := c.event(); got != w {
			c.t.Fatalf("event %q, want %q", got, w)
		}
	}
}

// wantClosed fails the test unless the server closes the connection without sending
// anything more.
func (c *rawClient) wantClosed() {
	c.t.Helper()
	if b, err := c.readFrame(); err == nil {
		c.t.Fatalf("a frame instead of the end: %x", b)
	}
}

// wantNoEvents fails the test if the server has sent anything: the next frame must be the answer
// to a ping.
func (c *rawClient) wantNoEvents() {
	c.t.Helper()
	if a := c.call(OpPing, nil); a.xid != -2 {
		c.t.Fatalf("something came before the ping's answer: %+v", a)
	}
}

// The next functions make the bodies of requests.

// sendFourLetterWord sends a four-letter word and returns the complete answer.
func sendFourLetterWord(t testing.TB, addr, w string) string {
	t.Helper()
	c := dialRaw(t, addr)
	c.write([]byte(w))
	c.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	b, err := io.ReadAll(c.conn)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}
