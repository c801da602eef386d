package server

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"runtime/debug"
	"sync"
	"time"
)

// The smallest and largest frames that the server accepts. maxFrame is the default of
// ZooKeeper's jute.maxbuffer.
const (
	minFrame     = 8
	maxFrame     = 0xfffff
	minHandshake = 28
	maxHandshake = 1024
)

// maxQueuedReplies is how many replies may wait for a client. Beyond that, the server reads
// no more requests of this client until it has taken some replies.
const maxQueuedReplies = 1000

// A conn is a client connection. One goroutine reads and executes requests. A second one writes
// watch events and any replies that the client is slow to read.
type conn struct {
	server *Server
	store  *Store
	nc     net.Conn
	in     *bufio.Reader
	out    *outQueue
	peer   string
	done   chan struct{} // closed when the connection is shut
	once   sync.Once

	// Guarded by the store's lock.
	caller    *caller
	executing bool // this connection's own goroutine holds the lock, and will write the events itself
	dropReply bool // drop the reply to the current request
	scratch   []byte

	stats connStats
}

func newConn(s *Server, nc net.Conn, peer string) *conn {
	c := &conn{
		server: s, store: s.store, nc: nc, in: bufio.NewReaderSize(nc, 16<<10),
		out: newOutQueue(nc, s.opt.MaxBacklog), peer: peer, done: make(chan struct{}), caller: &caller{},
	}
	c.stats.since = time.Now()
	host := "127.0.0.1" // in process
	if a, err := netip.ParseAddrPort(peer); err == nil {
		host = a.Addr().Unmap().String()
	}
	c.caller.addIdentity(identity{"ip", host})
	return c
}

// closeNow closes the connection at once and logs the reason. Later calls do nothing. Any
// goroutine may call it, with or without the store's lock.
func (c *conn) closeNow(format string, args ...any) {
	c.once.Do(func() {
		close(c.done)
		c.out.close()
		c.nc.Close()
		c.server.logf("connection of %s closed: %s", c.peer, fmt.Sprintf(format, args...))
	})
}

// run serves the connection until it ends.
func (c *conn) run() {
	writer := make(chan struct{})
	go func() {
		defer close(writer)
		if err := c.out.run(); err != nil {
			c.closeNow("write: %v", err)
		}
	}()
	c.closeNow("%s", c.serveRequests())
	c.detach()
	<-writer
}

// detach removes the connection and its watches from the store. The session stays alive.
func (c *conn) detach() {
	c.store.mu.Lock()
	defer c.store.mu.Unlock()
	c.store.removeWatcher(c)
	if sess := c.store.sessions[c.caller.session]; sess != nil && sess.conn == c {
		sess.conn = nil
	}
}

// serveRequests reads requests and answers them, and returns why it stopped. If a request or a
// hook panics, only this connection ends.
func (c *conn) serveRequests() (reason string) {
	defer func() {
		if p := recover(); p != nil {
			reason = fmt.Sprintf("panic in a request: %v\n%s", p, debug.Stack())
		}
	}()
	greeted := c.server.opt.Clock.AfterFunc(c.server.opt.HandshakeTimeout, func() { c.nc.SetReadDeadline(time.Now()) })
	defer greeted()
	first, err := c.in.Peek(4)
	if err != nil {
		return readFailure("the handshake", err)
	}
	if answer := c.server.fourLetterWord(string(first)); answer != "" {
		return c.answerAndClose(answer, string(first))
	}
	frame, err := c.readFrame(nil, minHandshake, maxHandshake)
	if err != nil {
		return readFailure("the handshake", err)
	}
	greeted()
	if reason := c.handshake(frame); reason != "" {
		c.closeAfterReplies(reason)
		return reason
	}
	var buf []byte
	for {
		if err := c.out.flushUnless(c.frameBuffered()); err != nil {
			return "write: " + err.Error()
		}
		buf, err = c.readFrame(buf, minFrame, maxFrame)
		if err != nil {
			if errors.Is(err, io.EOF) {
				c.closeAfterReplies("the client hung up") // it may have closed only its sending side, and still wait for replies
			}
			return readFailure("a request", err)
		}
		c.stats.received.Add(1)
		c.server.stats.received.Add(1)
		if reason := c.handle(buf); reason != "" {
			c.closeAfterReplies(reason)
			return reason
		}
		if cap(buf) > maxReusedBuffer/4 {
			buf = nil
		}
	}
}

