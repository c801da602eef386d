package zkwatch

import (
	"context"
	"fmt"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/model"
	"kstate/model/znode"
)

// maxRequestBytes is the largest request that a server accepts with the default jute.maxbuffer. A
// larger one makes the server close the connection, and we would resend it forever.
const maxRequestBytes = 1048575

// Generous allowances for everything in a request other than its paths and data.
const (
	requestOverheadBytes = 64
	opOverheadBytes      = 128
)

// A callPart is the part of a call that is sent as one ZooKeeper request. It is a single operation,
// a fenced write or a transaction.
type callPart struct {
	start, end int            // the part consists of Call.Ops[start:end]
	request    *clientRequest // the latest attempt; nil before the first
	tries      int
	failures   int // for a read, the number of responses with a retriable error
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
// times before the code is returned. An OpCheck is allowed only in an Atomic call, and a read only
// outside one. Otherwise the request isn't sent, and its result is BADARGUMENTS.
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

// do implements Do and its variants. acls overrides the ACLs of new znodes, by path. Both acls and
// onCount may be nil.
func (c *Conn) do(call *model.Call, acls map[string][]zk.ACL, onCount func(int)) model.Result {
	d := &callState{
		c:       c,
		sess:    c.session(),
		call:    call,
		acls:    acls,
		onCount: onCount,
		results: make([]model.OpResult, len(call.Ops)),
	}
	d.watchdog = c.newWatchdog(d.giveUp)
	defer d.watchdog.stop()

	// Runs of two or more plain gets are read in bulk. The operations between them are pipelined.
	for start := 0; start < len(call.Ops); {
		end := start
		if d.startsBatch(start) {
			for end < len(call.Ops) && d.batchable(end) {
				end++
			}
			d.readMany(start, end)
		} else {
			for end < len(call.Ops) && !d.startsBatch(end) {
				end++
			}
			d.pipeline(d.split(start, end))
		}
		start = end
	}
	return model.Result{At: time.Now().UnixMilli(), Ops: d.results}
}

// A callState holds the state of one call to Do. Its methods identify operations by their indexes
// in call.Ops, which are also their indexes in results.
type callState struct {
	c        *Conn
	sess     *session // all operations run in this session
	watchdog *watchdog

	call    *model.Call
	acls    map[string][]zk.ACL
	onCount func(int)
	results []model.OpResult
}

// giveUp ends the session because ZooKeeper has stopped responding, which fails the remaining operations.
func (d *callState) giveUp(err error) {
	err = fmt.Errorf("ZooKeeper %s: %w", d.c.address, err)
	d.c.mu.Lock()
	d.c.gaveUp = err
	d.c.mu.Unlock()
	d.sess.end(err)
}

// setsWatch reports whether op sets a watch. Without OnInput, nobody would receive its event.
func (d *callState) setsWatch(op *model.Op) bool { return op.Watch && d.c.opt.OnInput != nil }

// batchable reports whether operation i may share a request with other reads.
func (d *callState) batchable(i int) bool {
	op := &d.call.Ops[i]
	return op.Kind == model.OpGet && !d.setsWatch(op) && !d.call.Atomic
}

// startsBatch reports whether operation i and the next one are both batchable.
func (d *callState) startsBatch(i int) bool {
	return i+1 < len(d.call.Ops) && d.batchable(i) && d.batchable(i+1)
}

// fenced reports whether operation i is sent in a transaction with a check of the controller epoch.
func (d *callState) fenced(i int) bool {
	return d.call.Fenced && !d.call.Atomic && d.call.Ops[i].Kind.Writes()
}

// setFailed fails a range of operations, and their epoch checks, with code.
func (d *callState) setFailed(start, end int, code model.Code) {
	for i := start; i < end; i++ {
		d.results[i] = model.OpResult{Code: code}
		if d.fenced(i) {
			d.results[i].Check = code
		}
	}
}

// setRejected fails a range of operations that the gate has rejected. Their Check stays OK, because
// the epoch wasn't checked.
func (d *callState) setRejected(start, end int) {
	for i := start; i < end; i++ {
		d.results[i] = model.OpResult{Code: model.CodeReadOnlyMode}
	}
}

// split divides a range of operations into parts, one for each request. Operations that can't be
// sent are left out, and get their results here.
func (d *callState) split(start, end int) []*callPart {
	if d.call.Atomic {
		if start == end || !d.acceptOrFail(start, end) {
			return nil
		}
		return []*callPart{{start: start, end: end}}
	}

	parts := make([]*callPart, 0, end-start)
	for i := start; i < end; i++ {
		if d.acceptOrFail(i, i+1) {
			parts = append(parts, &callPart{start: i, end: i + 1})
		}
	}
	return parts
}

// acceptOrFail returns true if a range of operations may be sent as one request. Otherwise it logs
// the reason, fails the operations and returns false.
func (d *callState) acceptOrFail(start, end int) bool {
	ops := d.call.Ops[start:end]

	var writes []model.Op
	size := requestOverheadBytes
	for _, op := range ops {
		isCheck := op.Kind == model.OpCheck
		switch {
		case op.Kind.Writes():
			writes = append(writes, op)
		case op.Kind > model.OpCheck:
			d.c.opt.logf("%s: there is no operation of kind %d", d.call.Purpose, op.Kind)
			d.setFailed(start, end, model.CodeBadArguments)
			return false
		case d.call.Atomic && !isCheck:
			d.c.opt.logf("%s: %s cannot be part of a transaction", d.call.Purpose, op.String())
			d.setFailed(start, end, model.CodeBadArguments)
			return false
		case !d.call.Atomic && isCheck:
			d.c.opt.logf("%s: %s must be part of a transaction", d.call.Purpose, op.String())
			d.setFailed(start, end, model.CodeBadArguments)
			return false
		}
		size += len(d.c.address.Chroot) + len(op.Path) + len(op.Data) + opOverheadBytes
	}

	if size > maxRequestBytes {
		d.c.opt.logf("%s: did not send %s, because it has %d bytes and ZooKeeper accepts only %d",
			d.call.Purpose, describeOps(ops), size, maxRequestBytes)
		d.setFailed(start, end, model.CodeMarshallingError)
		return false
	}

	if len(writes) == 0 {
		return true
	}
	if err := d.c.opt.Gate.Allow(writes...); err != nil {
		d.c.opt.logf("%v", err)
		d.setRejected(start, end)
		return false
	}
	return true
}

// pipeline sends the parts in order, with many in flight, and retries until all have a result.
// Kafka: KafkaZkClient.retryRequestsUntilConnected.
func (d *callState) pipeline(parts []*callPart) {
	for len(parts) > 0 {
		if d.sess.awaitLink(context.Background()) == nil {
			for _, part := range parts {
				d.setFailed(part.start, part.end, model.CodeSessionExpired)
			}
			return
		}

		sent, unsent := d.sendWhileConnected(parts)
		retry := d.awaitResults(sent)
		parts = append(retry, unsent...)
	}
}

// sendWhileConnected sends parts until the connection breaks. It doesn't wait for their responses.
func (d *callState) sendWhileConnected(parts []*callPart) (sent, unsent []*callPart) {
	for i, part := range parts {
		if d.sess.isDown() {
			return parts[:i], parts[i:]
		}

		part.tries++
		wasLost := part.request != nil && part.request.lost
		if wasLost && d.c.opt.OnResend != nil {
			d.c.opt.OnResend(Resend{
				Purpose: d.call.Purpose,
				Ops:     d.call.Ops[part.start:part.end],
				Attempt: part.tries,
			})
		}
		part.request = d.newRequest(part)
		d.sess.submitInWindow(part.request)
	}
	return parts, nil
}

// awaitResults waits for the responses to the sent parts and stores their results. It returns the
// parts that must be sent again. If a failed read is among them, it first pauses for the backoff.
func (d *callState) awaitResults(sent []*callPart) (retry []*callPart) {
	readOnlyCall := !d.call.Writes() && !d.call.Atomic
	var backoff time.Duration

	for _, part := range sent {
		req := part.request
		<-req.done

		switch {
		case req.lost && d.c.opt.Gate.mode == gateAdmin && d.call.Writes():
			// The write has used up its permit, so it can't be sent again.
			d.setFailed(part.start, part.end, model.CodeConnectionLoss)
		case req.lost:
			retry = append(retry, part)
		case readOnlyCall && isReadFailure(req.code) && part.failures+1 < maxReadTries:
			part.failures++
			backoff = max(backoff, d.c.retryPause(part.failures))
			retry = append(retry, part)
		default:
			d.watchdog.restart()
			d.storeResults(part)
		}
	}

	if backoff > 0 {
		sleep(d.sess.ctx, backoff)
	}
	return retry
}

// newRequest returns the request that executes part.
func (d *callState) newRequest(part *callPart) *clientRequest {
	if d.call.Atomic {
		return newMultiRequest(d.appendMultiOps(nil, part))
	}
	if d.fenced(part.start) {
		epochCheck := &zk.CheckVersionRequest{Path: d.c.joinChroot(znode.ControllerEpochPath), Version: d.call.Epoch}
		return newMultiRequest(d.appendMultiOps([]any{epochCheck}, part))
	}

	op := &d.call.Ops[part.start]
	path := d.c.joinChroot(op.Path)
	switch op.Kind {
	case model.OpGet:
		return newGetRequest(path, d.setsWatch(op))
	case model.OpExists:
		return newExistsRequest(path, d.setsWatch(op))
	case model.OpChildren:
		return newChildrenRequest(path, d.setsWatch(op))
	case model.OpCreate:
		return newCreateRequest(path, op.Data, createFlags(op), d.acl(op.Path))
	case model.OpSet:
		return newSetRequest(path, op.Data, op.Version)
	default: // OpDelete, because acceptOrFail has rejected all other kinds.
		return newDeleteRequest(path, op.Version)
	}
}

// appendMultiOps appends part's operations to ops, in the form that go-zookeeper's Multi takes.
func (d *callState) appendMultiOps(ops []any, part *callPart) []any {
	for i := part.start; i < part.end; i++ {
		op := &d.call.Ops[i]
		path := d.c.joinChroot(op.Path)
		switch op.Kind {
		case model.OpCreate:
			ops = append(ops, &zk.CreateRequest{Path: path, Data: op.Data, Acl: d.acl(op.Path), Flags: createFlags(op)})
		case model.OpSet:
			ops = append(ops, &zk.SetDataRequest{Path: path, Data: op.Data, Version: op.Version})
		case model.OpDelete:
			ops = append(ops, &zk.DeleteRequest{Path: path, Version: op.Version})
		case model.OpCheck:
			ops = append(ops, &zk.CheckVersionRequest{Path: path, Version: op.Version})
		}
	}
	return ops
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

// acl returns the ACL for a znode that the call creates. The path excludes the chroot.
func (d *callState) acl(path string) []zk.ACL {
	if override, ok := d.acls[path]; ok {
		return override
	}
	return d.c.defaultACL(path)
}

// defaultACL returns the usual ACL for a new znode. The path excludes the chroot.
// Kafka: ZkData.defaultAcls.
func (c *Conn) defaultACL(path string) []zk.ACL {
	if !c.opt.SetACL || path == znode.ConsumersPath {
		return zk.WorldACL(zk.PermAll)
	}

	acl := zk.AuthACL(zk.PermAll) // the server substitutes the connection's authenticated identities
	if !znode.IsSensitivePath(path) {
		acl = append(acl, zk.WorldACL(zk.PermRead)...)
	}
	return acl
}

// storeResults converts the response to part's request into the results of its operations.
func (d *callState) storeResults(part *callPart) {
	req := part.request
	reply := req.reply.Load()

	switch {
	case reply != nil && reply.code == model.CodeReadOnlyMode:
		d.setRejected(part.start, part.end)
	case req.op == opMulti:
		d.storeMultiResults(part, reply)
	case req.code != model.CodeOK:
		d.results[part.start] = model.OpResult{Code: req.code}
	case req.op == opCreate:
		d.results[part.start] = model.OpResult{Stat: d.createdStat(part.start, reply.zxid)}
	default:
		d.results[part.start] = model.OpResult{Data: req.data, Stat: req.stat, Children: req.children}
	}
}

// storeMultiResults is storeResults for a transaction or a fenced write.
func (d *callState) storeMultiResults(part *callPart, reply *replyInfo) {
	// The response has an entry for each operation, after one for the epoch check if there is one.
	fenced := d.fenced(part.start)
	firstOpEntry := 0
	if fenced {
		firstOpEntry = 1
	}

	// There are no entries if the request failed as a whole.
	wantEntries := firstOpEntry + part.end - part.start
	if len(reply.entries) != wantEntries {
		code := reply.code
		if code == model.CodeOK {
			code = model.CodeRuntimeInconsistency
			d.c.opt.logf("ZooKeeper %s: a transaction of %d operations got %d results",
				d.c.address, wantEntries, len(reply.entries))
		}
		d.setFailed(part.start, part.end, code)
		return
	}

	stats := part.request.stats
	for i := part.start; i < part.end; i++ {
		entry := firstOpEntry + i - part.start
		result := model.OpResult{Code: reply.entries[entry]}
		if fenced {
			result.Check = reply.entries[0]
		}
		if result.Code == model.CodeOK && entry < len(stats) {
			switch d.call.Ops[i].Kind {
			case model.OpSet:
				result.Stat = stats[entry]
			case model.OpCreate:
				result.Stat = d.createdStat(i, reply.zxid)
			}
		}
		d.results[i] = result
	}
}

// createdStat returns the Stat of the znode that operation i has created, as far as it is known
// without reading the znode.
func (d *callState) createdStat(i int, zxid int64) model.Stat {
	st := model.Stat{Czxid: zxid, Mzxid: zxid, Pzxid: zxid}
	if d.call.Ops[i].Ephemeral {
		d.sess.mu.Lock()
		st.EphemeralOwner = d.sess.id
		d.sess.mu.Unlock()
	}
	return st
}

// readMany executes a range of gets in bulk, with multiRead if the server supports it.
func (d *callState) readMany(start, end int) {
	remaining := make([]read, 0, end-start)
	for i := start; i < end; i++ {
		remaining = append(remaining, read{path: d.c.joinChroot(d.call.Ops[i].Path), opIndex: i})
	}

	for attempt := 1; len(remaining) > 0; attempt++ {
		l := d.sess.awaitLink(context.Background())
		if l == nil {
			for _, r := range remaining {
				d.setFailed(r.opIndex, r.opIndex+1, model.CodeSessionExpired)
			}
			return
		}

		if attempt > 1 && d.c.opt.OnResend != nil {
			d.c.opt.OnResend(Resend{
				Purpose: fmt.Sprintf("%s (%d reads)", d.call.Purpose, len(remaining)),
				Ops:     []model.Op{d.call.Ops[remaining[0].opIndex]},
				Attempt: attempt,
			})
		}
		remaining = d.readOnce(l, remaining)
	}
}

// readOnce executes reads on the connection l, and returns the ones that got no response.
func (d *callState) readOnce(l *link, reads []read) (lost []read) {
	b := newBulkReader(d.c, d.sess)
	b.queue = reads

	for b.busy() {
		b.sendBatchesOrWait(l, d.watchdog)
		if b.inFlight == 0 {
			// Nothing was sent, because the session ended during the wait for the rate limit.
			return append(lost, b.takeQueued()...)
		}

		batches, _ := b.completed.wait(context.Background())
		for _, batch := range batches {
			lost = append(lost, d.storeBatch(batch)...)
			b.release(batch)
		}
		if len(lost) > 0 && d.sess.isDown() {
			lost = append(lost, b.takeQueued()...)
		}
	}
	return lost
}

// storeBatch stores the results of a completed batch, and returns its reads that got no response.
func (d *callState) storeBatch(b batch) (lost []read) {
	if b.gotResponse() {
		d.watchdog.restart()
	}

	for i, r := range b.reads {
		res := &b.results[i]
		if res.lost {
			lost = append(lost, r)
			continue
		}
		d.results[r.opIndex] = model.OpResult{Code: res.code, Data: res.data, Stat: res.stat}
	}

	if d.onCount != nil {
		d.onCount(len(b.reads) - len(lost))
	}
	return lost
}
