package zkwatch

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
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
type link struct {
	net.Conn
	attempt
	s  *session
	in *bufio.Reader

	// For writing.
	writeMu       sync.Mutex
	nextXid       int32
	outBuf        []byte // the last frame of the link's own; its memory is used again
	handshakeSent bool   // the handshake was sent
	ioTimeout     time.Duration

	// For reading.
	inBuf             []byte // the current frame, with its length
	unread            []byte // the part that go-zookeeper has not read yet
	handshakeReceived bool   // the handshake was answered

	mu            sync.Mutex
	pending       map[int32]*pendingRequest // unanswered requests by xid
	preambleLeft  int                       // how many answers of the preamble are missing
	servedRequest bool                      // a request after the preamble was answered
	closed        bool
	err           error // the first error

	multiRead bool // set before the link is ready
}

// A request represents a request that has been sent and is awaiting its response. The done field is
// set if the link itself sent the request, and the flight field is set if go-zookeeper did. For a
// closeSession request, both are nil.
type pendingRequest struct {
	op         int32
	sentAt     time.Time
	fromClient *clientRequest
	done       func(response)
}

// An answer is the server's response to a request that the link itself sent.
type response struct {
	lost bool // there is no answer, and there will be none
	code model.Code
	zxid int64  // the server's last transaction at that time
	seq  uint64 // number of the frame, to tell which answer or event came first
	body []byte // only valid during the callback
}

// A tap reads from a link's socket, setting a deadline before each read.
type deadlineReader struct{ l *link }

func (t deadlineReader) Read(p []byte) (int, error) {
	deadline := t.l.deadline
	if t.l.handshakeReceived {
		deadline = time.Now().Add(t.l.ioTimeout)
	}
	if err := t.l.Conn.SetReadDeadline(deadline); err != nil {
		return 0, err
	}
	return t.l.Conn.Read(p)
}

func newLink(s *session, conn net.Conn, try attempt) *link {
	l := &link{Conn: conn, s: s, attempt: try, nextXid: firstPrivateXid, pending: map[int32]*pendingRequest{}}
	l.ioTimeout = max(s.c.opt.SessionTimeout*2/3, time.Second)
	l.in = bufio.NewReaderSize(deadlineReader{l}, 64<<10)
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

// close keeps the first error, closes the socket, and answers the link's own requests as
// lost.
func (l *link) close(err error) {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return
	}
	l.closed = true
	if l.err == nil {
		l.err = err
	}
	lost := l.pending
	l.pending = nil
	err = l.err
	useless := !l.servedRequest && len(lost) > 0
	l.mu.Unlock()
	l.Conn.Close()
	l.s.linkDown(l, useless, err)
	for _, r := range lost {
		if r.done != nil {
			r.done(response{lost: true})
		}
	}
}

// closeMalformed closes the link after a frame that no healthy server sends.
func (l *link) closeMalformed(err error) error {
	err = &ProtocolError{Server: l.server, What: err.Error()}
	l.s.c.opt.logf("%v", err)
	l.close(err)
	return err
}

