package server

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/zk/jute"
	"kstate/internal/zk/znodes"
)

// maxIdentities limits how many identities a connection can collect with auth requests.
const maxIdentities = 100

// handle carries out one request and queues the reply. If it returns a reason, the
// connection must end once the queued replies have been sent.
func (c *conn) handle(frame []byte) (reason string) {
	d := jute.NewDecoder(frame)
	r := &request{xid: d.Int32(), op: OpCode(d.Int32())}
	code := decodeRequest(r, d.Rest())
	var v Verdict
	if c.store.opt.Intercept != nil && r.op != OpPing && code == OK {
		v = c.store.intercept(r.hookRequest(c.caller.session, c.peer))
		c.delay(v)
	}
	if v.Cut == CutBefore {
		c.closeNow("cut by a fault before %v %s", r.op, r.path)
		return "cut"
	}
	start := time.Now()
	reason = c.execute(r, code, v)
	c.server.stats.recordLatency(time.Since(start))
	if v.Cut == CutAfter {
		c.closeNow("cut by a fault after %v %s", r.op, r.path)
		return "cut"
	}
	return reason
}

// delay waits as long as the verdict demands. The session does not expire meanwhile,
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
		over, cancel := c.server.opt.Clock.WithTimeout(context.Background(), v.Delay)
		select {
		case <-over.Done():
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

// execute carries out a request under the store's lock: it makes the change, queues the events
// for all watchers, and then queues the reply. So no client can read a change before it
// gets the event.
func (c *conn) execute(r *request, code Code, v Verdict) (reason string) {
	s := c.store
	s.mu.Lock()
	defer s.mu.Unlock()
	sess := s.sessions[c.caller.session]
	if sess == nil || sess.conn != c {
		return "its session ended or moved"
	}
	s.touch(sess)
	c.executing, c.dropReply = true, v.DropReply || v.Cut == CutAfter
	defer func() { c.executing, c.dropReply = false, false }()

	if code == Unimplemented {
		c.reply(r.xid, -1, Unimplemented, nil)
		return fmt.Sprintf("unknown %v", r.op)
	}
	if code == MarshallingError && (r.op == OpAuth || r.op == OpSASL) {
		return fmt.Sprintf("malformed %v", r.op)
	}
	if code == OK && v.Code != OK && len(r.ops) == 0 {
		code = v.Code // for writes, Store.write handles the verdict
	}
	if code != OK {
		zxid := s.zxid
		if r.op.costsZxid() && r.op != OpReconfig {
			zxid = s.rejectWrite(c.caller, r, code)
		}
		c.reply(r.xid, zxid, code, nil)
		return ""
	}
	switch r.op {
	case OpPing:
		c.reply(-2, s.zxid, OK, nil)
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL, OpDelete, OpSetData, OpSetACL, OpCheck:
		c.write(r, v)
	case OpMulti:
		c.multi(r, v)
	case OpReconfig:
		c.reply(r.xid, s.rejectWrite(c.caller, r, ReconfigDisabled), ReconfigDisabled, nil)
	case OpCloseSession:
		if !s.endSession(sess.id, TxnCloseSession) {
			c.reply(r.xid, s.zxid, SystemError, nil)
			return ""
		}
		c.reply(r.xid, s.zxid, OK, nil)
		return "the client closed its session"
	case OpAuth:
		return c.auth(r)
	case OpSASL:
		c.reply(r.xid, 0, OK, func(b []byte) []byte { return putBuffer(b, nil) })
	case OpSetWatches, OpSetWatches2, OpAddWatch, OpCheckWatches, OpRemoveWatches:
		c.watchOp(r)
	default:
		c.readOp(r)
	}
	return ""
}

// rejectWrite uses up a zxid for a write that is refused without being tried.
func (s *Store) rejectWrite(who *caller, r *request, code Code) int64 {
	s.begin()
	s.commit(&Txn{Kind: TxnRequest, Session: who.session, Op: r.op, Code: code, Ops: r.ops, Results: failAt(r.ops, 0, code)})
	return s.zxid
}

func (c *conn) write(r *request, v Verdict) {
	results, zxid := c.store.write(c.caller, r.op, r.ops, v)
	res := &results[0]
	c.reply(r.xid, zxid, res.Code, func(b []byte) []byte { return putResult(b, r.op, res) })
}

// putResult appends what the reply says about one successful write.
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

// multi always answers with code OK in the header. If the multi failed, the errors are in
// the entries.
func (c *conn) multi(r *request, v Verdict) {
	results, zxid := c.store.write(c.caller, r.op, r.ops, v)
	refused := slices.ContainsFunc(results, func(res OpResult) bool { return res.Code != OK })
	c.reply(r.xid, zxid, OK, func(b []byte) []byte {
		for i := range results {
			if refused {
				b = putMultiError(b, results[i].Code)
				continue
			}
			kind := r.ops[i].Kind
			if kind == OpCreateContainer || kind == OpCreateTTL {
				kind = OpCreate2
			}
			b = putResult(putMultiHeader(b, kind, false, OK), kind, &results[i])
		}
		return putMultiHeader(b, -1, true, -1)
	})
}

func (c *conn) auth(r *request) (reason string) {
	if len(c.caller.ids) >= maxIdentities || !c.store.authenticate(c.caller, r.scheme, r.credential) {
		c.reply(r.xid, 0, AuthFailed, nil)
		return fmt.Sprintf("auth with scheme %q failed", r.scheme)
	}
	c.reply(r.xid, 0, OK, nil)
	return ""
}

// watchOp answers the requests that only add, check or remove watches.
func (c *conn) watchOp(r *request) {
	s := c.store
	var code Code
	var putBody func([]byte) []byte
	switch r.op {
	case OpAddWatch:
		switch r.mode {
		case modePersistent:
			code = s.addWatch(c, c.caller, r.path, bitsPersistent)
		case modeRecursive:
			code = s.addWatch(c, c.caller, r.path, bitsRecursive)
		default:
			code = MarshallingError
		}
		putBody = func(b []byte) []byte { return putInt32(b, int32(OK)) }
	case OpCheckWatches:
		code = s.checkWatches(r.path, r.mode)
	case OpRemoveWatches:
		code = s.removeWatches(c, r.path, r.mode)
	case OpSetWatches, OpSetWatches2:
		code = s.restoreWatches(c, c.caller, &r.saved)
	}
	c.reply(r.xid, s.zxid, code, putBody)
}

// readOp answers reads. It sets the watch under the same lock, and only if the read
// succeeds, or if it is an exists for a missing znode.
func (c *conn) readOp(r *request) {
	s := c.store
	fail := func(code Code) { c.reply(r.xid, s.zxid, code, nil) }
	ok := func(body func([]byte) []byte) { c.reply(r.xid, s.zxid, OK, body) }
	switch r.op {
	case OpMultiRead:
		body, code := c.multiRead(r.reads)
		c.reply(r.xid, s.zxid, code, func(b []byte) []byte { return append(b, body...) })
		return
	case OpWhoAmI:
		ok(c.whoAmI)
		return
	case OpGetEphemerals:
		paths := slices.DeleteFunc(s.content.ephemeralsOf(c.caller.session), func(p string) bool { return !strings.HasPrefix(p, r.path) })
		ok(func(b []byte) []byte { return putTexts(b, paths) })
		return
	case OpSync:
		ok(func(b []byte) []byte { return putText(b, r.path) })
		return
	case OpGetACL:
		c.getACL(r)
		return
	}
	n, code := s.read(c.caller, r.path)
	if r.op == OpExists && hasNUL(r.path) {
		code = BadArguments
	}
	if r.watch && (code == OK || code == NoNode && r.op == OpExists) {
		bit := bitDataOnce
		if r.op == OpGetChildren || r.op == OpGetChildren2 {
			bit = bitChildOnce
		}
		if armed := s.addWatch(c, c.caller, r.path, bit); armed != OK {
			code = armed
		}
	}
	if code != OK {
		fail(code)
		return
	}
	ok(func(b []byte) []byte { return putNode(b, r.op, n) })
}

// putNode appends what the reply to a read says about a znode.
func putNode(b []byte, op OpCode, n *znodes.Node) []byte {
	stat := statOf(n)
	switch op {
	case OpExists:
		return putStat(b, &stat)
	case OpGetData:
		return putStat(putBuffer(b, n.Data), &stat)
	case OpGetChildren:
		return putTexts(b, n.Names())
	case OpGetChildren2:
		return putStat(putTexts(b, n.Names()), &stat)
	case OpCountChildren:
		return putInt32(b, int32(n.Below()))
	}
	return b
}

func (c *conn) getACL(r *request) {
	s := c.store
	n := s.find(r.path)
	switch {
	case n == nil:
		c.reply(r.xid, s.zxid, NoNode, nil)
	case !s.may(c.caller, n.ACL, PermRead|PermAdmin):
		c.reply(r.xid, s.zxid, NoAuth, nil)
	default:
		entries, stat := n.ACL.Entries, statOf(n)
		if !s.may(c.caller, n.ACL, PermAdmin) {
			entries = masked(entries)
		}
		c.reply(r.xid, s.zxid, OK, func(b []byte) []byte { return putStat(putACL(b, entries), &stat) })
	}
}

// multiRead answers several reads from the same version of the tree; each can fail on its
// own. It refuses to build an answer larger than MaxBacklog: a small request could ask
// for one large znode thousands of times.
func (c *conn) multiRead(reads []readOp) ([]byte, Code) {
	const usual = 200 // bytes, of a partition's state with its Stat
	b := make([]byte, 0, min(usual*len(reads), c.server.opt.MaxBacklog))
	for _, read := range reads {
		n, code := c.store.read(c.caller, read.path)
		if code != OK {
			b = putMultiError(b, code)
			continue
		}
		b = putNode(putMultiHeader(b, read.op, false, OK), read.op, n)
		if len(b) > c.server.opt.MaxBacklog {
			return nil, QuotaExceeded
		}
	}
	return putMultiHeader(b, -1, true, -1), OK
}

func (c *conn) whoAmI(b []byte) []byte {
	b = putInt32(b, int32(len(c.caller.ids)))
	for _, id := range c.caller.ids {
		user := id.id
		if id.scheme == "digest" {
			user, _, _ = strings.Cut(user, ":")
		}
		b = putText(putText(b, id.scheme), user)
	}
	return b
}
