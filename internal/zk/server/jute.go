package server

import (
	"encoding/binary"
	"errors"

	"kstate/internal/zk/jute"
)

// errMalformed stops a decoder at a value that ZooKeeper would not accept.
var errMalformed = errors.New("malformed request")

// decodeTexts reads a list of strings, none of which may be null.
func decodeTexts(d *jute.Decoder) []string {
	n := d.Count(4)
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
		return putInt32(b, -1)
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
		b = putText(putText(putInt32(b, a.Perms), a.Scheme), a.ID)
	}
	return b
}

func putStat(b []byte, s *Stat) []byte {
	b = putInt64(putInt64(putInt64(putInt64(b, s.Czxid), s.Mzxid), s.Ctime), s.Mtime)
	b = putInt32(putInt32(putInt32(b, s.Version), s.CVersion), s.AVersion)
	b = putInt64(b, s.EphemeralOwner)
	b = putInt32(putInt32(b, s.DataLength), s.NumChildren)
	return putInt64(b, s.Pzxid)
}

func putReplyHeader(b []byte, xid int32, zxid int64, code Code) []byte {
	return putInt32(putInt64(putInt32(b, xid), zxid), int32(code))
}

func putMultiHeader(b []byte, op OpCode, done bool, code Code) []byte {
	return putInt32(putBool(putInt32(b, int32(op)), done), int32(code))
}