// Write checks an outgoing frame from go-zookeeper and sends it to the server. p must contain
// exactly one frame.
func (l *link) Write(p []byte) (int, error) {
	if len(p) < 4 || int(binary.BigEndian.Uint32(p)) != len(p)-4 {
		return 0, fmt.Errorf("ZooKeeper %s: go-zookeeper wrote only part of a frame", l.server)
	}
	l.writeMu.Lock()
	defer l.writeMu.Unlock()
	if !l.handshakeSent {
		l.handshakeSent = true
		if err := l.s.checkConnectRequest(p[4:]); err != nil {
			return 0, err
		}
		if l.readOnly {
			return len(p), l.writeLocked(withReadOnlyFlag(p))
		}
		return len(p), l.writeLocked(p)
	}
	if err := l.forward(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// withReadOnlyFlag adds the last field of a connect request, which go-zookeeper doesn't know.
func withReadOnlyFlag(p []byte) []byte {
	e := &encoder{b: slices.Clone(p)}
	e.bool(true)
	return e.frame()
}

// forward sends a frame of go-zookeeper, if the gate allows it. If the link is dead, it
// still returns no error: after a failed write, go-zookeeper answers the request twice,
// into a channel with room for one answer. If the caller is gone by then, it would hang
// forever. go-zookeeper notices the dead link anyway when it reads.
func (l *link) forward(p []byte) error {
	d := decoder{b: p[4:]}
	xid, op := d.int32(), d.int32()
	if d.err != nil {
		return fmt.Errorf("ZooKeeper %s: go-zookeeper wrote a frame without a header", l.server)
	}
	r := &pendingRequest{op: op}
	switch op {
	case opPing:
		_ = l.writeLocked(p)
		return nil
	case opClose:
	default:
		r.fromClient = l.s.claimRequest(op, d.b)
		if r.fromClient == nil {
			l.close(fmt.Errorf("ZooKeeper %s: go-zookeeper wanted to send %s by itself; closed the connection instead", l.server, opName(op)))
			return nil
		}
		defer r.fromClient.markSent()
	}
	if err := l.s.c.opt.Gate.admitFrame(op, d.b, l.s.c.address.Chroot); err != nil {
		l.s.c.opt.logf("%v", err)
		if r.fromClient != nil {
			r.fromClient.reply.Store(&replyInfo{code: model.CodeReadOnlyMode})
		}
		return err
	}
	if r.fromClient != nil && r.fromClient.watch {
		p = withWatchFlag(p)
	}
	if l.addPending(xid, r) {
		if r.fromClient != nil {
			r.fromClient.markSent() // its place in the order is now certain
		}
		_ = l.writeLocked(p) // an error has already closed the link
	}
	return nil
}

// withWatchFlag sets the watch flag, which is the last byte, in the frame of a read. We don't tell
// go-zookeeper about the watch. It would keep a channel for every read until the watch
// fires. After a reconnect it would re-arm the watches too late, behind the waiting
// requests, and with a data race on the zxid.
func withWatchFlag(p []byte) []byte {
	p = append(make([]byte, 0, len(p)), p...)
	p[len(p)-1] = 1
	return p
}

// writeLocked writes to the socket. The caller must hold wmu.
func (l *link) writeLocked(p []byte) error {
	if err := l.Conn.SetWriteDeadline(time.Now().Add(l.ioTimeout)); err != nil {
		return err
	}
	if _, err := l.Conn.Write(p); err != nil {
		l.close(fmt.Errorf("cannot write to ZooKeeper %s: %w", l.server, err))
		return err
	}
	return nil
}

// addPending remembers a request before it is sent. It returns false if the link is dead.
func (l *link) addPending(xid int32, r *pendingRequest) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	r.sentAt = time.Now()
	l.pending[xid] = r
	return true
}

// send sends a request of the link's own. done is called exactly once, usually by the
// reading goroutine, so it must not send. Don't call send from the reading goroutine
// either: with a connection in memory, both ends could wait for each other.
func (l *link) send(op int32, body func(*encoder), done func(response)) {
	l.writeMu.Lock()
	ok := l.sendLocked(op, body, done)
	l.writeMu.Unlock()
	if !ok {
		done(response{lost: true})
	}
}

func (l *link) sendLocked(op int32, body func(*encoder), done func(response)) bool {
	xid := l.nextXid
	l.nextXid--
	if l.nextXid >= 0 { // it wrapped around
		l.nextXid = firstPrivateXid
	}
	e := newFrame(xid, op)
	e.b = append(l.outBuf[:0], e.b...)
	body(e)
	l.outBuf = e.b
	if !l.addPending(xid, &pendingRequest{op: op, done: done}) {
		return false
	}
	p := e.frame()
	if err := l.s.c.opt.Gate.admitFrame(op, p[12:], l.s.c.address.Chroot); err != nil {
		l.close(err)
		return true // close has already called done
	}
	_ = l.writeLocked(p) // on an error, close has already called done
	return true
}

// Read passes validated frames to go-zookeeper, which reads each frame's four-byte length first and
// then its body.
func (l *link) Read(p []byte) (int, error) {
	if len(l.unread) == 0 {
		if err := l.nextClientFrame(); err != nil {
			return 0, err
		}
	}
	n := copy(p, l.unread)
	l.unread = l.unread[n:]
	return n, nil
}

// nextClientFrame reads frames until there is one for go-zookeeper.
func (l *link) nextClientFrame() error {
	for {
		body, err := l.readFrame()
		if err != nil {
			return err
		}
		if !l.handshakeReceived {
			l.handshakeReceived = true
			err = l.handleHandshake(body)
		} else {
			var mine bool
			if mine, err = l.handleFrame(body); mine && err == nil {
				continue
			}
		}
		if err != nil {
			return err
		}
		l.unread = l.inBuf
		return nil
	}
}

// bigFrame is the largest buffer that is kept for the next frame.
const maxReusedBufferBytes = 4 << 20

func (l *link) readFrame() ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(l.in, head[:]); err != nil {
		return nil, l.closeAfterReadError(err)
	}
	if l.readOnly && !l.handshakeReceived && binary.BigEndian.Uint32(head[:]) == replyHeaderSize {
		return nil, l.closeRejected(fmt.Errorf("ZooKeeper %s has no quorum, and grants no read-only session: that needs localSessionsEnabled. --zookeeper-data reads its files", l.server))
	}
	n, err := frameLength(head[:], !l.handshakeReceived)
	if err != nil {
		return nil, l.closeMalformed(err)
	}
	if cap(l.inBuf) < n+4 || cap(l.inBuf) > maxReusedBufferBytes {
		l.inBuf = make([]byte, max(n+4, 4<<10))
	}
	l.inBuf = append(l.inBuf[:0], head[:]...)
	l.inBuf = l.inBuf[:n+4]
	if _, err := io.ReadFull(l.in, l.inBuf[4:]); err != nil {
		return nil, l.closeAfterReadError(err)
	}
	return l.inBuf[4:], nil
}

