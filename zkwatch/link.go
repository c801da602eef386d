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
	wmu       sync.Mutex
	nextXid   int32
	out       []byte // the last frame of the link's own; its memory is used again
	greeted   bool   // the handshake was sent
	readLimit time.Duration

	// For reading.
	buf   []byte // the current frame, with its length
	rest  []byte // the part that go-zookeeper has not read yet
	shook bool   // the handshake was answered

	mu       sync.Mutex
	pending  map[int32]*request // unanswered requests by xid
	preamble int                // how many answers of the preamble are missing
	answered bool               // a request after the preamble was answered
	dead     bool
	err      error // the first error

	multiRead bool // set before the link is ready
}

// A request represents a request that has been sent and is awaiting its response. The done field is
// set if the link itself sent the request, and the flight field is set if go-zookeeper did. For a
// closeSession request, both are nil.
type request struct {
	op     int32
	since  time.Time
	flight *flight
	done   func(answer)
}

// An answer is the server's response to a request that the link itself sent.
type answer struct {
	lost bool // there is no answer, and there will be none
	code model.Code
	zxid int64  // the server's last transaction at that time
	seq  uint64 // number of the frame, to tell which answer or event came first
	body []byte // only valid during the callback
}

// A tap reads from a link's socket, setting a deadline before each read.
type tap struct{ l *link }

func (t tap) Read(p []byte) (int, error) {
	deadline := t.l.deadline
	if t.l.shook {
		deadline = time.Now().Add(t.l.readLimit)
	}
	if err := t.l.Conn.SetReadDeadline(deadline); err != nil {
		return 0, err
	}
	return t.l.Conn.Read(p)
}

func newLink(s *session, conn net.Conn, try attempt) *link {
	l := &link{Conn: conn, s: s, attempt: try, nextXid: privateXids, pending: map[int32]*request{}}
	l.readLimit = max(s.c.opt.SessionTimeout*2/3, time.Second)
	l.in = bufio.NewReaderSize(tap{l}, 64<<10)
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
	if l.dead {
		l.mu.Unlock()
		return
	}
	l.dead = true
	if l.err == nil {
		l.err = err
	}
	lost := l.pending
	l.pending = nil
	err = l.err
	useless := !l.answered && len(lost) > 0
	l.mu.Unlock()
	l.Conn.Close()
	l.s.linkDown(l, useless, err)
	for _, r := range lost {
		if r.done != nil {
			r.done(answer{lost: true})
		}
	}
}

