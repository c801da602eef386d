package server

import (
	"fmt"
	"time"

	"kstate/internal/zk/jute"
)

// A connectRequest is the first frame that a client sends, asking to create or resume a session.
type connectRequest struct {
	lastZxid    int64 // the last transaction that the client has seen
	timeout     time.Duration
	session     int64 // the session to resume, or noSession to create one
	passwd      []byte
	hasReadOnly bool // the frame ends with a read-only flag, which go-zookeeper and clients before 3.4 omit
}

func decodeConnect(frame []byte) (r connectRequest, ok bool) {
	d := jute.NewDecoder(frame)
	d.Int32() // protocol version
	r.lastZxid = d.Int64()
	r.timeout = time.Duration(d.Int32()) * time.Millisecond
	r.session = d.Int64()
	r.passwd = d.Buffer()
	r.hasReadOnly = len(d.Rest()) > 0
	return r, d.Err() == nil
}

// handshake creates or resumes the client's session, and queues the response. If it returns a
// reason, the connection must end.
func (c *conn) handshake(frame []byte) (reason string) {
	r, ok := decodeConnect(frame)
	if !ok {
		return "malformed handshake"
	}

	s := c.store
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.lastZxid > s.zxid {
		return fmt.Sprintf("the client has seen zxid 0x%x, beyond the last one 0x%x", r.lastZxid, s.zxid)
	}
	if r.session != noSession && c.server.isPartitioned(r.session) {
		return fmt.Sprintf("session 0x%x is partitioned away", r.session)
	}

	var sess *session
	if r.session == noSession {
		sess = s.createSession(c.server.negotiateTimeout(r.timeout))
		if sess == nil {
			return "the session could not be logged"
		}
	} else {
		sess = s.sessions[r.session]
		if sess == nil || !sess.hasPassword(r.passwd) {
			c.answerConnect(r, &session{}) // a timeout of 0 tells the client that its session has expired
			return fmt.Sprintf("session 0x%x is not alive or its password is wrong", r.session)
		}

		// Unlike ZooKeeper 3.8.4, drop the old connection only if the password is right.
		if old := sess.conn; old != nil {
			s.removeWatcher(old)
			old.closeNow("session 0x%x moved to %s", sess.id, c.peer)
		}
		sess.timeout = c.server.negotiateTimeout(r.timeout)
		s.touch(sess)
	}

	sess.conn = c
	c.caller.session = sess.id
	c.answerConnect(r, sess)
	return ""
}

func (c *conn) answerConnect(r connectRequest, sess *session) {
	const protocolVersion = 0
	b := putInt32(nil, protocolVersion)
	b = putInt32(b, int32(sess.timeout/time.Millisecond))
	b = putInt64(b, sess.id)
	b = putBuffer(b, sess.passwd[:])
	if r.hasReadOnly {
		b = putBool(b, false) // the server is not read-only
	}
	c.enqueue(b, replyFrame)
}
