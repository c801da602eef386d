package datadir

import (
	"encoding/binary"
	"fmt"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Type is what a transaction or a part of it does.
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

// String is ZooKeeper's name of the type.
func (t Type) String() string {
	if name, ok := typeNames[t]; ok {
		return name
	}
	return fmt.Sprintf("type %d", int32(t))
}

// Txn is a transaction in a log.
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

// Op is a change of one znode, or a condition.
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

const headerLength = 32

// decodeTxn decodes the bytes of a record.
func decodeTxn(b []byte) (*Txn, error) {
	d := &decoder{buf: b}
	t := &Txn{Session: d.int64(), Cxid: d.int32(), Zxid: d.int64(), Time: d.int64(), Type: Type(d.int32())}
	switch t.Type {
	case CreateSession:
		t.Timeout = d.int32()
	case CloseSession:
		t.Ephemeral = d.closed()
	case Refused:
		t.Failed, t.Code = true, model.Code(d.int32())
	case Multi:
		d.multi(t)
	default:
		t.Ops = []Op{d.op(t.Type)}
	}
	if d.err == nil && d.left() == 12 { // ZooKeeper 3.6 and later
		version := d.int32()
		t.digest, t.hasDigest = uint64(d.int64()), version == digestVersion
	}
	if d.err == nil && d.left() != 0 {
		d.err = errLength
	}
	if d.err != nil {
		return nil, fmt.Errorf("transaction 0x%x (%s) cannot be decoded: %w", t.Zxid, t.Type, d.err)
	}
	return t, nil
}

// closed reads the paths at the end of a session. Some releases and settings write none, so
// bytes that are no list of paths are left for the digest.
func (d *decoder) closed() []string {
	list := &decoder{buf: d.buf[d.pos:]}
	var paths []string
	for range list.count() {
		if paths = append(paths, list.path()); list.err != nil {
			return nil
		}
	}
	if left := list.left(); list.err != nil || list.pos == 0 || left != 0 && left != 12 {
		return nil
	}
	d.pos += list.pos
	return paths
}

// multi reads the parts of a transaction. If one failed, none took effect.
func (d *decoder) multi(t *Txn) {
	for range d.count() {
		kind := Type(d.int32())
		body := d.take(int(d.int32()))
		if d.err != nil {
			return
		}
		part := &decoder{buf: body}
		op := part.op(kind)
		if part.err != nil {
			d.err = part.err
			return
		}
		t.Ops = append(t.Ops, op)
		t.Failed = t.Failed || kind == Refused
	}
}

func (d *decoder) op(kind Type) Op {
	op := Op{Type: kind}
	switch kind {
	case Create, Create2, CreateContainer, CreateTTL:
		op.Path, op.Data, op.ACL = d.path(), d.buffer(), d.permissions()
		if kind == Create || kind == Create2 {
			op.Ephemeral = d.bool()
		}
		op.Version = -1
		if d.left() > 0 {
			op.Version = d.int32()
		}
		if kind == CreateTTL {
			op.TTL = d.int64()
		}
	case Delete, DeleteContainer:
		op.Path = d.path()
	case SetData, Reconfig:
		op.Path, op.Data, op.Version = d.path(), d.buffer(), d.int32()
	case SetACL:
		op.Path, op.ACL, op.Version = d.path(), d.permissions(), d.int32()
	case Check:
		op.Path, op.Version = d.path(), d.int32()
	case Refused:
		op.Code = model.Code(d.int32())
	default:
		if d.err == nil {
			d.err = fmt.Errorf("%s is not known", kind)
		}
	}
	return op
}

// zxidOf reads the zxid of a record without decoding the rest.
func zxidOf(b []byte) int64 { return int64(binary.BigEndian.Uint64(b[12:])) }
