package server

import (
	"fmt"
	"time"

	"kstate/internal/zk/jute"
)

// A connectRequest is the first frame that a client sends, asking to create or resume a session.
type connectRequest struct {
	lastZxid    int64
	timeout     time.Duration
	session     int64
	passwd      []byte
	hasReadOnly bool // clients before 3.4, and go-zookeeper, don't send this byte
}

func decodeConnect(frame []byte) (connectRequest, bool) {
	d := jute.NewDecoder(frame)
	d.Int32()
	r := connectRequest{lastZxid: d.Int64(), timeout: time.Duration(d.Int32()) * time.Millisecond, session: d.Int64()}
	r.passwd = d.Buffer()
	r.hasReadOnly = len(d.Rest()) > 0
	return r, d.Err() == nil
}

// handshake connects the client to a new session, or to the one that it had, and queues
// the answer. If it returns a reason, the connection must end.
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
	if r.session != 0 && c.server.isPartitioned(r.session) {
		return fmt.Sprintf("session 0x%x is partitioned away", r.session)
	}
	var sess *session
	if r.session == 0 {
		if sess = s.createSession(c.server.negotiateTimeout(r.timeout)); sess == nil {
			return "the session could not be logged"
		}
	} else {
		sess = s.sessions[r.session]
		if sess == nil || !sess.hasPassword(r.passwd) {
			c.answerConnect(r, &session{})
			return fmt.Sprintf("session 0x%x is not alive or its password is wrong", r.session)
		}
		// ZooKeeper 3.8.4 drops the old connection even if the password is wrong. We
		// don't.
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
	b := putInt32(putInt32(nil, 0), int32(sess.timeout/time.Millisecond))
	b = putBuffer(putInt64(b, sess.id), sess.passwd[:])
	if r.hasReadOnly {
		b = putBool(b, false)
	}
	c.enqueue(b, true)
}