// closedCauses are the usual reasons why a server closes a connection instead of granting a session.
const closedCauses = "It may have no quorum, too many connections from this host (maxClientCnxns), or a port for TLS only. " +
	"It may also be a Kafka broker, not ZooKeeper. Without a quorum, --zookeeper-data reads its files"

// closeAfterReadError closes the link after a failed read, and explains the error.
func (l *link) closeAfterReadError(err error) error {
	l.mu.Lock()
	dead, first := l.closed, l.err
	l.mu.Unlock()
	if dead {
		return errors.Join(first, net.ErrClosed)
	}
	if refused := l.s.certificateRefused(l.server, err); refused != nil { // with TLS 1.3 it comes after the handshake
		l.close(refused)
		return refused
	}
	var slow net.Error
	late := errors.As(err, &slow) && slow.Timeout()
	if !l.handshakeReceived && late {
		err = fmt.Errorf("%s accepted the connection, but did not answer (%w). This may be a Kafka broker, a tunnel that has stalled, or a ZooKeeper port that does not use %s",
			l.server, err, l.s.c.opt.transportName())
		l.close(err)
		return err
	}
	if !l.handshakeReceived {
		return l.closeRejected(fmt.Errorf("ZooKeeper %s closed the connection without an answer (%w). "+closedCauses, l.server, err))
	}
	err = fmt.Errorf("lost the connection to ZooKeeper %s: %w", l.server, err)
	l.close(err)
	return err
}

// closeRejected closes the link to a server that is alive, but grants no session.
func (l *link) closeRejected(err error) error {
	if wrong := l.s.foreignClusterAt(l.server); wrong != nil {
		err = wrong
	}
	l.s.c.route.recordRejection(l.server, err)
	l.close(err)
	l.s.handshakeRejected(l.server, err)
	return err
}

