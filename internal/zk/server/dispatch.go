package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kstate/internal/zk/jute"
)

// This file takes a request from its frame to its reply. handle decodes it and applies any fault
// that the Intercept hook injects. execute then takes the store's lock and rejects bad requests,
// and dispatch passes the others to the method for their operation.

// maxIdentities limits how many identities a connection can collect with auth requests.
const maxIdentities = 100

// authZxid is the zxid in replies to auth and SASL requests.
const authZxid = 0

// handle executes one request and queues the reply. If it returns a reason, the
// connection must end once the queued replies have been sent.
func (c *conn) handle(frame []byte) (reason string) {
	d := jute.NewDecoder(frame)
	r := &request{xid: d.Int32(), op: OpCode(d.Int32())}
	decodeCode := decodeRequest(r, d.Rest())

	var v Verdict
	if c.store.opt.Intercept != nil && r.op != OpPing && decodeCode == OK {
		v = c.store.intercept(r.hookRequest(c.caller.session, c.peer))
		c.delay(v)
	}
	if v.Cut == CutBefore {
		c.closeNow("cut by a fault before %v %s", r.op, r.path)
		return "cut"
	}

	start := time.Now()
	reason = c.execute(r, decodeCode, v)
	c.server.stats.recordLatency(time.Since(start))

	if v.Cut == CutAfter {
		c.closeNow("cut by a fault after %v %s", r.op, r.path)
		return "cut"
	}
	return reason
}

// delay waits for the verdict's Delay and Hold. The session does not expire meanwhile,
// because it is the server that is silent, not the client.
func (c *conn) delay(v Verdict) {
	if v.Delay <= 0 && v.Hold == nil {
		return
	}

	s := c.store
	s.mu.Lock()
	sess := s.sessions[c.caller.session]
	if sess != nil {
		sess.heldRequests++
	}
	s.mu.Unlock()

	c.out.flush() // the client still gets the earlier replies
	if v.Delay > 0 {
		timer, cancel := c.server.opt.Clock.WithTimeout(context.Background(), v.Delay)
		select {
		case <-timer.Done():
		case <-c.done:
		}
		cancel()
	}
	if v.Hold != nil {
		select {
		case <-v.Hold:
		case <-c.done:
		}
	}

	s.mu.Lock()
	if sess != nil {
		sess.heldRequests--
		s.touch(sess)
	}
	s.mu.Unlock()
}

// execute runs a request under the store's lock. It makes the change, queues the events for all
// watchers, and then queues the reply, so no client can read a change before it gets the event.
// The code is the result of decoding the request.
func (c *conn) execute(r *request, code Code, v Verdict) (reason string) {
	s := c.store
	s.mu.Lock()
	defer s.mu.Unlock()
	sess := s.sessions[c.caller.session]
	if sess == nil || sess.conn != c {
		return "its session ended or moved"
	}
	s.touch(sess)

	c.executing = true
	c.dropReply = v.DropReply || v.Cut == CutAfter
	defer func() {
		c.executing = false
		c.dropReply = false
	}()

	// Two kinds of bad request end the connection.
	if code == Unimplemented {
		c.reply(r.xid, noZxid, Unimplemented, nil)
		return fmt.Sprintf("unknown %v", r.op)
	}
	if code == MarshallingError && (r.op == OpAuth || r.op == OpSASL) {
		return fmt.Sprintf("malformed %v", r.op)
	}

	// Other errors only fail the request. Store.write injects the verdict's error into writes.
	if code == OK && len(r.ops) == 0 {
		code = v.Code
	}
	if code != OK {
		if r.op.costsZxid() && r.op != OpReconfig {
			s.rejectWrite(c.caller, r, code)
		}
		c.reply(r.xid, s.zxid, code, nil)
		return ""
	}
	return c.dispatch(r, v)
}

// dispatch executes a valid request and queues its reply. The caller must hold the store's lock.
func (c *conn) dispatch(r *request, v Verdict) (reason string) {
	s := c.store
	switch r.op {
	case OpPing:
		c.reply(xidPing, s.zxid, OK, nil)
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL, OpDelete, OpSetData, OpSetACL, OpCheck:
		c.write(r, v)
	case OpMulti:
		c.multi(r, v)
	case OpReconfig:
		s.rejectWrite(c.caller, r, ReconfigDisabled)
		c.reply(r.xid, s.zxid, ReconfigDisabled, nil)
	case OpCloseSession:
		if !s.endSession(c.caller.session, TxnCloseSession) {
			c.reply(r.xid, s.zxid, SystemError, nil)
			return ""
		}
		c.reply(r.xid, s.zxid, OK, nil)
		return "the client closed its session"
	case OpAuth:
		return c.auth(r)
	case OpSASL:
		// The server has no SASL mechanism, so it responds with a null token.
		c.reply(r.xid, authZxid, OK, func(b []byte) []byte { return putBuffer(b, nil) })
	case OpSetWatches, OpSetWatches2, OpAddWatch, OpCheckWatches, OpRemoveWatches:
		c.watchOp(r)
	default:
		c.read(r)
	}
	return ""
}

// rejectWrite records a failed transaction for a write that is not even attempted. It advances s.zxid.
func (s *Store) rejectWrite(who *caller, r *request, code Code) {
	s.begin()
	s.commit(&Txn{
		Kind:    TxnRequest,
		Session: who.session,
		Op:      r.op,
		Code:    code,
		Ops:     r.ops,
		Results: failAt(r.ops, 0, code),
	})
}

func (c *conn) write(r *request, v Verdict) {
	results, zxid := c.store.write(c.caller, r.op, r.ops, v)
	res := &results[0]
	c.reply(r.xid, zxid, res.Code, func(b []byte) []byte { return putResult(b, r.op, res) })
}

// putResult appends the result of one successful write.
func putResult(b []byte, kind OpCode, res *OpResult) []byte {
	switch kind {
	case OpCreate:
		return putText(b, res.Path)
	case OpCreate2, OpCreateContainer, OpCreateTTL:
		return putStat(putText(b, res.Path), &res.Stat)
	case OpSetData, OpSetACL:
		return putStat(b, &res.Stat)
	}
	return b
}

// multi executes a multi. The reply's header always has the code OK. If the multi failed, the
// errors are in the entries.
func (c *conn) multi(r *request, v Verdict) {
	results, zxid := c.store.write(c.caller, r.op, r.ops, v)
	c.reply(r.xid, zxid, OK, func(b []byte) []byte { return putMultiResults(b, r.ops, results) })
}

// putMultiResults appends an entry for each operation of a multi. If one of them failed, every
// entry has the form of an error, even those whose code is OK.
func putMultiResults(b []byte, ops []Op, results []OpResult) []byte {
	failed := slices.ContainsFunc(results, func(res OpResult) bool { return res.Code != OK })
	for i := range results {
		if failed {
			b = putMultiError(b, results[i].Code)
			continue
		}
		kind := ops[i].Kind
		if kind == OpCreateContainer || kind == OpCreateTTL {
			kind = OpCreate2
		}
		b = putMultiSuccess(b, kind)
		b = putResult(b, kind, &results[i])
	}
	return putMultiEnd(b)
}

func (c *conn) auth(r *request) (reason string) {
	if len(c.caller.ids) >= maxIdentities || !c.store.authenticate(c.caller, r.scheme, r.credential) {
		c.reply(r.xid, authZxid, AuthFailed, nil)
		return fmt.Sprintf("auth with scheme %q failed", r.scheme)
	}
	c.reply(r.xid, authZxid, OK, nil)
	return ""
}
