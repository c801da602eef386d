package zkwatch

import (
	"context"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
)

// maxRequest is the largest request that a server accepts with the default jute.maxbuffer.
// If a request is larger, the server closes the connection, and we would send it again and
// again.
const maxRequestBytes = 1048575

// A unit is the part of a call that is sent as one ZooKeeper request. It is a single operation, a
// fenced write or a transaction.
type callPart struct {
	start, end int // its ops in the call: lo to hi-1
	request    *clientRequest
	tries      int
	failures   int // how many answers to this read were failures
}

// Do executes the operations of a [model.Call] and waits for them to finish. The operations are
// sent in order, and each gets its own result.
//
// If ZooKeeper doesn't respond for the length of the session timeout, Do ends the session, and
// [Conn.GaveUp] returns the reason. If Options.OnInput is set, Do waits indefinitely instead, as
// Kafka's controller does.
//
// If the connection is lost before a response arrives, the request is resent in the same session as
// often as necessary, except for writes through an [Admin] gate. If the session ends, the result is
// SESSIONEXPIRED. A write that the gate rejects is not sent, and its result is READONLYMODE. In a
// read-only call, a read that fails with a code other than NONODE or NOAUTH is retried several
// times before the code is returned.
//
// For a write that is fenced by the controller epoch, the result's Check field holds the outcome of
// the epoch check. If the session ended, both Check and Code are SESSIONEXPIRED. The Stat returned
// for a create has no timestamps, because ZooKeeper's response doesn't include them.
func (c *Conn) Do(call *model.Call) model.Result { return c.do(call, nil, nil) }

// DoCounting is like [Conn.Do] but reports progress for a call that reads many znodes. Consecutive
// get operations are batched unless they set a watch. For each batch, DoCounting passes the number
// of results to the callback.
func (c *Conn) DoCounting(call *model.Call, count func(n int)) model.Result {
	return c.do(call, nil, count)
}

// do is Do. acls has the lists of those new znodes that don't get the usual one. count may be nil.
func (c *Conn) do(call *model.Call, acls map[string][]zk.ACL, count func(int)) model.Result {
	d := &callState{c: c, call: call, acls: acls, onCount: count, sess: c.session(), results: make([]model.OpResult, len(call.Ops))}
	d.watchdog = c.newWatchdog(d.giveUp)
	defer d.watchdog.stop()
	for lo := 0; lo < len(call.Ops); {
		hi := lo
		for hi < len(call.Ops) && d.batchable(hi) {
			hi++
		}
		if hi-lo > 1 {
			d.readMany(lo, hi)
			lo = hi
			continue
		}
		for hi = lo; hi < len(call.Ops) && !(d.batchable(hi) && hi+1 < len(call.Ops) && d.batchable(hi+1)); hi++ {
		}
		d.pipeline(d.split(lo, hi))
		lo = hi
	}
	return model.Result{At: time.Now().UnixMilli(), Ops: d.results}
}

// A callState holds the state of one call to Do.
type callState struct {
	c       *Conn
	call    *model.Call
	acls    map[string][]zk.ACL
	onCount func(int)
	sess    *session // all ops run in this session
	results []model.OpResult
	*watchdog
}

func (d *callState) giveUp(err error) {
	err = fmt.Errorf("ZooKeeper %s: %w", d.c.address, err)
	d.c.mu.Lock()
	d.c.gaveUp = err
	d.c.mu.Unlock()
	d.sess.end(err)
}

// setsWatch reports whether an op arms a watch.
func (d *callState) setsWatch(op *model.Op) bool { return op.Watch && d.c.opt.OnInput != nil }

// batchable reports whether an op may be read together with others, in one request.
func (d *callState) batchable(i int) bool {
	op := &d.call.Ops[i]
	return op.Kind == model.OpGet && !d.setsWatch(op) && !d.call.Atomic
}

func (d *callState) setFailed(lo, hi int, code model.Code) {
	for i := lo; i < hi; i++ {
		d.results[i] = model.OpResult{Code: code}
		if d.fenced(i) {
			d.results[i].Check = code
		}
	}
}

