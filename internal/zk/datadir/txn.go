package datadir

import (
	"encoding/binary"
	"fmt"

	"kstate/internal/zk/jute"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Type is the ZooKeeper opcode of a transaction or of one operation within it.
type Type int32

// The types of transactions. ZooKeeper: ZooDefs.OpCode.
const (
	CreateSession   Type = -10
	CloseSession    Type = -11
	Refused         Type = -1 // a request that the server rejected; ZooKeeper calls it "error"
	Create          Type = 1
	Delete          Type = 2
	SetData         Type = 5
	SetACL          Type = 7
	Check           Type = 13
	Multi           Type = 14
	Create2         Type = 15
	Reconfig        Type = 16
	CreateContainer Type = 19
	DeleteContainer Type = 20
	CreateTTL       Type = 21
)

var typeNames = map[Type]string{
	CreateSession:   "createSession",
	CloseSession:    "closeSession",
	Refused:         "error",
	Create:          "create",
	Delete:          "delete",
	SetData:         "setData",
	SetACL:          "setACL",
	Check:           "check",
	Multi:           "multi",
	Create2:         "create2",
	Reconfig:        "reconfig",
	CreateContainer: "createContainer",
	DeleteContainer: "deleteContainer",
	CreateTTL:       "createTTL",
}

// String returns ZooKeeper's name for the type.
func (t Type) String() string {
	if name, ok := typeNames[t]; ok {
		return name
	}
	return fmt.Sprintf("type %d", int32(t))
}

// A Txn is a transaction read from a ZooKeeper transaction log.
type Txn struct {
	Zxid    int64
	Session int64
	Cxid    int32 // number of the request in its session; 0 if the server itself made it
	Time    int64 // ms since 1970, by the clock of the leader
	Type    Type

	Ops     []Op       // the single operation, or those of a Multi; empty for Refused and the session types
	Failed  bool       // nothing was changed, because the type is Refused or a Multi contains a Refused
	Code    model.Code // for Refused: the error that the client got
	Timeout int32      // for CreateSession: the session's timeout, in milliseconds

	// Ephemeral lists the znodes that CloseSession deletes. Before ZooKeeper 3.6 the log does
	// not have them; then Replay adds those that it knows of.
	Ephemeral []string

	// Doubt is Undecided or Lost if the transaction may not be part of the cluster's history, and
	// otherwise empty.
	Doubt AnomalyKind

	digest    uint64 // of the whole tree after the transaction
	hasDigest bool
}

// An Op is a single operation in a transaction, such as a change to one znode or a version check.
type Op struct {
	Type      Type
	Path      string
	Data      []byte // nil for null data
	ACL       []znodes.Permission
	Ephemeral bool
	TTL       int64 // ms

	// Version is the version after the change, of the data or of the ACL. For a creation, it
	// is how many children the parent has ever had, or nextChildCount (-1) if the log doesn't say.
	Version int32
	Code    model.Code // for Refused: the error
}

// A record's body has a header, then fields that depend on the type, and from ZooKeeper 3.6 on
// possibly a digest. The header holds the session, cxid, zxid, time and type.
const (
	txnHeaderBytes = 32
	zxidOffset     = 12    // in the header
	digestBytes    = 4 + 8 // version and value
)

// nextChildCount, as the Version of a creation, means one more child than the parent has had so far.
const nextChildCount = -1

// decodeTxn decodes the body of a record.
func decodeTxn(b []byte) (*Txn, error) {
	d := jute.NewDecoder(b)
	t := &Txn{Session: d.Int64(), Cxid: d.Int32(), Zxid: d.Int64(), Time: d.Int64(), Type: Type(d.Int32())}
	switch t.Type {
	case CreateSession:
		t.Timeout = d.Int32()
	case CloseSession:
		t.Ephemeral = decodeEphemeralPaths(d)
	case Refused:
		t.Failed = true
		t.Code = model.Code(d.Int32())
	case Multi:
		decodeMulti(d, t)
	default:
		t.Ops = []Op{decodeOp(d, t.Type)}
	}

	if d.Err() == nil && d.Left() == digestBytes {
		t.hasDigest = d.Int32() == digestVersion
		t.digest = uint64(d.Int64())
	}
	if d.Left() != 0 {
		d.Fail(jute.ErrLength)
	}
	if d.Err() != nil {
		return nil, fmt.Errorf("transaction 0x%x (%s) cannot be decoded: %w", t.Zxid, t.Type, d.Err())
	}
	return t, nil
}

// decodeEphemeralPaths reads the paths that a CloseSession deletes. Some releases and settings write
// no list, and nothing marks its absence. So it tries a second decoder first, and consumes the bytes
// only if they form a list of paths that is followed by a digest or by nothing.
func decodeEphemeralPaths(d *jute.Decoder) []string {
	trial := jute.NewDecoder(d.Rest())
	var paths []string
	for range trial.Count(1) {
		paths = append(paths, decodePath(trial))
		if trial.Err() != nil {
			return nil
		}
	}

	endsProperly := trial.Left() == 0 || trial.Left() == digestBytes
	if trial.Err() != nil || trial.Offset() == 0 || !endsProperly {
		return nil
	}
	d.Bytes(int(trial.Offset()))
	return paths
}

// decodeMulti reads the operations of a Multi. If one failed, none took effect.
func decodeMulti(d *jute.Decoder, t *Txn) {
	for range d.Count(1) {
		kind := Type(d.Int32())
		body := d.Bytes(int(d.Int32()))
		if d.Err() != nil {
			return
		}
		part := jute.NewDecoder(body)
		op := decodeOp(part, kind)
		if part.Err() != nil {
			d.Fail(part.Err())
			return
		}
		t.Ops = append(t.Ops, op)
		t.Failed = t.Failed || kind == Refused
	}
}

func decodeOp(d *jute.Decoder, kind Type) Op {
	op := Op{Type: kind}
	switch kind {
	case Create, Create2, CreateContainer, CreateTTL:
		op.Path = decodePath(d)
		op.Data = d.Buffer()
		op.ACL = d.ACL()
		if kind == Create || kind == Create2 {
			op.Ephemeral = d.Bool()
		}
		op.Version = nextChildCount
		if d.Left() > 0 { // old logs lack this field
			op.Version = d.Int32()
		}
		if kind == CreateTTL {
			op.TTL = d.Int64()
		}
	case Delete, DeleteContainer:
		op.Path = decodePath(d)
	case SetData, Reconfig:
		op.Path = decodePath(d)
		op.Data = d.Buffer()
		op.Version = d.Int32()
	case SetACL:
		op.Path = decodePath(d)
		op.ACL = d.ACL()
		op.Version = d.Int32()
	case Check:
		op.Path = decodePath(d)
		op.Version = d.Int32()
	case Refused:
		op.Code = model.Code(d.Int32())
	default:
		d.Fail(fmt.Errorf("%s is not known", kind))
	}
	return op
}

// zxidOf reads the zxid of a record without decoding the rest.
func zxidOf(b []byte) int64 { return int64(binary.BigEndian.Uint64(b[zxidOffset:])) }

// decodePath reads a znode's path, which must begin with a slash.
func decodePath(d *jute.Decoder) string {
	path := d.Text()
	if path == "" || path[0] != '/' {
		d.Fail(fmt.Errorf("%q is not a path", path))
	}
	return path
}
