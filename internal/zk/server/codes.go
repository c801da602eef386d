package server

import (
	"strconv"

	"kstate/model"
)

// A Code is a ZooKeeper result code.
type Code = model.Code

// The codes that this server sends. ConnectionLoss never goes over a connection: Apply
// and Multi return it if an Intercept hook withholds the answer.
const (
	OK                   = model.CodeOK
	SystemError          = model.CodeSystemError          // the txn could not be logged, and nothing was changed
	RuntimeInconsistency = model.CodeRuntimeInconsistency // for the entries of a multi that come after the failed one
	ConnectionLoss       = model.CodeConnectionLoss
	MarshallingError     = model.CodeMarshallingError
	Unimplemented        = model.CodeUnimplemented
	BadArguments         = model.CodeBadArguments
	NoNode               = model.CodeNoNode
	NoAuth               = model.CodeNoAuth
	BadVersion           = model.CodeBadVersion
	NoChildrenEphemerals = model.CodeNoChildrenForEphemerals
	NodeExists           = model.CodeNodeExists
	NotEmpty             = model.CodeNotEmpty
	SessionExpired       = model.CodeSessionExpired
	InvalidACL           = model.CodeInvalidACL
	AuthFailed           = model.CodeAuthFailed
	NoWatcher            = model.CodeNoWatcher
	ReconfigDisabled     = model.CodeReconfigDisabled
	QuotaExceeded        = model.CodeQuotaExceeded
)

// An OpCode identifies the type of a ZooKeeper request.
type OpCode int32

// The operations of the protocol.
const (
	OpCreate          OpCode = 1
	OpDelete          OpCode = 2
	OpExists          OpCode = 3
	OpGetData         OpCode = 4
	OpSetData         OpCode = 5
	OpGetACL          OpCode = 6
	OpSetACL          OpCode = 7
	OpGetChildren     OpCode = 8
	OpSync            OpCode = 9
	OpPing            OpCode = 11
	OpGetChildren2    OpCode = 12
	OpCheck           OpCode = 13
	OpMulti           OpCode = 14
	OpCreate2         OpCode = 15
	OpReconfig        OpCode = 16
	OpCheckWatches    OpCode = 17
	OpRemoveWatches   OpCode = 18
	OpCreateContainer OpCode = 19
	OpCreateTTL       OpCode = 21
	OpMultiRead       OpCode = 22
	OpAuth            OpCode = 100
	OpSetWatches      OpCode = 101
	OpSASL            OpCode = 102
	OpGetEphemerals   OpCode = 103
	OpCountChildren   OpCode = 104 // getAllChildrenNumber
	OpSetWatches2     OpCode = 105
	OpAddWatch        OpCode = 106
	OpWhoAmI          OpCode = 107
	OpCloseSession    OpCode = -11
)

var opNames = map[OpCode]string{
	OpCreate: "create", OpDelete: "delete", OpExists: "exists", OpGetData: "getData", OpSetData: "setData",
	OpGetACL: "getACL", OpSetACL: "setACL", OpGetChildren: "getChildren", OpSync: "sync", OpPing: "ping",
	OpGetChildren2: "getChildren2", OpCheck: "check", OpMulti: "multi", OpCreate2: "create2", OpReconfig: "reconfig",
	OpCheckWatches: "checkWatches", OpRemoveWatches: "removeWatches", OpCreateContainer: "createContainer",
	OpCreateTTL: "createTTL", OpMultiRead: "multiRead", OpAuth: "auth", OpSetWatches: "setWatches", OpSASL: "sasl",
	OpGetEphemerals: "getEphemerals", OpCountChildren: "getAllChildrenNumber", OpSetWatches2: "setWatches2",
	OpAddWatch: "addWatch", OpWhoAmI: "whoAmI", OpCloseSession: "closeSession",
}

// String returns ZooKeeper's name for the operation, or its number if it is unknown.
func (o OpCode) String() string {
	if name, ok := opNames[o]; ok {
		return name
	}
	return "op " + strconv.Itoa(int(o))
}

// costsZxid reports whether the operation uses up a zxid, even if it is refused.
func (o OpCode) costsZxid() bool {
	switch o {
	case OpCreate, OpDelete, OpSetData, OpSetACL, OpCheck, OpMulti, OpCreate2, OpReconfig,
		OpCreateContainer, OpCreateTTL, OpCloseSession:
		return true
	}
	return false
}

// Create flags. The TTL flags are only for OpCreateTTL.
const (
	Persistent          int32 = 0
	Ephemeral           int32 = 1
	Sequential          int32 = 2
	EphemeralSequential int32 = 3
	Container           int32 = 4
	PersistentTTL       int32 = 5
	SequentialTTL       int32 = 6
)

// AnyVersion matches every version.
const AnyVersion = model.AnyVersion

// Permissions of an ACL entry.
const (
	PermRead   int32 = 1
	PermWrite  int32 = 2
	PermCreate int32 = 4
	PermDelete int32 = 8
	PermAdmin  int32 = 16
	PermAll    int32 = 31
)
