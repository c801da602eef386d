package server

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"

	"kstate/internal/zk/jute"
)

// This file has the client's half of ZooKeeper's wire format, for use by tests: it encodes
// requests and decodes replies.

const (
	replyHeaderBytes = 16 // xid, zxid and error code
	statBytes        = 68
)

// withLength prefixes a frame with its length.
func withLength(frame []byte) []byte {
	return append(putInt32(nil, int32(len(frame))), frame...)
}

func encodeConnect(r connectRequest) []byte {
	b := putInt32(nil, 0) // protocol version
	b = putInt64(b, r.lastZxid)
	b = putInt32(b, int32(r.timeout.Milliseconds()))
	b = putInt64(b, r.session)
	b = putBuffer(b, r.passwd)
	if r.hasReadOnly {
		b = putBool(b, false)
	}
	return b
}

func encodeRequest(xid int32, op OpCode, body []byte) []byte {
	b := putInt32(nil, xid)
	b = putInt32(b, int32(op))
	return append(b, body...)
}

// A rawRequest is an opcode with an encoded body.
type rawRequest struct {
	op   OpCode
	body []byte
}

// createBody is the body of a create, create2 or createContainer with the open ACL.
func createBody(path string, data []byte, flags int32) []byte {
	b := putBuffer(pathBody(path), data)
	b = putACL(b, OpenACL)
	return putInt32(b, flags)
}

// createACLBody is the body of a create of a persistent znode with null data.
func createACLBody(path string, acl []ACL) []byte {
	b := putBuffer(pathBody(path), nil)
	b = putACL(b, acl)
	return putInt32(b, Persistent)
}

func createTTLBody(path string, flags int32, ttlMillis int64) []byte {
	return putInt64(createBody(path, nil, flags), ttlMillis)
}

func setDataBody(path string, data []byte, version int32) []byte {
	return putInt32(putBuffer(pathBody(path), data), version)
}

func setACLBody(path string, acl []ACL, version int32) []byte {
	return putInt32(putACL(pathBody(path), acl), version)
}

// pathBody is the body of a request that has only a path, such as getACL or sync.
func pathBody(path string) []byte { return putText(nil, path) }

// versionBody is the body of a delete or check.
func versionBody(path string, version int32) []byte { return putInt32(pathBody(path), version) }

// Arguments of readBody.
const (
	withWatch = true
	noWatch   = false
)

// readBody is the body of an exists, getData, getChildren or getChildren2.
func readBody(path string, watch bool) []byte { return putBool(pathBody(path), watch) }

func addWatchBody(path string, mode int32) []byte { return putInt32(pathBody(path), mode) }

// watcherTypeBody is the body of a checkWatches or removeWatches.
func watcherTypeBody(path string, watcherType int32) []byte {
	return putInt32(pathBody(path), watcherType)
}

// setWatchesBody takes the paths of the data, exists and child watches, in that order.
// A setWatches2 also has the paths of the persistent and recursive watches.
func setWatchesBody(lastZxid int64, lists ...[]string) []byte {
	b := putInt64(nil, lastZxid)
	for _, paths := range lists {
		b = putTexts(b, paths)
	}
	return b
}

func authBody(scheme, credential string) []byte {
	b := putInt32(nil, 0) // type, which ZooKeeper doesn't use
	b = putText(b, scheme)
	return putBuffer(b, []byte(credential))
}

func saslBody(token []byte) []byte { return putBuffer(nil, token) }

// reconfigBody is the body of a reconfig that changes nothing.
func reconfigBody(configID int64) []byte {
	b := putText(nil, "") // joining servers
	b = putText(b, "")    // leaving servers
	b = putText(b, "")    // new members
	return putInt64(b, configID)
}

// multiBody is the body of a multi or multiRead.
func multiBody(requests ...rawRequest) []byte {
	var b []byte
	for _, r := range requests {
		b = putMultiHeader(b, r.op, false, noCode)
		b = append(b, r.body...)
	}
	return putMultiEnd(b)
}

// A serverFrame is a reply or a watch event.
type serverFrame struct {
	xid  int32
	zxid int64
	code Code
	body []byte
}

func decodeServerFrame(frame []byte) serverFrame {
	d := jute.NewDecoder(frame)
	return serverFrame{xid: d.Int32(), zxid: d.Int64(), code: Code(d.Int32()), body: d.Rest()}
}

func decodeStat(d *jute.Decoder) Stat {
	var s Stat
	s.Czxid = d.Int64()
	s.Mzxid = d.Int64()
	s.Ctime = d.Int64()
	s.Mtime = d.Int64()
	s.Version = d.Int32()
	s.CVersion = d.Int32()
	s.AVersion = d.Int32()
	s.EphemeralOwner = d.Int64()
	s.DataLength = d.Int32()
	s.NumChildren = d.Int32()
	s.Pzxid = d.Int64()
	return s
}

// Entries of the reply to a multi, in hex. An error entry is the opcode -1, the flag "done", and
// the error code twice.
const (
	hexRolledBackEntry           = "ffffffff 00 00000000 00000000"
	hexRuntimeInconsistencyEntry = "ffffffff 00 fffffffe fffffffe"
	hexBadArgumentsEntry         = "ffffffff 00 fffffff8 fffffff8"
	hexNoNodeEntry               = "ffffffff 00 ffffff9b ffffff9b"
	hexBadVersionEntry           = "ffffffff 00 ffffff99 ffffff99"
	hexMultiEnd                  = "ffffffff 01 ffffffff"
)

// unhex decodes hexadecimal digits and ignores spaces.
func unhex(digits string) []byte {
	b, err := hex.DecodeString(strings.ReplaceAll(digits, " ", ""))
	if err != nil {
		panic(err)
	}
	return b
}

func checkHex(t testing.TB, what string, got []byte, wantHex string) {
	t.Helper()
	if want := unhex(wantHex); !bytes.Equal(got, want) {
		t.Errorf("%s:\n got %x\nwant %x", what, got, want)
	}
}

// wantMultiEntry reads the header of the next entry in the reply to a multi and checks its opcode.
func wantMultiEntry(t testing.TB, d *jute.Decoder, want OpCode) {
	t.Helper()
	op, more := decodeMultiHeader(d)
	if !more {
		t.Fatalf("got the end of the multi, want an entry for %v", want)
	}
	if op != want {
		t.Fatalf("got an entry for %v, want %v", op, want)
	}
}