func (d *callState) fenced(i int) bool {
	return d.call.Fenced && !d.call.Atomic && d.call.Ops[i].Kind.Writes()
}

// split makes requests of some ops. An op that can't be sent gets its result here.
func (d *callState) split(lo, hi int) []*callPart {
	if d.call.Atomic {
		if lo == hi || !d.checkSendable(lo, hi) {
			return nil
		}
		return []*callPart{{start: lo, end: hi}}
	}
	units := make([]*callPart, 0, hi-lo)
	for i := lo; i < hi; i++ {
		if d.checkSendable(i, i+1) {
			units = append(units, &callPart{start: i, end: i + 1})
		}
	}
	return units
}

func (d *callState) checkSendable(lo, hi int) bool {
	var writes []model.Op
	size := 64
	for _, op := range d.call.Ops[lo:hi] {
		if op.Kind.Writes() {
			writes = append(writes, op)
		} else if d.call.Atomic && op.Kind != model.OpCheck {
			d.c.opt.logf("%s: %s cannot be part of a transaction", d.call.Purpose, op.String())
			d.setFailed(lo, hi, model.CodeBadArguments)
			return false
		}
		size += len(d.c.address.Chroot) + len(op.Path) + len(op.Data) + 128
	}
	if size > maxRequestBytes {
		d.c.opt.logf("%s: did not send %s, because it has %d bytes and ZooKeeper accepts only %d", d.call.Purpose, describeOps(d.call.Ops[lo:hi]), size, maxRequestBytes)
		d.setFailed(lo, hi, model.CodeMarshallingError)
		return false
	}
	if len(writes) == 0 {
		return true
	}
	if err := d.c.opt.Gate.Allow(writes...); err != nil {
		d.c.opt.logf("%v", err)
		d.setRejected(lo, hi)
		return false
	}
	return true
}

// setRejected sets the results of ops that the gate refused. Check stays OK: nobody looked at
// the fence.
func (d *callState) setRejected(lo, hi int) {
	for i := lo; i < hi; i++ {
		d.results[i] = model.OpResult{Code: model.CodeReadOnlyMode}
	}
}

// pipeline sends the requests in order, with many in flight, until all are answered.
// Kafka: KafkaZkClient.retryRequestsUntilConnected.
func (d *callState) pipeline(units []*callPart) {
	for len(units) > 0 {
		if d.sess.awaitLink(context.Background()) == nil {
			for _, u := range units {
				d.setFailed(u.start, u.end, model.CodeSessionExpired)
			}
			return
		}
		units = d.sendAll(units)
	}
}

// sendAll sends requests until the link breaks, and returns those that have no answer.
func (d *callState) sendAll(units []*callPart) []*callPart {
	var launched, again []*callPart
	for i, u := range units {
		if d.sess.isDown() {
			again = units[i:]
			break
		}
		u.tries++
		if u.request != nil && u.request.lost && d.c.opt.OnResend != nil {
			d.c.opt.OnResend(Resend{Purpose: d.call.Purpose, Ops: d.call.Ops[u.start:u.end], Attempt: u.tries})
		}
		u.request = d.newRequest(u)
		d.sess.submitInWindow(u.request)
		launched = append(launched, u)
	}
	var lost []*callPart
	var pause time.Duration
	readsOnly := !d.call.Writes() && !d.call.Atomic
	for _, u := range launched {
		<-u.request.done
		switch {
		case readsOnly && !u.request.lost && isReadFailure(u.request.code) && u.failures+1 < maxReadTries:
			u.failures++
			pause = max(pause, d.c.retryPause(u.failures))
			lost = append(lost, u)
		case !u.request.lost:
			d.restart()
			d.storeResults(u)
		case d.c.opt.Gate.mode == gateAdmin && d.call.Writes():
			d.setFailed(u.start, u.end, model.CodeConnectionLoss) // the permit is used up, so it can't be sent again
		default:
			lost = append(lost, u)
		}
	}
	if pause > 0 {
		sleep(d.sess.ctx, pause)
	}
	return append(lost, again...)
}

