package server

import "kstate/internal/zk/jute"

// A request is a decoded client request. The fields after op are set only for the operations that
// have them.
type request struct {
	xid int32 // chosen by the client, and repeated in the reply
	op  OpCode

	path  string
	watch bool     // exists, getData, getChildren: also set a one-time watch
	mode  int32    // addWatch: the mode; checkWatches and removeWatches: the watcher type
	ops   []Op     // a single write, or those of a multi
	reads []readOp // multiRead

	scheme     string // auth
	credential []byte // auth

	saved savedWatches // setWatches
}

// savedWatches lists the watches that a client had before it reconnected.
type savedWatches struct {
	lastZxid              int64    // the last transaction that the client has seen
	data, exist, child    []string // paths with one-time watches
	persistent, recursive []string // only in setWatches2
}

type readOp struct {
	op   OpCode
	path string
}

// decodeRequest reads the body of a request and ignores any bytes after it. It returns
// Unimplemented if the operation is unknown, and MarshallingError if the body is too
// short or malformed.
func decodeRequest(r *request, body []byte) Code {
	d := jute.NewDecoder(body)
	switch r.op {
	case OpPing, OpWhoAmI, OpCloseSession:
		// These have no body.
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL, OpDelete, OpSetData, OpSetACL, OpCheck:
		r.ops = []Op{decodeOp(d, r.op)}
		r.path = r.ops[0].Path
	case OpExists, OpGetData, OpGetChildren, OpGetChildren2:
		r.path = d.NonNullText()
		r.watch = d.Bool()
	case OpGetACL, OpSync, OpCountChildren:
		r.path = d.NonNullText()
	case OpGetEphemerals:
		r.path = d.Text()
	case OpCheckWatches, OpRemoveWatches, OpAddWatch:
		r.path = d.NonNullText()
		r.mode = d.Int32()
	case OpMulti:
		decodeMulti(d, r)
	case OpMultiRead:
		decodeMultiRead(d, r)
	case OpReconfig:
		d.Text()  // joining servers
		d.Text()  // leaving servers
		d.Text()  // new members
		d.Int64() // current config ID
	case OpAuth:
		d.Int32() // type, which ZooKeeper doesn't use
		r.scheme = d.NonNullText()
		r.credential = d.Buffer()
	case OpSetWatches, OpSetWatches2:
		r.saved = decodeSavedWatches(d, r.op)
	case OpSASL:
		if token := d.Buffer(); token == nil {
			d.Fail(errMalformed)
		}
	default:
		return Unimplemented
	}

	if d.Err() != nil {
		return MarshallingError
	}
	return OK
}

func decodeSavedWatches(d *jute.Decoder, op OpCode) savedWatches {
	saved := savedWatches{
		lastZxid: d.Int64(),
		data:     decodeTexts(d),
		exist:    decodeTexts(d),
		child:    decodeTexts(d),
	}
	if op == OpSetWatches2 {
		saved.persistent = decodeTexts(d)
		saved.recursive = decodeTexts(d)
	}
	return saved
}

// decodeOp reads the body of a write.
func decodeOp(d *jute.Decoder, kind OpCode) Op {
	op := Op{Kind: kind, Path: d.NonNullText()}
	switch kind {
	case OpDelete, OpCheck:
		op.Version = d.Int32()
	case OpSetData:
		op.Data = d.Buffer()
		op.Version = d.Int32()
	case OpSetACL:
		op.ACL = decodeACL(d)
		op.Version = d.Int32()
	default: // one of the creates
		op.Data = d.Buffer()
		op.ACL = decodeACL(d)
		op.Flags = d.Int32()
		if kind == OpCreateTTL {
			op.TTLMillis = d.Int64()
		}
	}
	return op
}

// decodeMultiHeader reads the header of the next operation in a multi. At the end of the list or
// after an error, more is false.
func decodeMultiHeader(d *jute.Decoder) (op OpCode, more bool) {
	op = OpCode(d.Int32())
	done := d.Bool()
	d.Int32() // error code, which matters only in replies
	return op, !done && d.Err() == nil
}

func decodeMulti(d *jute.Decoder, r *request) {
	for {
		kind, more := decodeMultiHeader(d)
		if !more {
			return
		}
		switch kind {
		case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL, OpDelete, OpSetData, OpCheck:
			r.ops = append(r.ops, decodeMultiOp(d, kind))
		default:
			d.Fail(errMalformed)
			return
		}
	}
}

// decodeMultiOp reads one write of a multi. Unlike in a single request, the flags decide
// whether a create makes a container or a TTL znode, not the operation.
func decodeMultiOp(d *jute.Decoder, kind OpCode) Op {
	op := decodeOp(d, kind)
	isCreate := kind == OpCreate || kind == OpCreate2 || kind == OpCreateContainer || kind == OpCreateTTL
	if !isCreate {
		return op
	}

	switch {
	case !knownFlags(op.Flags):
		// A createTTL with unknown flags is rejected only later, when it is executed.
		if kind != OpCreateTTL {
			d.Fail(errMalformed)
		}
	case op.Flags == Container:
		op.Kind = OpCreateContainer
	case op.Flags == PersistentTTL || op.Flags == SequentialTTL:
		op.Kind = OpCreateTTL
		if kind != OpCreateTTL { // the request has no field for the TTL
			d.Fail(errMalformed)
		}
	case kind == OpCreateTTL:
		op.Kind = OpCreate
	}
	return op
}

func decodeMultiRead(d *jute.Decoder, r *request) {
	for {
		kind, more := decodeMultiHeader(d)
		if !more {
			return
		}
		if kind != OpGetData && kind != OpGetChildren {
			d.Fail(errMalformed)
			return
		}
		r.reads = append(r.reads, readOp{op: kind, path: d.NonNullText()})
		d.Bool() // the watch flag, which multiRead ignores
	}
}

// hookRequest returns what an Intercept hook learns about the request.
func (r *request) hookRequest(session int64, peer string) Request {
	q := Request{Session: session, Peer: peer, Op: r.op, Ops: r.ops}
	if r.path != "" && r.ops == nil {
		q.Paths = []string{r.path}
	}
	for _, read := range r.reads {
		q.Paths = append(q.Paths, read.path)
	}
	return q
}
