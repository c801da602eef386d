//go:build real

package server

import (
	"fmt"
	"strings"
)

// The differential test plays sequences: requests of a few clients, chosen at random from
// a seed. In the paths, "@" stands for the root of the sequence. It is new each time, so
// the same sequence can be played again on the same servers.

// stepKind says what a client does in a step.
type stepKind uint8

const (
	stepRequest       stepKind = iota
	stepReconnect              // the client closes its connection and connects again in the same session
	stepMove                   // the client connects again while the old connection is still open
	stepWrongPassword          // somebody else tries to use its session with a wrong password
)

// diffClients is the number of clients in a sequence.
const diffClients = 3

// step is one step of a sequence. Which fields are used depends on kind and op.
type step struct {
	client int
	kind   stepKind
	op     OpCode
	path   string
	data   []byte
	version,
	flags, mode int32
	ttl           int64
	acl           []ACL
	nullACL       bool
	watch         bool
	scheme        string
	timeoutMillis int32      // closeSession: the timeout of the next session
	zxidLag       int64      // setWatches: how far the zxid that it gives is behind the last one
	lists         [][]string // setWatches
	parts         []step     // multi, multiRead
	missingBytes  int        // how many bytes are missing at the end of the body
}

// String returns the step in a form that can be repeated by hand.
func (s step) String() string {
	text := fmt.Sprintf("client %d: ", s.client)
	switch s.kind {
	case stepReconnect:
		return text + "cut and back"
	case stepMove:
		return text + "moved to a second connection"
	case stepWrongPassword:
		return text + "somebody with a wrong password"
	}
	text += s.describeRequest()
	if s.missingBytes > 0 {
		text += fmt.Sprintf(" without its last %d bytes", s.missingBytes)
	}
	return text
}

func (s step) describeRequest() string {
	switch s.op {
	case OpMulti, OpMultiRead:
		var parts []string
		for _, p := range s.parts {
			parts = append(parts, p.describeRequest())
		}
		return fmt.Sprintf("%v [%s]", s.op, strings.Join(parts, "; "))
	case OpSetWatches, OpSetWatches2:
		return fmt.Sprintf("%v since %d back %q", s.op, s.zxidLag, s.lists)
	case OpAuth:
		return fmt.Sprintf("auth %q %q", s.scheme, s.data)
	}
	return fmt.Sprintf("%v %q data %q version %d flags %d mode %d ttl %d acl %v watch %v", s.op, s.path, s.data, s.version, s.flags,
		s.mode, s.ttl, s.acl, s.watch)
}

// body returns the body of the request. root replaces the "@" in paths.
func (s step) body(root string, zxid int64) []byte {
	b := s.fullBody(root, zxid)
	return b[:max(0, len(b)-s.missingBytes)]
}

func (s step) fullBody(root string, zxid int64) []byte {
	path := strings.Replace(s.path, "@", root, 1)
	acl := func(b []byte) []byte {
		if s.nullACL {
			return putInt32(b, -1)
		}
		return putACL(b, s.acl)
	}
	switch s.op {
	case OpCreate, OpCreate2, OpCreateContainer:
		return putInt32(acl(putBuffer(putText(nil, path), s.data)), s.flags)
	case OpCreateTTL:
		return putInt64(putInt32(acl(putBuffer(putText(nil, path), s.data)), s.flags), s.ttl)
	case OpDelete, OpCheck:
		return versionBody(path, s.version)
	case OpSetData:
		return setDataBody(path, s.data, s.version)
	case OpSetACL:
		return putInt32(acl(putText(nil, path)), s.version)
	case OpExists, OpGetData, OpGetChildren, OpGetChildren2:
		return readBody(path, s.watch)
	case OpGetACL, OpSync, OpGetEphemerals, OpCountChildren:
		return pathBody(path)
	case OpCheckWatches, OpRemoveWatches, OpAddWatch:
		return versionBody(path, s.mode)
	case OpReconfig:
		return putInt64(putText(putText(putText(nil, ""), ""), ""), -1)
	case OpAuth:
		return authBody(s.scheme, string(s.data))
	case OpSASL:
		return putBuffer(nil, s.data)
	case OpSetWatches, OpSetWatches2:
		var lists [][]string
		for _, l := range s.lists {
			var paths []string
			for _, p := range l {
				paths = append(paths, strings.Replace(p, "@", root, 1))
			}
			lists = append(lists, paths)
		}
		return setWatchesBody(zxid-s.zxidLag, lists...)
	case OpMulti, OpMultiRead:
		var parts []rawRequest
		for _, p := range s.parts {
			parts = append(parts, rawRequest{p.op, p.fullBody(root, zxid)})
		}
		return multiBody(parts...)
	}
	return nil // ping, whoAmI, closeSession, unknown
}

// closesConnection reports whether the server must close the connection after its reply.
func (s step) closesConnection() bool {
	switch s.op {
	case OpCloseSession:
		return true
	case OpAuth:
		return s.missingBytes == 0 && s.scheme != "digest" && s.scheme != "ip"
	}
	_, known := opNames[s.op]
	return !known
}

func isKnownOp(op OpCode) bool {
	_, known := opNames[op]
	return known
}
