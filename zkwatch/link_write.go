package zkwatch

import (
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"kstate/model"
)

// This file holds the outgoing half of a link, the wrapper between go-zookeeper and the socket.
// go-zookeeper's frames arrive through Write, and the link's own requests through send. Both are
// checked by the gate, which decides whether a request may modify ZooKeeper.

// Write checks an outgoing frame from go-zookeeper and sends it to the server. p must contain
// exactly one frame.
func (l *link) Write(p []byte) (int, error) {
	if len(p) < lengthSize || int(binary.BigEndian.Uint32(p)) != len(p)-lengthSize {
		return 0, fmt.Errorf("ZooKeeper %s: go-zookeeper wrote only part of a frame", l.server)
	}

	l.writeMu.Lock()
	defer l.writeMu.Unlock()

	// The first frame is the connect request, which has no request header.
	if !l.handshakeSent {
		l.handshakeSent = true
		if err := l.s.checkConnectRequest(p[lengthSize:]); err != nil {
			return 0, err
		}
		l.writeConnectRequest(p)
		return len(p), nil
	}

	if err := l.forward(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

// writeConnectRequest sends the first frame. The caller must hold l.writeMu.
//
// It ignores a failure. go-zookeeper reads next, which then fails too, and closeAfterReadError
// explains why. Only that read can show a TLS alert that the server has sent before closing.
func (l *link) writeConnectRequest(frame []byte) {
	if l.readOnly {
		frame = withReadOnlyFlag(frame)
	}
	_ = l.writeFrame(frame)
}

// withReadOnlyFlag returns a copy of a connect request that accepts a read-only session. The flag
// is an optional last field that go-zookeeper doesn't know.
func withReadOnlyFlag(frame []byte) []byte {
	e := &encoder{b: slices.Clone(frame)}
	e.bool(true)
	return e.frame()
}

// forward sends a request from go-zookeeper if the gate allows it. The caller must hold l.writeMu.
//
// It returns no error if the link is closed or the write fails. After a failed write, go-zookeeper
// completes the request twice, through a channel with room for one result, and would hang forever
// if the caller were gone by then. It notices the closed link anyway when it reads.
func (l *link) forward(frame []byte) error {
	d := decoder{b: frame[lengthSize:]}
	xid := d.int32()
	op := d.int32()
	body := d.b
	if d.err != nil {
		return fmt.Errorf("ZooKeeper %s: go-zookeeper wrote a frame without a header", l.server)
	}

	if op == opPing {
		l.writeLocked(frame)
		return nil
	}

	// Apart from pings and closeSession, go-zookeeper may send only what the session has submitted.
	var req *clientRequest
	if op != opClose {
		req = l.s.claimRequest(op, body)
		if req == nil {
			l.close(fmt.Errorf("ZooKeeper %s: go-zookeeper wanted to send %s by itself; closed the connection instead",
				l.server, opName(op)))
			return nil
		}
		defer req.markSent() // unblock the submitter even if the frame isn't written
	}

	if err := l.s.c.opt.Gate.admitFrame(op, body, l.s.c.address.Chroot); err != nil {
		l.s.c.opt.logf("%v", err)
		if req != nil {
			req.reply.Store(&replyInfo{code: model.CodeReadOnlyMode})
		}
		return err
	}

	if req != nil && req.watch {
		frame = withWatchFlag(frame)
	}
	if !l.addPending(xid, &pendingRequest{op: op, fromClient: req}) {
		return nil
	}
	if req != nil {
		req.markSent() // no later request can overtake it now
	}
	l.writeLocked(frame)
	return nil
}

// withWatchFlag returns a copy of a read request with its last byte, the watch flag, set.
//
// We don't tell go-zookeeper about watches. It would keep a channel for every read until the watch
// fires. After a reconnect it would also restore the watches too late, behind the waiting requests,
// and with a data race on the zxid.
func withWatchFlag(frame []byte) []byte {
	flagged := make([]byte, len(frame))
	copy(flagged, frame)
	flagged[len(flagged)-1] = 1
	return flagged
}

// writeLocked writes a frame to the socket, and closes the link if the write fails. The caller must
// hold l.writeMu.
func (l *link) writeLocked(frame []byte) {
	if err := l.writeFrame(frame); err != nil {
		l.close(fmt.Errorf("cannot write to ZooKeeper %s: %w", l.server, err))
	}
}

func (l *link) writeFrame(frame []byte) error {
	if err := l.Conn.SetWriteDeadline(time.Now().Add(l.ioTimeout)); err != nil {
		return err
	}
	_, err := l.Conn.Write(frame)
	return err
}

// addPending registers a request that is about to be sent. It returns false if the link is closed.
func (l *link) addPending(xid int32, req *pendingRequest) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	req.sentAt = time.Now()
	l.pending[xid] = req
	return true
}

// send sends one of the link's own requests. It calls body to encode the request, and calls done
// exactly once, with the response or with a lost one.
//
// Don't call send from the goroutine that reads the socket: on an in-memory connection, both ends
// could wait for each other. That rules out calling it from done, which usually runs there.
func (l *link) send(op int32, body func(*encoder), done func(response)) {
	l.writeMu.Lock()
	registered := l.sendLocked(op, body, done)
	l.writeMu.Unlock()
	if !registered {
		done(response{lost: true})
	}
}

// sendLocked is like send, for a caller that holds l.writeMu. If the link was already closed, it
// returns false and doesn't call done.
func (l *link) sendLocked(op int32, body func(*encoder), done func(response)) bool {
	xid := l.nextXid
	l.nextXid--
	if l.nextXid >= 0 { // the counter has wrapped around
		l.nextXid = firstPrivateXid
	}

	// Encode the request in the memory of the previous one.
	e := newFrame(xid, op)
	e.b = append(l.outBuf[:0], e.b...)
	body(e)
	l.outBuf = e.b

	// Once the request is pending, done is called by the response or by closing the link.
	if !l.addPending(xid, &pendingRequest{op: op, done: done}) {
		return false
	}
	frame := e.frame()
	if err := l.s.c.opt.Gate.admitFrame(op, frame[requestBodyOffset:], l.s.c.address.Chroot); err != nil {
		l.close(err)
		return true
	}
	l.writeLocked(frame)
	return true
}