// broken closes the link after a frame that no healthy server sends.
func (l *link) broken(err error) error {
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
	l.wmu.Lock()
	defer l.wmu.Unlock()
	if !l.greeted {
		l.greeted = true
		if err := l.s.mayGreet(p[4:]); err != nil {
			return 0, err
		}
		if l.readOnly {
			return len(p), l.put(acceptingReadOnly(p))
		}
		return len(p), l.put(p)
	}
	if err := l.forward(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// acceptingReadOnly adds the last field of a connect request, which go-zookeeper doesn't know.
func acceptingReadOnly(p []byte) []byte {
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
	r := &request{op: op}
	switch op {
	case opPing:
		_ = l.put(p)
		return nil
	case opClose:
	default:
		r.flight = l.s.announcedFor(op, d.b)
		if r.flight == nil {
			l.close(fmt.Errorf("ZooKeeper %s: go-zookeeper wanted to send %s by itself; closed the connection instead", l.server, opName(op)))
			return nil
		}
		defer r.flight.wasSent()
	}
	if err := l.s.c.opt.Gate.admit(op, d.b, l.s.c.address.Chroot); err != nil {
		l.s.c.opt.logf("%v", err)
		if r.flight != nil {
			r.flight.outcome.Store(&outcome{code: model.CodeReadOnlyMode})
		}
		return err
	}
	if r.flight != nil && r.flight.watch {
		p = armed(p)
	}
	if l.expect(xid, r) {
		if r.flight != nil {
			r.flight.wasSent() // its place in the order is now certain
		}
		_ = l.put(p) // an error has already closed the link
	}
	return nil
}

// armed sets the watch flag, which is the last byte, in the frame of a read. We don't tell
// go-zookeeper about the watch. It would keep a channel for every read until the watch
// fires. After a reconnect it would re-arm the watches too late, behind the waiting
// requests, and with a data race on the zxid.
func armed(p []byte) []byte {
	p = append(make([]byte, 0, len(p)), p...)
	p[len(p)-1] = 1
	return p
}

// put writes to the socket. The caller must hold wmu.
func (l *link) put(p []byte) error {
	if err := l.Conn.SetWriteDeadline(time.Now().Add(l.readLimit)); err != nil {
		return err
	}
	if _, err := l.Conn.Write(p); err != nil {
		l.close(fmt.Errorf("cannot write to ZooKeeper %s: %w", l.server, err))
		return err
	}
	return nil
}

// expect remembers a request before it is sent. It returns false if the link is dead.
func (l *link) expect(xid int32, r *request) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.dead {
		return false
	}
	r.since = time.Now()
	l.pending[xid] = r
	return true
}

// send sends a request of the link's own. done is called exactly once, usually by the
// reading goroutine, so it must not send. Don't call send from the reading goroutine
// either: with a connection in memory, both ends could wait for each other.
func (l *link) send(op int32, body func(*encoder), done func(answer)) {
	l.wmu.Lock()
	ok := l.sendLocked(op, body, done)
	l.wmu.Unlock()
	if !ok {
		done(answer{lost: true})
	}
}

func (l *link) sendLocked(op int32, body func(*encoder), done func(answer)) bool {
	xid := l.nextXid
	l.nextXid--
	if l.nextXid >= 0 { // it wrapped around
		l.nextXid = privateXids
	}
	e := newFrame(xid, op)
	e.b = append(l.out[:0], e.b...)
	body(e)
	l.out = e.b
	if !l.expect(xid, &request{op: op, done: done}) {
		return false
	}
	p := e.frame()
	if err := l.s.c.opt.Gate.admit(op, p[12:], l.s.c.address.Chroot); err != nil {
		l.close(err)
		return true // close has already called done
	}
	_ = l.put(p) // on an error, close has already called done
	return true
}

// Read passes validated frames to go-zookeeper, which reads each frame's four-byte length first and
// then its body.
func (l *link) Read(p []byte) (int, error) {
	if len(l.rest) == 0 {
		if err := l.next(); err != nil {
			return 0, err
		}
	}
	n := copy(p, l.rest)
	l.rest = l.rest[n:]
	return n, nil
}

// next reads frames until there is one for go-zookeeper.
func (l *link) next() error {
	for {
		body, err := l.readFrame()
		if err != nil {
			return err
		}
		if !l.shook {
			l.shook = true
			err = l.shake(body)
		} else {
			var mine bool
			if mine, err = l.take(body); mine && err == nil {
				continue
			}
		}
		if err != nil {
			return err
		}
		l.rest = l.buf
		return nil
	}
}

// bigFrame is the largest buffer that is kept for the next frame.
const bigFrame = 4 << 20

func (l *link) readFrame() ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(l.in, head[:]); err != nil {
		return nil, l.cut(err)
	}
	if l.readOnly && !l.shook && binary.BigEndian.Uint32(head[:]) == replyHeaderSize {
		return nil, l.turnedAway(fmt.Errorf("ZooKeeper %s has no quorum, and grants no read-only session: that needs localSessionsEnabled. --zookeeper-data reads its files", l.server))
	}
	n, err := frameLength(head[:], !l.shook)
	if err != nil {
		return nil, l.broken(err)
	}
	if cap(l.buf) < n+4 || cap(l.buf) > bigFrame {
		l.buf = make([]byte, max(n+4, 4<<10))
	}
	l.buf = append(l.buf[:0], head[:]...)
	l.buf = l.buf[:n+4]
	if _, err := io.ReadFull(l.in, l.buf[4:]); err != nil {
		return nil, l.cut(err)
	}
	return l.buf[4:], nil
}

// closedCauses are the usual reasons why a server closes a connection instead of granting a session.
const closedCauses = "It may have no quorum, too many connections from this host (maxClientCnxns), or a port for TLS only. " +
	"It may also be a Kafka broker, not ZooKeeper. Without a quorum, --zookeeper-data reads its files"

