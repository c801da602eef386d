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

// A session is a client's ZooKeeper session. It can outlive its connection.
//
// Each request moves the session's deadline (see touch). The session ends when its client closes it
// or the deadline passes. Starting and ending a session are transactions, and consume a zxid each.
type session struct {
	id     int64
	passwd [passwdLen]byte
	conn   *conn // the client's current connection; nil if there is none

	timeout      time.Duration // 0 if the session never expires by itself
	deadline     time.Time
	heldRequests int // how many requests an Intercept hook is delaying
}

// canExpire reports whether the deadline applies. It doesn't while the server delays a request.
func (sess *session) canExpire() bool {
	return sess.timeout > 0 && sess.heldRequests == 0
}

// sessionIDBase returns the number before the first session ID. IDs are positive, and their top
// byte is 0. They come from Options.Random if that is set. Otherwise they come from the clock, so
// that they are above the IDs of earlier processes.
func (s *Store) sessionIDBase() int64 {
	if s.opt.Random != nil {
		const (
			randomBits = 0x007f_ffff_ffff_0000 // leaves room to count without reaching the top byte
			minBase    = 1 << 32
		)
		var b [8]byte
		if _, err := io.ReadFull(s.opt.Random, b[:]); err == nil {
			return int64(binary.BigEndian.Uint64(b[:])&randomBits | minBase)
		}
	}

	const (
		counterBits  = 17 // allows 131,072 sessions per millisecond
		belowTopByte = 0x00ff_ffff_ffff_ffff
	)
	millis := int64(s.currentTime().Sub(clockOrigin) / time.Millisecond)
	return (millis << counterBits) & belowTopByte
}

// CreateSession starts a session, consuming a zxid, and returns its ID and password. ExpireDue will
// end the session once it has been inactive for timeout. If timeout is 0, the session lasts until
// CloseSession or Expire is called. The ID is 0 if the transaction log couldn't be written.
func (s *Store) CreateSession(timeout time.Duration) (id int64, passwd []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sess := s.createSession(timeout)
	if sess == nil {
		return noSession, nil
	}
	return sess.id, slices.Clone(sess.passwd[:])
}

// createSession returns a new session, or nil if the transaction log couldn't be written.
func (s *Store) createSession(timeout time.Duration) *session {
	s.begin()
	s.lastSession++
	sess := &session{id: s.lastSession, timeout: timeout}
	if _, err := io.ReadFull(s.random(), sess.passwd[:]); err != nil {
		binary.BigEndian.PutUint64(sess.passwd[:], uint64(sess.id)) // a seeded source has run out
	}
	s.touch(sess)

	// The session must be registered first, because commit logs its password and timeout.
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

// touch restarts a session's timeout.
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
		if sess.canExpire() && !now.Before(sess.deadline) {
			due = append(due, id)
		}
	}

	slices.Sort(due)
	for _, id := range due {
		s.endSession(id, TxnExpireSession)
	}
	return due
}

// untilNextDeadline returns the time until the next session can expire. The result is at most
// limit and at least a millisecond.
func (s *Store) untilNextDeadline(limit time.Duration) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()

	wait := limit
	now := s.sessionTime()
	for _, sess := range s.sessions {
		if sess.canExpire() {
			wait = min(wait, sess.deadline.Sub(now))
		}
	}
	return max(wait, time.Millisecond)
}

// sessionTime returns the current time for session deadlines. By default it uses the server's clock
// rather than time.Now, so that sessions don't expire because the server was busy or suspended.
func (s *Store) sessionTime() time.Time {
	if s.opt.Now != nil {
		return s.opt.Now()
	}
	return s.serverClock.Now()
}

// useServerClock switches to a server's clock and restarts the session timeouts.
func (s *Store) useServerClock(c *clock.Clock) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serverClock = c
	for _, sess := range s.sessions {
		s.touch(sess)
	}
}

// endSession ends a session and deletes its ephemeral znodes, in the order of their paths, in one
// transaction. It returns false if there is no such session or the log couldn't be written.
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

	// A client that closes its session keeps the connection until it has read the reply.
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
