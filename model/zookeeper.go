package model

import (
	"fmt"
	"strings"
)

// A Code is a ZooKeeper result code.
type Code int32

const (
	CodeOK                      Code = 0
	CodeSystemError             Code = -1
	CodeRuntimeInconsistency    Code = -2
	CodeConnectionLoss          Code = -4
	CodeMarshallingError        Code = -5
	CodeUnimplemented           Code = -6
	CodeBadArguments            Code = -8
	CodeNoNode                  Code = -101
	CodeNoAuth                  Code = -102
	CodeBadVersion              Code = -103
	CodeNoChildrenForEphemerals Code = -108
	CodeNodeExists              Code = -110
	CodeNotEmpty                Code = -111
	CodeSessionExpired          Code = -112
	CodeInvalidACL              Code = -114
	CodeAuthFailed              Code = -115
	CodeSessionMoved            Code = -118
	CodeNoWatcher               Code = -121
	CodeReconfigDisabled        Code = -123
	CodeQuotaExceeded           Code = -125
	CodeThrottledOp             Code = -127

	// CodeReadOnlyMode means that kstate itself blocked the operation because it wasn't permitted
	// to make that write. It is not one of ZooKeeper's codes.
	CodeReadOnlyMode Code = -1001
)

var codeNames = map[Code]string{
	CodeOK:                      "OK",
	CodeSystemError:             "SYSTEMERROR",
	CodeRuntimeInconsistency:    "RUNTIMEINCONSISTENCY",
	CodeConnectionLoss:          "CONNECTIONLOSS",
	CodeMarshallingError:        "MARSHALLINGERROR",
	CodeUnimplemented:           "UNIMPLEMENTED",
	CodeBadArguments:            "BADARGUMENTS",
	CodeNoNode:                  "NONODE",
	CodeNoAuth:                  "NOAUTH",
	CodeBadVersion:              "BADVERSION",
	CodeNoChildrenForEphemerals: "NOCHILDRENFOREPHEMERALS",
	CodeNodeExists:              "NODEEXISTS",
	CodeNotEmpty:                "NOTEMPTY",
	CodeSessionExpired:          "SESSIONEXPIRED",
	CodeInvalidACL:              "INVALIDACL",
	CodeAuthFailed:              "AUTHFAILED",
	CodeSessionMoved:            "SESSIONMOVED",
	CodeNoWatcher:               "NOWATCHER",
	CodeReconfigDisabled:        "RECONFIGDISABLED",
	CodeQuotaExceeded:           "QUOTAEXCEEDED",
	CodeThrottledOp:             "THROTTLEDOP",
	CodeReadOnlyMode:            "READONLYMODE",
}

// String returns ZooKeeper's name for the code, such as "NONODE".
func (c Code) String() string {
	if name, ok := codeNames[c]; ok {
		return name
	}
	return fmt.Sprintf("CODE(%d)", int32(c))
}

// ParseCode returns the result code with the given name, such as "NONODE".
func ParseCode(name string) (Code, error) {
	for code, codeName := range codeNames {
		if codeName == name {
			return code, nil
		}
	}
	return 0, fmt.Errorf("%q is not a ZooKeeper result code", name)
}

// A Stat holds ZooKeeper's metadata for a znode.
type Stat struct {
	Czxid, Mzxid, Pzxid         int64 // zxids of the creation, the last write and the last child change
	Ctime, Mtime                int64 // Unix times of the creation and the last write, in milliseconds
	Version, CVersion, AVersion int32 // versions of the data, the list of children and the ACL
	EphemeralOwner              int64 // ID of the owning session, or 0 if the znode is persistent
	NumChildren                 int32
}

// AnyVersion is an Op.Version that matches any data version.
const AnyVersion int32 = -1

// An OpKind identifies the type of a ZooKeeper operation.
type OpKind uint8

const (
	OpGet OpKind = iota
	OpExists
	OpChildren
	OpCreate
	OpSet
	OpDelete
	OpCheck // within a transaction, asserts that the znode has the given version
)

var opNames = [...]string{"get", "exists", "children", "create", "set", "delete", "check"}

// String returns the operation's name in lowercase, such as "create".
func (k OpKind) String() string { return opNames[k] }

