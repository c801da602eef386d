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
	Refused         Type = -1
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
	CreateSession: "createSession", CloseSession: "closeSession", Refused: "error", Create: "create", Delete: "delete",
	SetData: "setData", SetACL: "setACL", Check: "check", Multi: "multi", Create2: "create2", Reconfig: "reconfig",
	CreateContainer: "createContainer", DeleteContainer: "deleteContainer", CreateTTL: "createTTL",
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

	Ops     []Op       // one, or those of a Multi; none for Refused and sessions
	Failed  bool       // nothing was changed: a Refused, or a Multi with one inside
	Code    model.Code // why a Refused failed
	Timeout int32      // ms, of CreateSession

	// Ephemeral lists the znodes that CloseSession deletes. Before ZooKeeper 3.6 the log does
	// not have them; then Replay adds those that it knows of.
	Ephemeral []string

	// Doubt says why the transaction may not be part of the cluster's history, or is "".
	Doubt AnomalyKind

	digest    uint64 // of the whole tree after it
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
	// is how many children the parent has ever had, or -1 for one more than before.
	Version int32
	Code    model.Code // of a Refused
}

const txnHeaderBytes = 32

// decodeTxn decodes the bytes of a record.
func decodeTxn(b []byte) (*Txn, error) {
	d := jute.NewDecoder(b)
	t := &Txn{Session: d.Int64(), Cxid: d.Int32(), Zxid: d.Int64(), Time: d.Int64(), Type: Type(d.Int32())}
	switch t.Type {
	case CreateSession:
		t.Timeout = d.Int32()
	case CloseSession:
		t.Ephemeral = decodeEphemeralPaths(d)
	case Refused:
		t.Failed, t.Code = true, model.Code(d.Int32())
	case Multi:
		decodeMulti(d, t)
	default:
		t.Ops = []Op{decodeOp(d, t.Type)}
	}
	if d.Err() == nil && d.Left() == 12 { // ZooKeeper 3.6 and later
		version := d.Int32()
		t.digest, t.hasDigest = uint64(d.Int64()), version == digestVersion
	}
	if d.Left() != 0 {
		d.Fail(jute.ErrLength)
	}
	if d.Err() != nil {
		return nil, fmt.Errorf("transaction 0x%x (%s) cannot be decoded: %w", t.Zxid, t.Type, d.Err())
	}
	return t, nil
}

// decodeEphemeralPaths reads the paths at the end of a session. Some releases and settings write none, so
// bytes that are no list of paths are left for the digest.
func decodeEphemeralPaths(d *jute.Decoder) []string {
	list := jute.NewDecoder(d.Rest())
	var paths []string
	for range list.Count(1) {
		if paths = append(paths, decodePath(list)); list.Err() != nil {
			return nil
		}
	}
	if left := list.Left(); list.Err() != nil || list.Offset() == 0 || left != 0 && left != 12 {
		return nil
	}
	d.Bytes(int(list.Offset()))
	return paths
}

// decodeMulti reads the parts of a transaction. If one failed, none took effect.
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
		op.Path, op.Data, op.ACL = decodePath(d), d.Buffer(), d.ACL()
		if kind == Create || kind == Create2 {
			op.Ephemeral = d.Bool()
		}
		op.Version = -1
		if d.Left() > 0 {
			op.Version = d.Int32()
		}
		if kind == CreateTTL {
			op.TTL = d.Int64()
		}
	case Delete, DeleteContainer:
		op.Path = decodePath(d)
	case SetData, Reconfig:
		op.Path, op.Data, op.Version = decodePath(d), d.Buffer(), d.Int32()
	case SetACL:
		op.Path, op.ACL, op.Version = decodePath(d), d.ACL(), d.Int32()
	case Check:
		op.Path, op.Version = decodePath(d), d.Int32()
	case Refused:
		op.Code = model.Code(d.Int32())
	default:
		d.Fail(fmt.Errorf("%s is not known", kind))
	}
	return op
}

// zxidOf reads the zxid of a record without decoding the rest.
func zxidOf(b []byte) int64 { return int64(binary.BigEndian.Uint64(b[12:])) }

// decodePath reads a znode's path, which must begin with a slash.
func decodePath(d *jute.Decoder) string {
	path := d.Text()
	if path == "" || path[0] != '/' {
		d.Fail(fmt.Errorf("%q is not a path", path))
	}
	return path
}