// handleHandshake handles the server's answer to the handshake. Another goroutine writes the
// preamble, because the server may wait until this one reads.
func (l *link) handleHandshake(body []byte) error {
	h, err := parseHandshake(body)
	if err == nil && h.readOnly && !l.readOnly {
		err = errors.New("a read-only session, which kstate did not ask for")
	}
	if err == nil {
		err = l.s.recordHandshake(h)
	}
	if err != nil {
		return l.closeMalformed(err)
	}
	if h.session == 0 {
		l.close(nil)
		return nil // this frame tells go-zookeeper that the session has expired
	}
	l.s.c.route.recordGranted()
	if h.readOnly {
		l.s.c.opt.OnReadOnly(l.server)
	}
	granted := time.Duration(h.timeoutMillis) * time.Millisecond
	l.ioTimeout = granted * 2 / 3
	steps := l.s.preamble(l)
	l.preambleLeft = len(steps)
	if len(steps) == 0 {
		l.s.linkUp(l)
		return nil
	}
	l.writeMu.Lock()
	go func() {
		defer l.writeMu.Unlock()
		if !l.logIn() {
			return
		}
		for _, step := range steps {
			done := step.done
			ok := l.sendLocked(step.op, step.body, func(a response) {
				done(a)
				l.preambleAnswered(a)
			})
			if !ok {
				return
			}
		}
	}()
	return nil
}

// preambleAnswered makes the link ready after the last answer of the preamble.
func (l *link) preambleAnswered(a response) {
	if a.lost {
		return
	}
	l.mu.Lock()
	l.preambleLeft--
	ready := l.preambleLeft == 0 && !l.closed
	l.mu.Unlock()
	if ready {
		l.s.linkUp(l)
	}
}

// checkOverdue closes the link if a request has waited too long although the server answers
// pings. A healthy server answers everything in order.
func (l *link) checkOverdue() error {
	var overdue *pendingRequest
	l.mu.Lock()
	for _, r := range l.pending {
		if time.Since(r.sentAt) > l.ioTimeout {
			overdue = r
		}
	}
	l.mu.Unlock()
	if overdue == nil {
		return nil
	}
	err := fmt.Errorf("ZooKeeper %s answers pings, but has not answered %s for %v", l.server, opName(overdue.op), time.Since(overdue.sentAt).Round(100*time.Millisecond))
	l.close(err)
	return err
}

// handleFrame handles a frame after the handshake. mine means that go-zookeeper must not see it.
func (l *link) handleFrame(body []byte) (mine bool, err error) {
	d := decoder{b: body}
	h := d.header()
	seq := l.s.recordFrame(h)
	if h.code == codeSASLRequired && !l.awaitsLogin(h.xid) {
		return false, l.closeLoginRequired()
	}
	switch h.xid {
	case xidPing:
		return false, l.checkOverdue()
	case xidEvent:
		ev, err := parseEvent(d.b)
		if err != nil {
			return false, l.closeMalformed(err)
		}
		return !l.s.consumeWatch(ev), nil
	}
	l.mu.Lock()
	r := l.pending[h.xid]
	delete(l.pending, h.xid)
	l.servedRequest = l.servedRequest || l.preambleLeft == 0
	l.mu.Unlock()
	if r == nil {
		return false, l.closeMalformed(fmt.Errorf("an answer to a request that was never sent (xid %d)", h.xid))
	}
	if r.done != nil {
		r.done(response{code: h.code, zxid: h.zxid, seq: seq, body: d.b})
		return true, nil
	}
	o := &replyInfo{code: h.code, zxid: h.zxid, seq: seq}
	if h.code == model.CodeOK {
		if o.entries, err = checkReply(r.op, d.b); err != nil {
			return false, l.closeMalformed(err)
		}
	}
	if r.fromClient != nil {
		r.fromClient.reply.Store(o)
		l.s.recordWatch(r.fromClient, h.code)
	}
	return false, nil
}