// cut closes the link after a failed read, and explains the error.
func (l *link) cut(err error) error {
	l.mu.Lock()
	dead, first := l.dead, l.err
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
	if !l.shook && late {
		err = fmt.Errorf("%s accepted the connection, but did not answer (%w). This may be a Kafka broker, a tunnel that has stalled, or a ZooKeeper port that does not use %s",
			l.server, err, l.s.c.opt.transport())
		l.close(err)
		return err
	}
	if !l.shook {
		return l.turnedAway(fmt.Errorf("ZooKeeper %s closed the connection without an answer (%w). "+closedCauses, l.server, err))
	}
	err = fmt.Errorf("lost the connection to ZooKeeper %s: %w", l.server, err)
	l.close(err)
	return err
}

// turnedAway closes the link to a server that is alive, but grants no session.
func (l *link) turnedAway(err error) error {
	if wrong := l.s.strangerAt(l.server); wrong != nil {
		err = wrong
	}
	l.s.c.route.closed(l.server, err)
	l.close(err)
	l.s.turnedAway(l.server, err)
	return err
}

// shake handles the server's answer to the handshake. Another goroutine writes the
// preamble, because the server may wait until this one reads.
func (l *link) shake(body []byte) error {
	h, err := parseHandshake(body)
	if err == nil && h.readOnly && !l.readOnly {
		err = errors.New("a read-only session, which kstate did not ask for")
	}
	if err == nil {
		err = l.s.shook(h)
	}
	if err != nil {
		return l.broken(err)
	}
	if h.session == 0 {
		l.close(nil)
		return nil // this frame tells go-zookeeper that the session has expired
	}
	l.s.c.route.granted()
	if h.readOnly {
		l.s.c.opt.OnReadOnly(l.server)
	}
	granted := time.Duration(h.timeoutMillis) * time.Millisecond
	l.readLimit = granted * 2 / 3
	steps := l.s.preamble(l)
	l.preamble = len(steps)
	if len(steps) == 0 {
		l.s.linkUp(l)
		return nil
	}
	l.wmu.Lock()
	go func() {
		defer l.wmu.Unlock()
		if !l.logIn() {
			return
		}
		for _, step := range steps {
			done := step.done
			ok := l.sendLocked(step.op, step.body, func(a answer) {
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
func (l *link) preambleAnswered(a answer) {
	if a.lost {
		return
	}
	l.mu.Lock()
	l.preamble--
	ready := l.preamble == 0 && !l.dead
	l.mu.Unlock()
	if ready {
		l.s.linkUp(l)
	}
}

// checkOverdue closes the link if a request has waited too long although the server answers
// pings. A healthy server answers everything in order.
func (l *link) checkOverdue() error {
	var overdue *request
	l.mu.Lock()
	for _, r := range l.pending {
		if time.Since(r.since) > l.readLimit {
			overdue = r
		}
	}
	l.mu.Unlock()
	if overdue == nil {
		return nil
	}
	err := fmt.Errorf("ZooKeeper %s answers pings, but has not answered %s for %v", l.server, opName(overdue.op), time.Since(overdue.since).Round(100*time.Millisecond))
	l.close(err)
	return err
}

// take handles a frame after the handshake. mine means that go-zookeeper must not see it.
func (l *link) take(body []byte) (mine bool, err error) {
	d := decoder{b: body}
	h := d.header()
	seq := l.s.frameCame(h)
	if h.code == codeSASLRequired && !l.awaitsLogin(h.xid) {
		return false, l.loginRequired()
	}
	switch h.xid {
	case xidPing:
		return false, l.checkOverdue()
	case xidEvent:
		ev, err := parseEvent(d.b)
		if err != nil {
			return false, l.broken(err)
		}
		return !l.s.eventCame(ev), nil
	}
	l.mu.Lock()
	r := l.pending[h.xid]
	delete(l.pending, h.xid)
	l.answered = l.answered || l.preamble == 0
	l.mu.Unlock()
	if r == nil {
		return false, l.broken(fmt.Errorf("an answer to a request that was never sent (xid %d)", h.xid))
	}
	if r.done != nil {
		r.done(answer{code: h.code, zxid: h.zxid, seq: seq, body: d.b})
		return true, nil
	}
	o := &outcome{code: h.code, zxid: h.zxid, seq: seq}
	if h.code == model.CodeOK {
		if o.entries, err = checkReply(r.op, d.b); err != nil {
			return false, l.broken(err)
		}
	}
	if r.flight != nil {
		r.flight.outcome.Store(o)
		l.s.answered(r.flight, h.code)
	}
	return false, nil
}
