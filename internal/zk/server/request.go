package server

import "kstate/internal/zk/jute"

// A request is a decoded client request.
type request struct {
	xid    int32
	op     OpCode
	path   string
	watch  bool
	mode   int32      // addWatch: the mode; checkWatches and removeWatches: the type
	ops    []Op       // writes
	reads  []readOp   // multiRead
	scheme string     // auth
	blob   []byte     // auth
	since  int64      // setWatches
	rearm  [][]string // setWatches: paths by kind: data, exist, child, persistent, recursive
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
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL, OpDelete, OpSetData, OpSetACL, OpCheck:
		r.ops = []Op{decodeOp(d, r.op)}
		r.path = r.ops[0].Path
	case OpExists, OpGetData, OpGetChildren, OpGetChildren2:
		r.path, r.watch = d.NonNullText(), d.Bool()
	case OpGetACL, OpSync, OpCountChildren:
		r.path = d.NonNullText()
	case OpGetEphemerals:
		r.path = d.Text()
	case OpCheckWatches, OpRemoveWatches, OpAddWatch:
		r.path, r.mode = d.NonNullText(), d.Int32()
	case OpMulti:
		decodeMulti(d, r)
	case OpMultiRead:
		decodeMultiRead(d, r)
	case OpReconfig:
		d.Text()
		d.Text()
		d.Text()
		d.Int64()
	case OpAuth:
		d.Int32()
		r.scheme, r.blob = d.NonNullText(), d.Buffer()
	case OpSetWatches, OpSetWatches2:
		r.since = d.Int64()
		lists := 3
		if r.op == OpSetWatches2 {
			lists = 5
		}
		for range lists {
			r.rearm = append(r.rearm, decodeTexts(d))
		}
	case OpSASL:
		if d.Buffer() == nil {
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

// decodeOp reads the body of a write.
func decodeOp(d *jute.Decoder, kind OpCode) Op {
	op := Op{Kind: kind, Path: d.NonNullText()}
	switch kind {
	case OpDelete, OpCheck:
		op.Version = d.Int32()
	case OpSetData:
		op.Data, op.Version = d.Buffer(), d.Int32()
	case OpSetACL:
		op.ACL, op.Version = decodeACL(d), d.Int32()
	default:
		op.Data, op.ACL, op.Flags = d.Buffer(), decodeACL(d), d.Int32()
		if kind == OpCreateTTL {
			op.TTLMillis = d.Int64()
		}
	}
	return op
}

// decodeMultiHeader reads the header of the next operation in a multi. It returns false at the
// end.
func decodeMultiHeader(d *jute.Decoder) (OpCode, bool) {
	op, done := OpCode(d.Int32()), d.Bool()
	d.Int32()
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
	switch kind {
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL:
		switch {
		case !knownFlags(op.Flags):
			if kind != OpCreateTTL { // an unknown flag of createTTL is refused later, when its turn comes
				d.Fail(errMalformed)
			}
		case op.Flags == Container:
			op.Kind = OpCreateContainer
		case op.Flags == PersistentTTL || op.Flags == SequentialTTL:
			op.Kind = OpCreateTTL
			if kind != OpCreateTTL {
				d.Fail(errMalformed)
			}
		case kind == OpCreateTTL:
			op.Kind = OpCreate
		}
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
		d.Bool()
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
