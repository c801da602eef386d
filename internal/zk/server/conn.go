package server

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"runtime/debug"
	"sync"
	"time"
)

// maxQueuedReplies is how many replies may wait for a client. Beyond that, the server reads
// no more of the client's requests until it has read some replies.
const maxQueuedReplies = 1000

// maxReusedFrame is the size of the largest request whose buffer is kept for the next one.
const maxReusedFrame = 256 << 10

// A conn is a client connection. The client sends a handshake and then requests, each in a frame
// that starts with its length. One goroutine reads and executes the requests. A second one writes
// watch events and any replies that the client is slow to read.
//
// Several methods return a reason, which is the text to log when the connection ends. An empty
// reason means that the connection continues.
type conn struct {
	server *Server
	store  *Store
	peer   string // the client's address, or the name given to Dial
	stats  connStats

	nc  net.Conn
	in  *bufio.Reader
	out *outQueue

	closeOnce sync.Once
	done      chan struct{} // closed by closeNow

	// Guarded by the store's lock.
	caller    *caller
	executing bool   // the reading goroutine is in execute, and will flush any events itself
	dropReply bool   // an injected fault suppresses the reply to the current request
	scratch   []byte // reused for encoding frames
}

func newConn(s *Server, nc net.Conn, peer string) *conn {
	c := &conn{
		server: s,
		store:  s.store,
		peer:   peer,
		nc:     nc,
		in:     bufio.NewReaderSize(nc, 16<<10),
		out:    newOutQueue(nc, s.opt.MaxBacklog),
		done:   make(chan struct{}),
		caller: &caller{},
	}
	c.stats.since = time.Now()

	host := "127.0.0.1" // for an in-memory connection, which has no address
	if a, err := netip.ParseAddrPort(peer); err == nil {
		host = a.Addr().Unmap().String()
	}
	c.caller.addIdentity(identity{"ip", host})
	return c
}

// closeNow closes the connection at once and logs the reason. Later calls do nothing. Any
// goroutine may call it, with or without the store's lock.
func (c *conn) closeNow(format string, args ...any) {
	c.closeOnce.Do(func() {
		close(c.done)
		c.out.close()
		c.nc.Close()
		c.server.logf("connection of %s closed: %s", c.peer, fmt.Sprintf(format, args...))
	})
}

// run serves the connection until it ends.
func (c *conn) run() {
	writerDone := make(chan struct{})
	go func() {
		defer close(writerDone)
		if err := c.out.runWriter(); err != nil {
			c.closeNow("write: %v", err)
		}
	}()

	reason := c.serveClient()
	c.closeNow("%s", reason)
	c.detach()
	<-writerDone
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

// serveClient answers a four-letter command, or a handshake and the requests that follow it. It
// returns why it stopped. If a request or a hook panics, only this connection ends.
func (c *conn) serveClient() (reason string) {
	defer func() {
		if p := recover(); p != nil {
			reason = fmt.Sprintf("panic in a request: %v\n%s", p, debug.Stack())
		}
	}()

	interruptRead := func() { c.nc.SetReadDeadline(time.Now()) }
	stopTimeout := c.server.opt.Clock.AfterFunc(c.server.opt.HandshakeTimeout, interruptRead)
	defer stopTimeout()

	// The first four bytes are either a command such as "ruok" or the length of the handshake.
	first, err := c.in.Peek(lengthBytes)
	if err != nil {
		return readFailure("the handshake", err)
	}
	if answer := c.server.fourLetterWord(string(first)); answer != "" {
		return c.answerAndClose(answer, string(first))
	}

	frame, err := readFrame(c.in, nil, minHandshake, maxHandshake)
	if err != nil {
		return readFailure("the handshake", err)
	}
	stopTimeout()
	if reason := c.handshake(frame); reason != "" {
		c.closeAfterReplies(reason)
		return reason
	}
	return c.serveRequests()
}

// serveRequests reads and answers requests until the connection must end, and returns why.
func (c *conn) serveRequests() (reason string) {
	var frame []byte
	for {
		// While more requests are waiting, let some replies collect, to write them together.
		if !c.frameBuffered() || c.out.hasFullBatch() {
			if err := c.out.flush(); err != nil {
				return "write: " + err.Error()
			}
			c.out.waitForRepliesAtMost(maxQueuedReplies)
		}

		var err error
		frame, err = readFrame(c.in, frame, minFrame, maxFrame)
		if err != nil {
			// The client may have closed only its sending side, and still be waiting for replies.
			if errors.Is(err, io.EOF) {
				c.closeAfterReplies("the client hung up")
			}
			return readFailure("a request", err)
		}
		c.stats.received.Add(1)
		c.server.stats.received.Add(1)

		if reason := c.handle(frame); reason != "" {
			c.closeAfterReplies(reason)
			return reason
		}
		if cap(frame) > maxReusedFrame {
			frame = nil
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

// closeAfterReplies lets the client read the queued replies before the connection is closed.
// Meanwhile it discards whatever the client still sends, because closing a socket with unread
// input would reset the connection and lose the replies.
func (c *conn) closeAfterReplies(reason string) {
	if c.out.backlog().bytes == 0 {
		return
	}
	stopTimeout := c.server.opt.Clock.AfterFunc(c.server.opt.HandshakeTimeout, func() {
		c.closeNow("%s; it did not take the last reply", reason)
	})
	defer stopTimeout()

	c.out.flush()
	writeClosed := make(chan struct{})
	go func() {
		defer close(writeClosed)
		c.out.waitEmpty()
		c.closeWrite(reason)
	}()
	io.Copy(io.Discard, c.in)
	<-writeClosed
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
func (c *conn) answerAndClose(text, word string) (reason string) {
	c.nc.SetWriteDeadline(time.Now().Add(c.server.opt.HandshakeTimeout))
	if _, err := io.WriteString(c.nc, text); err != nil {
		return fmt.Sprintf("write the answer to %s: %v", word, err)
	}
	c.closeWrite("answered " + word)
	io.Copy(io.Discard, c.in)
	return "answered " + word
}
