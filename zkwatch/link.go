package zkwatch

import (
	"bufio"
	"net"
	"sync"
	"time"

	"kstate/model"
)

// A link is a connection to one server. It sits between go-zookeeper and the socket, checking
// outgoing frames against the gate and validating incoming ones. It also sends its own requests,
// with xids counting down from -1000, and hides their responses from go-zookeeper.
//
// A new link performs the handshake and the SASL login and then sends a preamble that supplies
// credentials, restores watches and tests for multiRead support. The link is ready for other
// requests once the whole preamble has been acknowledged.
//
// The setup is in link_setup.go, and the two directions are in link_write.go and link_read.go.
type link struct {
	net.Conn
	attempt
	s *session

	// These are set during the setup, before the link is ready.
	ioTimeout time.Duration // limits each read and write, and the wait for each response
	multiRead bool          // the server supports multiRead and addWatch

	multiReadLimit multiReadLimit

	writeMu       sync.Mutex // guards writes to the socket and the fields in this group
	handshakeSent bool
	nextXid       int32  // for the link's next request of its own
	outBuf        []byte // reused to encode those requests

	// These belong to the goroutine that calls Read.
	in                *bufio.Reader
	handshakeReceived bool
	inBuf             []byte // the current frame, including its length
	unread            []byte // the part of inBuf that go-zookeeper has yet to read

	mu            sync.Mutex                // guards the fields below
	pending       map[int32]*pendingRequest // by xid
	preambleLeft  int                       // the number of preamble requests that have no response yet
	servedRequest bool                      // the server has responded to a request after the preamble
	closed        bool
	err           error // why the link was closed, or nil
}

// A pendingRequest is a request that has been sent and is awaiting its response.
type pendingRequest struct {
	op     int32
	sentAt time.Time

	// One of these is set, depending on the sender. For go-zookeeper's closeSession, neither is.
	fromClient *clientRequest // go-zookeeper sent the request
	done       func(response) // the link itself sent the request
}

// A response is the server's response to a request that the link itself sent.
type response struct {
	lost bool // the link closed before the server responded; the other fields are zero
	code model.Code
	zxid int64  // the server's latest transaction at the time
	seq  uint64 // the frame's sequence number, which orders responses and watch events
	body []byte // valid only during the callback
}

// A deadlineReader reads from a link's socket, setting a deadline before each read.
type deadlineReader struct{ l *link }

func (r deadlineReader) Read(p []byte) (int, error) {
	deadline := r.l.attempt.deadline
	if r.l.handshakeReceived {
		deadline = time.Now().Add(r.l.ioTimeout)
	}
	if err := r.l.Conn.SetReadDeadline(deadline); err != nil {
		return 0, err
	}
	return r.l.Conn.Read(p)
}

const socketBufferBytes = 64 << 10

func newLink(s *session, conn net.Conn, try attempt) *link {
	l := &link{
		Conn:      conn,
		attempt:   try,
		s:         s,
		ioTimeout: max(s.c.opt.SessionTimeout*2/3, time.Second),
		nextXid:   firstPrivateXid,
		pending:   map[int32]*pendingRequest{},
	}
	l.in = bufio.NewReaderSize(deadlineReader{l}, socketBufferBytes)
	return l
}

// SetDeadline, SetReadDeadline and SetWriteDeadline ignore go-zookeeper's deadlines, which don't
// account for the link's own frames. The link sets its own deadlines instead.
func (l *link) SetDeadline(time.Time) error      { return nil }
func (l *link) SetReadDeadline(time.Time) error  { return nil }
func (l *link) SetWriteDeadline(time.Time) error { return nil }

// Close closes the connection. Requests that are still awaiting a response are lost.
func (l *link) Close() error {
	l.close(nil)
	return nil
}

// close closes the socket because of err, which may be nil. It notifies the session and completes
// the link's own pending requests as lost. Only the first call has any effect.
func (l *link) close(err error) {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return
	}
	l.closed = true
	l.err = err
	lost := l.pending
	l.pending = nil
	unresponsive := !l.servedRequest && len(lost) > 0
	l.mu.Unlock()

	l.Conn.Close()
	l.s.linkDown(l, unresponsive, err)
	for _, req := range lost {
		if req.done != nil {
			req.done(response{lost: true})
		}
	}
}

// closeMalformed closes the link after a frame that no healthy server sends, and returns the
// resulting *ProtocolError.
func (l *link) closeMalformed(defect error) error {
	err := &ProtocolError{Server: l.server, What: defect.Error()}
	l.s.c.opt.logf("%v", err)
	l.close(err)
	return err
}

func (l *link) isClosed() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.closed
}
