package server

import (
	"crypto/subtle"
	"encoding/binary"
	"io"
	"maps"
	"slices"
	"time"

	"kstate/internal/util/clock"
)

const passwdLen = 16

// noSession is the session ID of a caller that has no session, and the owner of a znode that is not
// ephemeral.
const noSession = 0

// session is a client's ZooKeeper session. It can outlive its connection.
type session struct {
	id           int64
	passwd       [passwdLen]byte
	timeout      time.Duration // 0: the session never expires by itself
	deadline     time.Time
	conn         *conn // the client's current connection; nil if there is none
	heldRequests int   // number of requests that an Intercept hook is holding back; the session can't expire meanwhile
}

// firstSession returns the number before the first session id. Ids are positive and their
// top byte is 0. They come from the clock, so that they are above the ids of earlier
// processes, or from Options.Random.
func (s *Store) firstSession() int64 {
	if s.opt.Random != nil {
		var b [8]byte
		if _, err := io.ReadFull(s.opt.Random, b[:]); err == nil {
			return int64(binary.BigEndian.Uint64(b[:])&0x007f_ffff_ffff_0000 | 1<<32)
		}
	}
	return int64(s.clock().Sub(epochStart)/time.Millisecond) << 17 & 0x00ff_ffff_ffff_ffff
}

// CreateSession starts a session, consuming a zxid, and returns its ID and password. ExpireDue will
// end the session once it has been inactive for timeout. If timeout is 0, the session lasts until
// CloseSession or Expire is called. The ID is 0 if the transaction log couldn't be written.
func (s *Store) CreateSession(timeout time.Duration) (id int64, passwd []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sess := s.createSession(timeout)
	if sess == nil {
		return 0, nil
	}
	return sess.id, slices.Clone(sess.passwd[:])
}

func (s *Store) createSession(timeout time.Duration) *session {
	s.begin()
	s.lastSession++
	sess := &session{id: s.lastSession, timeout: timeout}
	if _, err := io.ReadFull(s.random(), sess.passwd[:]); err != nil {
		binary.BigEndian.PutUint64(sess.passwd[:], uint64(sess.id)) // a seeded source has run out
	}
	s.touch(sess)
	s.sessions[sess.id] = sess
	if !s.commit(&Txn{Kind: TxnCreateSession, Session: sess.id}) {
		delete(s.sessions, sess.id)
		return nil
	}
	return sess
}

// Sessions returns the IDs of the live sessions in ascending order.
func (s *Store) Sessions() []int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(maps.Keys(s.sessions))
}

func (s *Store) touch(sess *session) {
	sess.deadline = s.sessionTime().Add(sess.timeout)
}

// CloseSession ends a session as if its client had closed it, deleting all its ephemeral znodes in
// a single transaction. It returns false if there is no such session.
func (s *Store) CloseSession(id int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.endSession(id, TxnCloseSession)
}

// Expire ends a session immediately, as if it had timed out, and closes its connection. It returns
// false if there is no such session.
func (s *Store) Expire(id int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.endSession(id, TxnExpireSession)
}

// ExpireDue ends the sessions that have timed out, in ascending order of ID, and returns their IDs.
func (s *Store) ExpireDue() []int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	var due []int64
	now := s.sessionTime()
	for id, sess := range s.sessions {
		if sess.timeout > 0 && sess.heldRequests == 0 && !now.Before(sess.deadline) {
			due = append(due, id)
		}
	}
	slices.Sort(due)
	for _, id := range due {
		s.endSession(id, TxnExpireSession)
	}
	return due
}

// untilNextDeadline is how long no session can expire, or most if that is longer.
func (s *Store) untilNextDeadline(most time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.sessionTime()
	for _, sess := range s.sessions {
		if sess.timeout > 0 && sess.heldRequests == 0 {
			most = min(most, sess.deadline.Sub(now))
		}
	}
	return max(most, time.Millisecond)
}

// sessionTime is what deadlines are measured in. A server that is busy or stopped must not blame its
// clients for their silence.
func (s *Store) sessionTime() time.Time {
	if s.opt.Now != nil {
		return s.opt.Now()
	}
	return s.serverClock.Now()
}

// useServerClock lets the sessions begin anew on the clock of a server.
func (s *Store) useServerClock(c *clock.Clock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serverClock = c
	for _, sess := range s.sessions {
		s.touch(sess)
	}
}

// endSession ends a session and deletes its ephemeral znodes, in the order of their
// paths, in one txn.
func (s *Store) endSession(id int64, kind TxnKind) bool {
	sess := s.sessions[id]
	if sess == nil {
		return false
	}
	s.begin()
	for _, path := range s.content.ephemeralsOf(id) {
		s.removeNode(path)
	}
	if !s.commit(&Txn{Kind: kind, Session: id, Op: OpCloseSession}) {
		return false
	}
	delete(s.sessions, id)
	if c := sess.conn; c != nil && kind == TxnExpireSession {
		sess.conn = nil
		c.closeNow("its session 0x%x expired", id)
	}
	return true
}

// hasPassword reports whether passwd is the session's password.
func (sess *session) hasPassword(passwd []byte) bool {
	return subtle.ConstantTimeCompare(sess.passwd[:], passwd) == 1
}