func readFailure(what string, err error) string {
	switch {
	case errors.Is(err, io.EOF):
		return "the client hung up"
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Sprintf("the client hung up in the middle of %s", what)
	}
	return fmt.Sprintf("read %s: %v", what, err)
}

// frameBuffered reports whether the next request has already arrived. If so, its reply
// and the ones before it can be written together.
func (c *conn) frameBuffered() bool {
	if c.in.Buffered() < 4 {
		return false
	}
	head, _ := c.in.Peek(4)
	n := int(int32(binary.BigEndian.Uint32(head)))
	return n >= minFrame && c.in.Buffered()-4 >= n
}

// readFrame reads a length and then that many bytes. buf grows only as bytes arrive, so a
// client can't make the server allocate memory by claiming a large length.
func (c *conn) readFrame(buf []byte, least, most int) ([]byte, error) {
	return readFrame(c.in, buf, least, most)
}

func readFrame(in io.Reader, buf []byte, least, most int) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return nil, err
	}
	n := int(int32(binary.BigEndian.Uint32(head[:])))
	if n < least || n > most {
		return nil, fmt.Errorf("frame length %d is not between %d and %d", n, least, most)
	}
	const chunk = 32 << 10
	buf = buf[:0]
	for len(buf) < n {
		have := len(buf)
		want := min(n, have+max(chunk, have)) // at most double what has arrived
		if cap(buf) < want {
			buf = append(make([]byte, 0, want), buf...)
		}
		buf = buf[:want]
		if _, err := io.ReadFull(in, buf[have:]); err != nil {
			return nil, errors.Join(io.ErrUnexpectedEOF, err)
		}
	}
	return buf, nil
}

// closeAfterReplies lets the client take the last reply before the connection is closed. Until then
// it reads and drops what the client still sends: closing a socket with unread input
// would reset the connection, and the reply would be lost.
func (c *conn) closeAfterReplies(reason string) {
	if bytes, _ := c.out.size(); bytes == 0 {
		return
	}
	stop := c.server.opt.Clock.AfterFunc(c.server.opt.HandshakeTimeout, func() { c.closeNow("%s; it did not take the last reply", reason) })
	defer stop()
	c.out.flush()
	left := make(chan struct{})
	go func() {
		defer close(left)
		c.out.waitEmpty()
		c.closeWrite(reason)
	}()
	io.Copy(io.Discard, c.in)
	<-left
}

// closeWrite closes the sending side, so that the client sees the end, and gives it a second
// to close its own side. If the connection has no separate sides, it is closed at once;
// by then every byte has been handed over.
func (c *conn) closeWrite(reason string) {
	half, ok := c.nc.(interface{ CloseWrite() error })
	if !ok || half.CloseWrite() != nil {
		c.closeNow("%s", reason)
		return
	}
	c.nc.SetReadDeadline(time.Now().Add(time.Second))
}

// answerAndClose sends the answer to a four-letter word and ends the connection.
func (c *conn) answerAndClose(text, word string) string {
	c.nc.SetWriteDeadline(time.Now().Add(c.server.opt.HandshakeTimeout))
	if _, err := io.WriteString(c.nc, text); err != nil {
		return fmt.Sprintf("write the answer to %s: %v", word, err)
	}
	c.closeWrite("answered " + word)
	io.Copy(io.Discard, c.in)
	return "answered " + word
}

// Notify queues a watch event for the client. The caller must hold the store's lock.
func (c *conn) Notify(e Event) {
	b := putReplyHeader(c.scratch[:0], -1, -1, OK)
	b = putText(putInt32(putInt32(b, int32(e.Type)), 3), e.Path)
	c.scratch = b
	c.enqueue(b, false)
	if !c.executing {
		c.out.wakeWriter()
	}
}

// reply queues the reply to a request. The caller holds the store's lock.
func (c *conn) reply(xid int32, zxid int64, code Code, body func([]byte) []byte) {
	if c.dropReply {
		return
	}
	b := putReplyHeader(c.scratch[:0], xid, zxid, code)
	if code == OK && body != nil {
		b = body(b)
	}
	c.scratch = b
	if cap(b) > maxReusedBuffer {
		c.scratch = nil
	}
	c.enqueue(b, xid > 0)
}

func (c *conn) enqueue(b []byte, counted bool) {
	c.stats.sent.Add(1)
	c.server.stats.sent.Add(1)
	if err := c.out.add(b, counted); err != nil {
		c.closeNow("%v", err)
	}
}
