package server

import (
	"encoding/binary"
	"errors"

	"kstate/internal/zk/jute"
)

// This file holds the parts of ZooKeeper's Jute encoding that requests, replies and the transaction
// log share. Each put function appends a value to b and returns the extended slice.

const (
	lengthBytes = 4  // size of the length that precedes a frame, string or buffer
	nullLength  = -1 // the length of a null buffer

	// The header of a multi's entry has these values where it has no operation or no code.
	noOp   OpCode = -1
	noCode Code   = -1
)

// errMalformed stops a decoder at a value that ZooKeeper would not accept.
var errMalformed = errors.New("malformed request")

// decodeTexts reads a list of strings, none of which may be null.
func decodeTexts(d *jute.Decoder) []string {
	n := d.Count(lengthBytes)
	out := make([]string, 0, n)
	for range n {
		out = append(out, d.NonNullText())
	}
	return out
}

// decodeACL reads an access control list. A null list becomes an empty one, which acceptACL
// refuses. It must not become nil, which would mean OpenACL.
func decodeACL(d *jute.Decoder) []ACL {
	if list := d.ACL(); list != nil {
		return list
	}
	return []ACL{}
}

func putInt32(b []byte, v int32) []byte { return binary.BigEndian.AppendUint32(b, uint32(v)) }
func putInt64(b []byte, v int64) []byte { return binary.BigEndian.AppendUint64(b, uint64(v)) }

func putBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

func putText(b []byte, s string) []byte { return append(putInt32(b, int32(len(s))), s...) }

func putBuffer(b, data []byte) []byte {
	if data == nil {
		return putInt32(b, nullLength)
	}
	return append(putInt32(b, int32(len(data))), data...)
}

func putTexts(b []byte, list []string) []byte {
	b = putInt32(b, int32(len(list)))
	for _, s := range list {
		b = putText(b, s)
	}
	return b
}

func putACL(b []byte, list []ACL) []byte {
	b = putInt32(b, int32(len(list)))
	for _, a := range list {
		b = putInt32(b, a.Perms)
		b = putText(b, a.Scheme)
		b = putText(b, a.ID)
	}
	return b
}

func putStat(b []byte, s *Stat) []byte {
	b = putInt64(b, s.Czxid)
	b = putInt64(b, s.Mzxid)
	b = putInt64(b, s.Ctime)
	b = putInt64(b, s.Mtime)
	b = putInt32(b, s.Version)
	b = putInt32(b, s.CVersion)
	b = putInt32(b, s.AVersion)
	b = putInt64(b, s.EphemeralOwner)
	b = putInt32(b, s.DataLength)
	b = putInt32(b, s.NumChildren)
	return putInt64(b, s.Pzxid)
}

func putReplyHeader(b []byte, xid int32, zxid int64, code Code) []byte {
	b = putInt32(b, xid)
	b = putInt64(b, zxid)
	return putInt32(b, int32(code))
}

// putMultiHeader appends the header that precedes each entry of a multi or multiRead. A last header
// with done set ends the list.
func putMultiHeader(b []byte, op OpCode, done bool, code Code) []byte {
	b = putInt32(b, int32(op))
	b = putBool(b, done)
	return putInt32(b, int32(code))
}

// putMultiSuccess starts an entry for an operation that succeeded. The result must follow.
func putMultiSuccess(b []byte, op OpCode) []byte { return putMultiHeader(b, op, false, OK) }

// putMultiError appends a whole entry for an operation that failed. Its body repeats the code.
func putMultiError(b []byte, code Code) []byte {
	b = putMultiHeader(b, noOp, false, code)
	return putInt32(b, int32(code))
}

func putMultiEnd(b []byte) []byte { return putMultiHeader(b, noOp, true, noCode) }
