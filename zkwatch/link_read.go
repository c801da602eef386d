package zkwatch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"kstate/model"
)

// This file holds the incoming half of a link, the wrapper between go-zookeeper and the socket. The
// link has no goroutine for reading. Everything here runs when go-zookeeper calls Read, including
// the callbacks that receive the responses to the link's own requests.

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

// nextClientFrame handles incoming frames until there is one for go-zookeeper, which it leaves in
// l.unread.
func (l *link) nextClientFrame() error {
	for {
		body, err := l.readFrame()
		if err != nil {
			return err
		}

		consumed := false
		if l.handshakeReceived {
			consumed, err = l.handleFrame(body)
		} else {
			l.handshakeReceived = true
			err = l.handleHandshake(body)
		}
		if err != nil {
			return err
		}

		if !consumed {
			l.unread = l.inBuf
			return nil
		}
	}
}

// The buffer for incoming frames is reused unless it has grown too large.
const (
	minFrameBufferBytes  = 4 << 10
	maxReusedBufferBytes = 4 << 20
)

// readFrame reads the next frame into l.inBuf, and returns the part after its length. After an
// error, the link is closed.
func (l *link) readFrame() ([]byte, error) {
	var prefix [lengthSize]byte
	if _, err := io.ReadFull(l.in, prefix[:]); err != nil {
		return nil, l.closeAfterReadError(err)
	}

	// A server that can't grant a read-only session sends a bare reply header instead of a handshake.
	isHandshake := !l.handshakeReceived
	if isHandshake && l.readOnly && binary.BigEndian.Uint32(prefix[:]) == replyHeaderSize {
		return nil, l.closeRejected(fmt.Errorf("ZooKeeper %s has no quorum, and grants no read-only session: "+
			"that needs localSessionsEnabled. --zookeeper-data reads its files", l.server))
	}
	length, err := frameLength(prefix[:], isHandshake)
	if err != nil {
		return nil, l.closeMalformed(err)
	}

	size := lengthSize + length
	if cap(l.inBuf) < size || cap(l.inBuf) > maxReusedBufferBytes {
		l.inBuf = make([]byte, max(size, minFrameBufferBytes))
	}
	l.inBuf = l.inBuf[:size]
	copy(l.inBuf, prefix[:])

	body := l.inBuf[lengthSize:]
	if _, err := io.ReadFull(l.in, body); err != nil {
		return nil, l.closeAfterReadError(err)
	}
	return body, nil
}

// closeAfterReadError closes the link after a failed read, and returns an error that explains it.
func (l *link) closeAfterReadError(err error) error {
	l.mu.Lock()
	alreadyClosed := l.closed
	closeErr := l.err
	l.mu.Unlock()
	if alreadyClosed {
		return errors.Join(closeErr, net.ErrClosed)
	}

	// With TLS 1.3, the client learns only on its first read that its certificate was rejected.
	if alertErr := l.s.handleTLSAlert(l.server, err); alertErr != nil {
		l.close(alertErr)
		return alertErr
	}

	var netErr net.Error
	timedOut := errors.As(err, &netErr) && netErr.Timeout()
	switch {
	case l.handshakeReceived:
		err = fmt.Errorf("lost the connection to ZooKeeper %s: %w", l.server, err)
	case timedOut:
		err = fmt.Errorf("%s accepted the connection, but did not answer (%w). "+
			"This may be a hung or overloaded ZooKeeper, a Kafka broker, a stalled tunnel, or a port that does not use %s",
			l.server, err, l.s.c.opt.transportName())
	default:
		return l.closeRejected(hangUpError(l.server, err))
	}
	l.close(err)
	return err
}

// closeRejected closes the link to a server that is running but grants no session. It returns err,
// or a more specific error if the server is known to belong to another cluster.
func (l *link) closeRejected(err error) error {
	if wrongCluster := l.s.foreignClusterAt(l.server); wrongCluster != nil {
		err = wrongCluster
	}

	l.s.c.route.recordRejection(l.server, err)
	l.close(err)
	l.s.handshakeRejected(l.server, err)
	return err
}

// handleFrame handles any frame after the handshake. It reports whether the link has consumed the
// frame, in which case go-zookeeper must not see it.
func (l *link) handleFrame(frame []byte) (consumed bool, err error) {
	d := decoder{b: frame}
	header := d.header()
	body := d.b
	seq := l.s.recordFrame(header)

	if header.code == codeSASLRequired && !l.awaitsLogin(header.xid) {
		return false, l.closeLoginRequired()
	}

	switch header.xid {
	case xidPing:
		return false, l.closeIfOverdue()
	case xidEvent:
		ev, err := parseEvent(body)
		if err != nil {
			return false, l.closeMalformed(err)
		}
		watched := l.s.consumeWatch(ev)
		return !watched, nil // drop an event that nobody is waiting for
	default:
		return l.handleResponse(header, body, seq)
	}
}

// handleResponse matches a response to its pending request. Its results are those of handleFrame.
func (l *link) handleResponse(header replyHeader, body []byte, seq uint64) (consumed bool, err error) {
	l.mu.Lock()
	req := l.pending[header.xid]
	delete(l.pending, header.xid)
	if l.preambleLeft == 0 {
		l.servedRequest = true
	}
	l.mu.Unlock()
	if req == nil {
		return false, l.closeMalformed(fmt.Errorf("an answer to a request that was never sent (xid %d)", header.xid))
	}

	sentByLink := req.done != nil
	if sentByLink {
		req.done(response{code: header.code, zxid: header.zxid, seq: seq, body: body})
		return true, nil
	}

	// The response is for go-zookeeper. Validate it, and save the details that go-zookeeper drops.
	reply := &replyInfo{code: header.code, zxid: header.zxid, seq: seq}
	if header.code == model.CodeOK {
		reply.entries, err = checkReply(req.op, body)
		if err != nil {
			return false, l.closeMalformed(err)
		}
	}
	if req.fromClient != nil {
		req.fromClient.reply.Store(reply)
		l.s.recordWatch(req.fromClient, header.code)
	}
	return false, nil
}

// closeIfOverdue runs after each response to a ping. If some request has been pending for too long,
// it closes the link and returns an error, because a healthy server responds to everything in order.
func (l *link) closeIfOverdue() error {
	var overdue *pendingRequest
	l.mu.Lock()
	for _, req := range l.pending {
		if time.Since(req.sentAt) > l.ioTimeout {
			overdue = req
		}
	}
	l.mu.Unlock()
	if overdue == nil {
		return nil
	}

	waited := time.Since(overdue.sentAt).Round(100 * time.Millisecond)
	err := fmt.Errorf("ZooKeeper %s answers pings, but has not answered %s for %v",
		l.server, opName(overdue.op), waited)
	l.close(err)
	return err
}
