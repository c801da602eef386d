package server

import (
	"time"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

// Stat is what ZooKeeper reports about a znode apart from its data.
type Stat struct {
	model.Stat
	DataLength int32
}

// ACL is one entry of an access control list.
type ACL = znodes.Permission

// OpenACL allows everybody everything. Kafka uses it by default.
var OpenACL = []ACL{{Perms: PermAll, Scheme: "world", ID: "anyone"}}

// Op is one write, or one check inside a multi. Its Kind is OpCreate, OpCreate2,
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

// Set returns an Op that writes data if the version matches.
func Set(path string, data []byte, version int32) Op {
	return Op{Kind: OpSetData, Path: path, Data: data, Version: version}
}

// Delete returns an Op that deletes a znode without children if the version matches.
func Delete(path string, version int32) Op {
	return Op{Kind: OpDelete, Path: path, Version: version}
}

// Check returns an Op that fails unless the version matches. It changes nothing.
func Check(path string, version int32) Op {
	return Op{Kind: OpCheck, Path: path, Version: version}
}

// OpOf returns the Op for a controller's write.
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

// OpResult is the result of one Op. Path is the path of a created znode, including its
// sequence number. Stat is that of a created or changed znode.
type OpResult struct {
	Code Code
	Path string
	Stat Stat
}

// Model converts the result of a controller's write.
func (r OpResult) Model() model.OpResult { return model.OpResult{Code: r.Code, Stat: r.Stat.Stat} }

// Event tells a Watcher about one change. Zxid is that of the txn that made it.
type Event struct {
	Type model.WatchKind
	Path string
	Zxid int64
}

// Znode is one of the znodes to Load.
type Znode struct {
	Path    string
	Data    []byte // nil is null data
	Owner   int64  // the session that owns it; 0: none, the znode is persistent
	Version int32
	Czxid   int64 // 0: the zxid of the load
	ACL     []ACL // nil: OpenACL
}

// TxnKind says what caused a txn.
type TxnKind uint8

// The kinds of txn.
const (
	TxnRequest       TxnKind = iota + 1 // a client's write, or a refused one
	TxnCreateSession                    // a new session
	TxnCloseSession                     // a session closed by its client
	TxnExpireSession                    // a session that was silent for too long, or was ended by Expire
	TxnSweep                            // the server removed a container or TTL znode
	TxnLoad                             // Load
)

var txnKindNames = [...]string{"", "request", "createSession", "closeSession", "expireSession", "sweep", "load"}

// String returns a short name of the kind.
func (k TxnKind) String() string {
	if int(k) < len(txnKindNames) {
		return txnKindNames[k]
	}
	return "txn"
}

// Txn is what OnTxn learns about a txn, even a refused one.
type Txn struct {
	Zxid    int64
	At      time.Time
	Kind    TxnKind
	Session int64 // the session that asked, or that starts or ends; 0: the server itself
	Op      OpCode
	Code    Code       // OK, or why it was refused
	Ops     []Op       // what was asked for
	Results []OpResult // one for each operation in Ops
	Changes []Mutation // what was changed, in order; empty if refused
}

// Mutation is what a txn did to one znode. Before is nil if the znode was created, After is
// nil if it was deleted.
type Mutation struct {
	Path          string
	Before, After *Value
}

// Value is the content of a znode at one moment.
type Value struct {
	Data []byte
	Stat Stat
}
