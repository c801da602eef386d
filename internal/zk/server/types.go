package server

import (
	"time"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A Stat holds a znode's metadata, as reported by ZooKeeper.
type Stat struct {
	model.Stat
	DataLength int32
}

// An ACL is one entry in a znode's access control list.
type ACL = znodes.Permission

// OpenACL allows everybody everything. Kafka uses it by default.
var OpenACL = []ACL{{Perms: PermAll, Scheme: "world", ID: "anyone"}}

// An Op is a single write, or a version check within a multi. Its Kind is OpCreate, OpCreate2,
// OpCreateContainer, OpCreateTTL, OpDelete, OpSetData, OpSetACL or OpCheck.
type Op struct {
	Kind      OpCode
	Path      string
	Data      []byte // create, setData; nil is null data, which is not the same as empty data
	Version   int32  // delete, setData, setACL, check; AnyVersion matches every version
	Flags     int32  // create
	ACL       []ACL  // create, setACL; nil means OpenACL
	TTLMillis int64  // createTTL
}

// Create returns an Op that creates a znode with an open ACL.
func Create(path string, data []byte, flags int32) Op {
	return Op{Kind: OpCreate, Path: path, Data: data, Flags: flags}
}

// Set returns an Op that replaces a znode's data if its version matches.
func Set(path string, data []byte, version int32) Op {
	return Op{Kind: OpSetData, Path: path, Data: data, Version: version}
}

// Delete returns an Op that deletes a znode if it has no children and its version matches.
func Delete(path string, version int32) Op {
	return Op{Kind: OpDelete, Path: path, Version: version}
}

// Check returns an Op that fails unless the znode's version matches. It changes nothing.
func Check(path string, version int32) Op {
	return Op{Kind: OpCheck, Path: path, Version: version}
}

// OpOf converts one of the controller's write operations to an Op.
func OpOf(op *model.Op) Op {
	switch op.Kind {
	case model.OpCreate:
		var flags int32
		switch {
		case op.Ephemeral:
			flags = Ephemeral
		case op.Sequential:
			flags = Sequential
		}
		return Create(op.Path, op.Data, flags)
	case model.OpSet:
		return Set(op.Path, op.Data, op.Version)
	case model.OpCheck:
		return Check(op.Path, op.Version)
	}
	return Delete(op.Path, op.Version)
}

// An OpResult is the result of one Op. For a create, Path is the new znode's path, including any
// sequence number. Stat describes the created or modified znode.
type OpResult struct {
	Code Code
	Path string
	Stat Stat
}

// Model converts r to the model.OpResult that the controller expects for a write.
func (r OpResult) Model() model.OpResult { return model.OpResult{Code: r.Code, Stat: r.Stat.Stat} }

// An Event notifies a Watcher of one change. Zxid identifies the transaction that made the change.
type Event struct {
	Type model.WatchKind
	Path string
	Zxid int64
}

// A Znode describes a znode to add with Store.Load.
type Znode struct {
	Path    string
	Data    []byte // nil is null data
	Owner   int64  // the session that owns it, or 0 if it is persistent
	Version int32
	Czxid   int64 // 0 means the zxid of the load
	ACL     []ACL // nil means OpenACL
}

// A TxnKind identifies what caused a transaction.
type TxnKind uint8

// The kinds of txn.
const (
	TxnRequest       TxnKind = iota + 1 // a client's write, even a rejected one
	TxnCreateSession                    // a new session
	TxnCloseSession                     // a session closed by its client
	TxnExpireSession                    // a session that was silent for too long, or was ended by Expire
	TxnSweep                            // the server removed a container or TTL znode
	TxnLoad                             // Load
)

var txnKindNames = [...]string{"", "request", "createSession", "closeSession", "expireSession", "sweep", "load"}

// String returns a short name for the kind.
func (k TxnKind) String() string {
	if int(k) < len(txnKindNames) {
		return txnKindNames[k]
	}
	return "txn"
}

// A Txn describes a successful or rejected transaction. It is passed to the OnTxn hook.
type Txn struct {
	Zxid    int64
	At      time.Time
	Kind    TxnKind
	Session int64 // the session that sent the request, or that starts or ends; 0 for the server itself
	Op      OpCode
	Code    Code       // OK, or why it was rejected
	Ops     []Op       // the requested operations
	Results []OpResult // one for each operation in Ops
	Changes []Mutation // the changes, in order; empty if it was rejected
}

// A Mutation describes a transaction's change to one znode. Before is nil if the znode was created,
// and After is nil if it was deleted.
type Mutation struct {
	Path          string
	Before, After *Value
}

// A Value is a znode's data and Stat at one point in time.
type Value struct {
	Data []byte
	Stat Stat
}
