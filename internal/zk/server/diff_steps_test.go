//go:build real

package server

import (
	"fmt"
	"strings"
)

// TestRealDifferential runs sequences of steps on our server and on a real ZooKeeper. This file
// defines a step, and diff_generator_test.go generates them.
//
// In a step's paths, "@" stands for the root znode of the sequence, so "@/a" may become "/s12/a".
// Each run gets a new root, which lets a sequence be repeated on the same servers.

// diffClients is the number of clients in a sequence.
const diffClients = 3

type stepKind uint8

const (
	stepRequest       stepKind = iota // the client sends a request
	stepReconnect                     // the client closes its connection and resumes its session
	stepMove                          // the client resumes its session while the old connection is open
	stepWrongPassword                 // another connection tries to resume the session with a wrong password
)

// A step is one action of one client.
type step struct {
	client int
	kind   stepKind

	// The request, if kind is stepRequest. Each opcode uses only some of the fields.
	op            OpCode
	path          string
	data          []byte // also the credential of auth and the token of SASL
	version       int32
	flags         int32
	ttl           int64
	acl           []ACL
	nullACL       bool // send a null list instead of acl
	watch         bool
	mode          int32      // the mode of addWatch, or the watcher type of checkWatches and removeWatches
	scheme        string     // auth
	timeoutMillis int32      // closeSession: the timeout of the client's next session
	zxidLag       int64      // setWatches: how far the client claims to be behind the last zxid
	lists         [][]string // setWatches: the paths for each kind of watch
	parts         []step     // multi and multiRead
	missingBytes  int        // how many bytes to cut off the end of the body
}

// String describes the step in enough detail to repeat it by hand.
func (s step) String() string {
	prefix := clientName(s.client) + ": "
	switch s.kind {
	case stepReconnect:
		return prefix + "disconnect and resume"
	case stepMove:
		return prefix + "move to a second connection"
	case stepWrongPassword:
		return prefix + "second connection with a wrong password"
	}
	if s.missingBytes > 0 {
		return fmt.Sprintf("%s%s without its last %d bytes", prefix, s.describeRequest(), s.missingBytes)
	}
	return prefix + s.describeRequest()
}

func clientName(client int) string { return fmt.Sprintf("client %d", client) }

func (s step) describeRequest() string {
	switch s.op {
	case OpMulti, OpMultiRead:
		var parts []string
		for _, part := range s.parts {
			parts = append(parts, part.describeRequest())
		}
		return fmt.Sprintf("%v [%s]", s.op, strings.Join(parts, "; "))
	case OpSetWatches, OpSetWatches2:
		return fmt.Sprintf("%v from %d zxids ago %q", s.op, s.zxidLag, s.lists)
	case OpAuth:
		return fmt.Sprintf("auth %q %q", s.scheme, s.data)
	}
	return fmt.Sprintf("%v %q data %q version %d flags %d mode %d ttl %d acl %v watch %v",
		s.op, s.path, s.data, s.version, s.flags, s.mode, s.ttl, s.acl, s.watch)
}

// body returns the body to send, which may be truncated on purpose.
func (s step) body(root string, lastZxid int64) []byte {
	body := s.fullBody(root, lastZxid)
	return body[:max(0, len(body)-s.missingBytes)]
}

func (s step) fullBody(root string, lastZxid int64) []byte {
	path := expandRoot(s.path, root)
	switch s.op {
	case OpCreate, OpCreate2, OpCreateContainer, OpCreateTTL:
		b := putBuffer(pathBody(path), s.data)
		b = s.putACL(b)
		b = putInt32(b, s.flags)
		if s.op == OpCreateTTL {
			b = putInt64(b, s.ttl)
		}
		return b
	case OpDelete, OpCheck:
		return versionBody(path, s.version)
	case OpSetData:
		return setDataBody(path, s.data, s.version)
	case OpSetACL:
		return putInt32(s.putACL(pathBody(path)), s.version)
	case OpExists, OpGetData, OpGetChildren, OpGetChildren2:
		return readBody(path, s.watch)
	case OpGetACL, OpSync, OpGetEphemerals, OpCountChildren:
		return pathBody(path)
	case OpAddWatch:
		return addWatchBody(path, s.mode)
	case OpCheckWatches, OpRemoveWatches:
		return watcherTypeBody(path, s.mode)
	case OpReconfig:
		return reconfigBody(-1)
	case OpAuth:
		return authBody(s.scheme, string(s.data))
	case OpSASL:
		return saslBody(s.data)
	case OpSetWatches, OpSetWatches2:
		return setWatchesBody(lastZxid-s.zxidLag, s.expandLists(root)...)
	case OpMulti, OpMultiRead:
		var requests []rawRequest
		for _, part := range s.parts {
			requests = append(requests, rawRequest{part.op, part.fullBody(root, lastZxid)})
		}
		return multiBody(requests...)
	}
	return nil // ping, whoAmI, closeSession or an unknown opcode
}

func (s step) putACL(b []byte) []byte {
	if s.nullACL {
		return putInt32(b, nullLength)
	}
	return putACL(b, s.acl)
}

func expandRoot(path, root string) string { return strings.Replace(path, "@", root, 1) }

func (s step) expandLists(root string) [][]string {
	lists := make([][]string, len(s.lists))
	for i, paths := range s.lists {
		for _, path := range paths {
			lists[i] = append(lists[i], expandRoot(path, root))
		}
	}
	return lists
}

// closesConnection reports whether the server must close the connection after its reply.
func (s step) closesConnection() bool {
	switch s.op {
	case OpCloseSession:
		return true
	case OpAuth:
		knownScheme := s.scheme == "digest" || s.scheme == "ip"
		return s.missingBytes == 0 && !knownScheme
	}
	return !isKnownOp(s.op)
}

func isKnownOp(op OpCode) bool {
	_, known := opNames[op]
	return known
}