func (d *callState) newRequest(u *callPart) *clientRequest {
	op := &d.call.Ops[u.start]
	path := model.JoinChroot(d.c.address.Chroot, op.Path)
	switch {
	case d.call.Atomic:
		return newMultiRequest(d.appendMultiOps(u, nil))
	case d.fenced(u.start):
		fence := &zk.CheckVersionRequest{Path: model.JoinChroot(d.c.address.Chroot, model.ControllerEpochPath), Version: d.call.Epoch}
		return newMultiRequest(d.appendMultiOps(u, []any{fence}))
	}
	switch op.Kind {
	case model.OpGet:
		return newGetRequest(path, d.setsWatch(op))
	case model.OpExists:
		return newExistsRequest(path, d.setsWatch(op))
	case model.OpChildren:
		return newChildrenRequest(path, d.setsWatch(op))
	case model.OpCreate:
		return newClientRequest(opCreate, path, false, func(conn *zk.Conn, _ *clientRequest) error {
			_, err := conn.Create(path, op.Data, createFlags(op), d.acl(op.Path))
			return err
		})
	case model.OpSet:
		return newClientRequest(opSetData, path, false, func(conn *zk.Conn, f *clientRequest) error {
			st, err := conn.Set(path, op.Data, op.Version)
			f.setStat(st)
			return err
		})
	default:
		return newClientRequest(opDelete, path, false, func(conn *zk.Conn, _ *clientRequest) error { return conn.Delete(path, op.Version) })
	}
}

func newMultiRequest(requests []any) *clientRequest {
	return newClientRequest(opMulti, "", false, func(conn *zk.Conn, f *clientRequest) error {
		entries, err := conn.Multi(requests...)
		for _, e := range entries {
			if e.Stat != nil {
				f.setStat(e.Stat)
			}
			f.stats = append(f.stats, f.stat)
		}
		return err
	})
}

// appendMultiOps converts the ops of a unit for go-zookeeper's Multi.
func (d *callState) appendMultiOps(u *callPart, list []any) []any {
	for i := u.start; i < u.end; i++ {
		op := &d.call.Ops[i]
		path := model.JoinChroot(d.c.address.Chroot, op.Path)
		switch op.Kind {
		case model.OpCreate:
			list = append(list, &zk.CreateRequest{Path: path, Data: op.Data, Acl: d.acl(op.Path), Flags: createFlags(op)})
		case model.OpSet:
			list = append(list, &zk.SetDataRequest{Path: path, Data: op.Data, Version: op.Version})
		case model.OpDelete:
			list = append(list, &zk.DeleteRequest{Path: path, Version: op.Version})
		case model.OpCheck:
			list = append(list, &zk.CheckVersionRequest{Path: path, Version: op.Version})
		}
	}
	return list
}

func createFlags(op *model.Op) int32 {
	switch {
	case op.Ephemeral:
		return flagEphemeral
	case op.Sequential:
		return flagSequential
	}
	return 0
}

func (d *callState) acl(path string) []zk.ACL {
	if list, ok := d.acls[path]; ok {
		return list
	}
	return d.c.defaultACL(path)
}

// defaultACL is the usual access control list for a new znode. The path is without the chroot.
// Kafka: ZkData.defaultAcls.
func (c *Conn) defaultACL(path string) []zk.ACL {
	if !c.opt.SetACL || path == model.ConsumersPath {
		return zk.WorldACL(zk.PermAll)
	}
	acl := zk.AuthACL(zk.PermAll) // stands for the digest user or the TLS certificate
	if !model.IsSensitivePath(path) {
		acl = append(acl, zk.WorldACL(zk.PermRead)...)
	}
	return acl
}