// Writes reports whether k is OpCreate, OpSet or OpDelete.
func (k OpKind) Writes() bool { return k == OpCreate || k == OpSet || k == OpDelete }

// An Op is a ZooKeeper operation on one znode. A nil Data field stands for null data. For a set,
// delete or check operation, Version is the expected data version. If Watch is true, a read
// operation also sets a one-shot watch.
type Op struct {
	Kind       OpKind
	Ephemeral  bool
	Sequential bool // ZooKeeper appends a sequence number to Path
	Watch      bool
	Version    int32
	Path       string
	Data       []byte
}

// An OpResult is the result of one Op. For a fenced write, the Check field is the result of the
// /controller_epoch version check. For any other operation, it is CodeOK.
//
// The operation determines which other fields are filled in. OpGet fills in Data and Stat, OpExists
// and OpSet fill in Stat, and OpChildren fills in Children. A missing znode is reported as
// CodeNoNode, even for OpExists. The engine needs Stat.Version for its conditional writes.
type OpResult struct {
	Code     Code
	Check    Code
	Data     []byte
	Stat     Stat
	Children []string // in sorted order
}

// A WatchKind identifies the type of change that fired a ZooKeeper watch.
type WatchKind uint8

const (
	NodeCreated WatchKind = iota + 1
	NodeDeleted
	NodeDataChanged
	NodeChildrenChanged
)

var watchKindNames = [...]string{
	NodeCreated:         "NodeCreated",
	NodeDeleted:         "NodeDeleted",
	NodeDataChanged:     "NodeDataChanged",
	NodeChildrenChanged: "NodeChildrenChanged",
}

// String returns ZooKeeper's name for the event type, such as "NodeCreated".
func (k WatchKind) String() string { return watchKindNames[k] }

// A Znode is the result of reading one znode.
type Znode struct {
	Path string
	Data []byte // nil if the znode's data is null
	Stat Stat

	Missing bool   // the znode doesn't exist
	Err     string // why the znode couldn't be read
	Code    Code   // ZooKeeper's code for that error, such as CodeNoAuth; CodeOK if there is none
}

// ReadZnodes reads the znodes at the given paths. It builds a single Call and passes it to execute.
// In the result, the Missing field marks znodes that don't exist, and Err is set for those that
// can't be read. ReadZnodes also returns the first read error.
func ReadZnodes(execute func(*Call) Result, purpose string, paths ...string) ([]Znode, error) {
	znodes := make([]Znode, len(paths))
	if len(paths) == 0 {
		return znodes, nil
	}

	call := &Call{Purpose: purpose, Ops: make([]Op, len(paths))}
	for i, path := range paths {
		znodes[i].Path = path
		call.Ops[i] = Op{Kind: OpGet, Path: path}
	}
	result := execute(call)

	var firstErr error
	for i := range znodes {
		z := &znodes[i]

		// If the call failed as a whole, the read has no result of its own and gets the call's code.
		code := result.Code
		hasResult := i < len(result.Ops)
		if hasResult {
			code = result.Ops[i].Code
			z.Data = result.Ops[i].Data
			z.Stat = result.Ops[i].Stat
		}
		z.Missing = code == CodeNoNode
		if hasResult && (code == CodeOK || z.Missing) {
			continue
		}

		err := fmt.Errorf("get %s: ZooKeeper answered %s", z.Path, code)
		z.Err = err.Error()
		z.Code = code
		if firstErr == nil {
			firstErr = err
		}
	}
	return znodes, firstErr
}

// AddUnwritten adds topics to r, a listing of znode.DeleteTopicsPath that lacks them. It also names them in
// r.Data, which a listing doesn't use, so that a journal's reader can tell them from real markers.
func (r *OpResult) AddUnwritten(topics []string) {
	if len(topics) > 0 {
		r.Children = SortedUnion(r.Children, topics)
		r.Data = []byte(strings.Join(topics, "/"))
	}
}

// Unwritten returns the topics that AddUnwritten has added to r.
func (r *OpResult) Unwritten() []string {
	if len(r.Data) == 0 {
		return nil
	}
	return strings.Split(string(r.Data), "/")
}
