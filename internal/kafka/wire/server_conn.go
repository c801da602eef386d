package wire

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
)

const (
	// requestBufferSize is the size of a serverConn's read buffer, in bytes.
	requestBufferSize = 4 << 10
	// frameTimeout limits receiving the rest of a frame that has begun, and sending a response.
	frameTimeout = time.Minute
)

// A serverConn is a connection accepted from a broker or client.
//
// Responses must be sent in request order, but they can become ready in any order. So the reading
// goroutine queues an empty slot for each request before it handles the request. Whoever has the
// result fills the slot: the reader itself, Server.Reply, or the upstream connection to a broker.
// The writing goroutine takes the slots in order, waits for each to be filled and sends it. This
// file has the reading side, and server_reply.go the writing side.
type serverConn struct {
	server   *Server
	conn     net.Conn
	listener string // the name of the listener that accepted it

	slots chan slot

	// unanswered is a semaphore with a token for each request whose response hasn't been written.
	// It has the same capacity as slots, so a reader that has added a token can queue a slot without
	// blocking.
	unanswered chan struct{}

	closeOnce sync.Once
	closing   chan struct{} // closed by close

	// Only the reading goroutine uses auth and upstream.
	auth     authState
	upstream *upstream      // nil until the first request is forwarded
	relaying sync.WaitGroup // the upstream's goroutines
}

func newServerConn(s *Server, c net.Conn, listener string, config *security.Listener) *serverConn {
	if config != nil && config.TLS != nil {
		c = tls.Server(c, config.TLS)
	}
	return &serverConn{
		server:     s,
		conn:       c,
		listener:   listener,
		slots:      make(chan slot, s.opt.MaxUnanswered),
		unanswered: make(chan struct{}, s.opt.MaxUnanswered),
		closing:    make(chan struct{}),
		auth:       authState{listener: config},
	}
}

func (sc *serverConn) peer() string { return sc.conn.RemoteAddr().String() }

func (sc *serverConn) close() {
	sc.closeOnce.Do(func() {
		close(sc.closing)
		sc.conn.Close()
	})
}

// run serves the connection until either side closes it. The caller becomes the reading goroutine.
func (sc *serverConn) run() {
	writerDone := make(chan error, 1)
	go func() {
		err := sc.write()
		sc.close()
		writerDone <- err
	}()

	readErr := sc.handshake()
	if readErr == nil {
		readErr = sc.read()
	}

	// Stop the other goroutines, then free the memory of the requests that got no response.
	sc.close()
	writeErr := <-writerDone
	sc.relaying.Wait()
	for len(sc.slots) > 0 {
		s := <-sc.slots
		s.memory.free()
	}

	for _, err := range []error{readErr, writeErr} {
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
			sc.server.reportFailure(sc.peer(), err)
		}
	}
}

// read reads and handles requests until an error occurs.
func (sc *serverConn) read() error {
	r := bufio.NewReaderSize(sc.conn, requestBufferSize)
	for {
		if err := sc.awaitFrame(r); err != nil {
			return err
		}
		frame, memory, err := sc.readFrame(r)
		if err != nil {
			return sc.wrapReadError(err)
		}

		// This blocks while too many requests are unanswered.
		select {
		case sc.unanswered <- struct{}{}:
		case <-sc.closing:
			memory.free()
			return net.ErrClosed
		}

		ready := make(chan reply, 1)
		sc.slots <- slot{reply: ready, memory: memory}
		if err := sc.handle(frame, ready); err != nil {
			return err
		}
	}
}

// awaitFrame waits for the next frame to begin, and sets the deadline for reading it. It fails if
// the connection is idle for too long. A client that is waiting for a response is not idle.
func (sc *serverConn) awaitFrame(r *bufio.Reader) error {
	// During authentication, one deadline covers both waiting and reading.
	if sc.auth.mustAuthenticate() {
		return sc.conn.SetReadDeadline(sc.auth.deadline)
	}

	for {
		if err := sc.conn.SetReadDeadline(time.Now().Add(sc.server.opt.IdleTimeout)); err != nil {
			return err
		}
		_, err := r.Peek(1)
		switch {
		case err == nil:
			return sc.conn.SetReadDeadline(time.Now().Add(frameTimeout))
		case !isTimeout(err):
			return err
		case len(sc.unanswered) == 0:
			return fmt.Errorf("no requests for %v", sc.server.opt.IdleTimeout)
		}
		// The client is silent because it is waiting for a response, so keep waiting too.
	}
}

// readFrame reads a request. For a large request it waits for memory, and returns a reservation
// that the caller must free.
func (sc *serverConn) readFrame(r *bufio.Reader) ([]byte, *reservation, error) {
	var memory *reservation
	reserve := func(start []byte, size int) (err error) {
		memory, err = sc.poolFor(start).reserve(sc.conn, size, sc.closing)
		if err != nil || sc.auth.mustAuthenticate() {
			return err
		}
		// The wait for memory doesn't count against a client that has authenticated.
		return sc.conn.SetReadDeadline(time.Now().Add(frameTimeout))
	}

	minSize, maxSize := sc.frameLimits()
	frame, err := readLargeFrame(r, minSize, maxSize, reserve)
	if err != nil {
		memory.free()
		return nil, nil, err
	}
	if memory != nil {
		memory.markReceived()
	}
	return frame, memory, nil
}

func (sc *serverConn) wrapReadError(err error) error {
	switch {
	case sc.auth.mustAuthenticate() && isTimeout(err):
		return fmt.Errorf("the client did not authenticate within %v", sc.server.opt.HandshakeTimeout)
	case err == io.EOF: // the client disconnected between two frames
		return err
	}
	return fmt.Errorf("read a request: %w", err)
}

func isTimeout(err error) bool { return errors.Is(err, os.ErrDeadlineExceeded) }

// handle sends a request's reply to ready, or passes the request to the controller or a broker so
// that the reply is sent later. An error closes the connection.
func (sc *serverConn) handle(frame []byte, ready chan reply) error {
	if sc.isAuthFrame(frame) {
		return sc.authenticate(frame, ready)
	}
	if err := sc.auth.checkExpiry(); err != nil {
		return err
	}
	c, a, err := sc.parse(frame)
	if err != nil {
		return err
	}

	// If the server knows no brokers, it closes the connection, so that the client tries a real broker.
	// Requests for the controller are exempt, because it can respond with NOT_CONTROLLER.
	c.cluster = sc.server.opt.Cluster()
	forController := a.toController != nil
	if !forController && !c.cluster.hasBrokers() {
		return net.ErrClosed
	}

	switch {
	case a.isUnsupported():
		response, err := unsupportedResponse(c)
		if err != nil {
			return err
		}
		ready <- localReply{call: c, response: response}

	case a.relay:
		return sc.relay(c, frame, ready)

	case a.local != nil:
		response := a.local(c)
		if response == nil {
			return fmt.Errorf("%s without an answer cannot be served, and only closing the connection can say so",
				kmsg.NameForKey(a.key))
		}
		ready <- localReply{call: c, response: response}

	default:
		request, rejection := a.toController(c)
		if rejection != nil {
			ready <- localReply{call: c, response: rejection}
			return nil
		}
		sc.server.askController(c, a, request, ready)
	}
	return nil
}