// storeResults turns the answer to a request into the results of its ops.
func (d *callState) storeResults(u *callPart) {
	f := u.request
	o := f.reply.Load()
	if o != nil && o.code == model.CodeReadOnlyMode {
		d.setRejected(u.start, u.end)
		return
	}
	if f.op != opMulti {
		d.results[u.start] = model.OpResult{Code: f.code, Data: f.data, Stat: f.stat, Children: f.children}
		if f.code != model.CodeOK {
			d.results[u.start] = model.OpResult{Code: f.code}
		} else if f.op == opCreate {
			d.results[u.start].Stat = d.createdStat(u.start, o.zxid)
		}
		return
	}
	fences := 0
	if d.fenced(u.start) {
		fences = 1
	}
	if len(o.entries) != fences+u.end-u.start {
		code := o.code
		if code == model.CodeOK {
			code = model.CodeRuntimeInconsistency
			d.c.opt.logf("ZooKeeper %s: a transaction of %d operations got %d results", d.c.address, fences+u.end-u.start, len(o.entries))
		}
		d.setFailed(u.start, u.end, code)
		return
	}
	for i := u.start; i < u.end; i++ {
		at := fences + i - u.start
		r := model.OpResult{Code: o.entries[at]}
		if fences == 1 {
			r.Check = o.entries[0]
		}
		if r.Code == model.CodeOK && at < len(f.stats) {
			switch d.call.Ops[i].Kind {
			case model.OpSet:
				r.Stat = f.stats[at]
			case model.OpCreate:
				r.Stat = d.createdStat(i, o.zxid)
			}
		}
		d.results[i] = r
	}
}

// createdStat is the part of a new znode's Stat that we know without reading it.
func (d *callState) createdStat(i int, zxid int64) model.Stat {
	st := model.Stat{Czxid: zxid, Mzxid: zxid, Pzxid: zxid}
	if d.call.Ops[i].Ephemeral {
		d.sess.mu.Lock()
		st.EphemeralOwner = d.sess.id
		d.sess.mu.Unlock()
	}
	return st
}

// readMany reads many znodes at once, with multiRead if the server has it.
func (d *callState) readMany(lo, hi int) {
	missing := make([]read, 0, hi-lo)
	for i := lo; i < hi; i++ {
		missing = append(missing, read{path: model.JoinChroot(d.c.address.Chroot, d.call.Ops[i].Path), opIndex: i})
	}
	for attempt := 1; len(missing) > 0; attempt++ {
		l := d.sess.awaitLink(context.Background())
		if l == nil {
			for _, r := range missing {
				d.setFailed(r.opIndex, r.opIndex+1, model.CodeSessionExpired)
			}
			return
		}
		if attempt > 1 && d.c.opt.OnResend != nil {
			d.c.opt.OnResend(Resend{Purpose: fmt.Sprintf("%s (%d reads)", d.call.Purpose, len(missing)), Ops: []model.Op{d.call.Ops[missing[0].opIndex]}, Attempt: attempt})
		}
		missing = d.readOnce(l, missing)
	}
}

// readOnce reads through one link and returns the reads that were not answered.
func (d *callState) readOnce(l *link, reads []read) (lost []read) {
	b := newBulkReader(d.c, d.sess)
	b.queue = reads
	for b.busy() {
		if b.sendBatchesOrWait(l, d.watchdog); b.inFlight == 0 { // the session has ended during the wait
			return append(lost, b.takeQueued()...)
		}
		batches, _ := b.completed.wait(context.Background())
		for _, batch := range batches {
			if !batch.results[0].lost {
				d.restart()
			}
			answered := 0
			for i, r := range batch.reads {
				v := &batch.results[i]
				if v.lost {
					lost = append(lost, r)
					continue
				}
				d.results[r.opIndex] = model.OpResult{Code: v.code, Data: v.data, Stat: v.stat}
				answered++
			}
			if d.onCount != nil {
				d.onCount(answered)
			}
			b.release(batch)
		}
		if len(lost) > 0 && d.sess.isDown() {
			lost = append(lost, b.takeQueued()...)
		}
	}
	return lost
}
