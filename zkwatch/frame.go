package zkwatch

import (
	"encoding/binary"
	"fmt"
	"slices"

	"kstate/model"
)

// This file encodes and decodes ZooKeeper's wire format (Jute). Numbers are big-endian, and each
// string, buffer and vector starts with its length, which is -1 for null. Each message is one frame:
//
//	request:  length, xid, opcode, body
//	response: length, xid, zxid, error code, body
//
// The xid identifies a request. The connect request and its response have only a length and a body.

// ZooKeeper protocol opcodes.
const (
	opCreate       int32 = 1
	opDelete       int32 = 2
	opExists       int32 = 3
	opGetData      int32 = 4
	opSetData      int32 = 5
	opGetACL       int32 = 6
	opGetChildren  int32 = 8
	opSync         int32 = 9
	opPing         int32 = 11
	opGetChildren2 int32 = 12
	opCheck        int32 = 13
	opMulti        int32 = 14
	opCheckWatches int32 = 17
	opRemoveWatch  int32 = 18
	opMultiRead    int32 = 22
	opAuth         int32 = 100
	opSetWatches   int32 = 101
	opSASL         int32 = 102
	opEphemerals   int32 = 103
	opCountAll     int32 = 104
	opSetWatches2  int32 = 105
	opAddWatch     int32 = 106
	opWhoAmI       int32 = 107
	opClose        int32 = -11
	opError        int32 = -1 // an entry of a multi that failed
)

// Reserved xids. The requests that bypass go-zookeeper are numbered downward from firstPrivateXid.
const (
	xidEvent        int32 = -1
	xidPing         int32 = -2
	firstPrivateXid int32 = -1000
)

// persistentRecursiveMode makes addWatch set a watch that stays and covers the whole subtree.
const persistentRecursiveMode int32 = 1

// Sizes and offsets in a frame, in bytes.
const (
	lengthSize        = 4 // the length of a frame, string, buffer or vector
	requestOpOffset   = 8
	requestBodyOffset = 12
	replyHeaderSize   = 16
	multiHeaderSize   = 9
	statSize          = 68
	minACLEntrySize   = 12 // the permissions and two empty strings
)

// nullLength is the length of a null string, buffer or vector.
const nullLength = -1

// Flags for a create request.
const (
	flagEphemeral  int32 = 1
	flagSequential int32 = 2
)

// An encoder builds a protocol frame. The first four bytes are reserved for the frame's length.
type encoder struct{ b []byte }

// newFrame returns an encoder that holds the header of a request.
func newFrame(xid, op int32) *encoder {
	e := &encoder{b: make([]byte, lengthSize, 64)}
	e.int32(xid)
	e.int32(op)
	return e
}

func (e *encoder) int32(v int32) { e.b = binary.BigEndian.AppendUint32(e.b, uint32(v)) }
func (e *encoder) int64(v int64) { e.b = binary.BigEndian.AppendUint64(e.b, uint64(v)) }

func (e *encoder) str(s string) {
	e.int32(int32(len(s)))
	e.b = append(e.b, s...)
}

func (e *encoder) bytes(p []byte) {
	e.int32(int32(len(p)))
	e.b = append(e.b, p...)
}

func (e *encoder) bool(v bool) {
	if v {
		e.b = append(e.b, 1)
	} else {
		e.b = append(e.b, 0)
	}
}

func (e *encoder) strs(list []string) {
	e.int32(int32(len(list)))
	for _, s := range list {
		e.str(s)
	}
}

// multiHeader writes the header that precedes each entry of a multi or multiRead, and that also
// ends the list.
func (e *encoder) multiHeader(op int32, done bool) {
	e.int32(op)
	e.bool(done)
	e.int32(-1) // the error code, which is unused in a request
}

func (e *encoder) multiEntry(op int32) { e.multiHeader(op, false) }
func (e *encoder) multiEnd()           { e.multiHeader(opError, true) }

// frame fills in the length and returns the finished frame.
func (e *encoder) frame() []byte {
	binary.BigEndian.PutUint32(e.b, uint32(len(e.b)-lengthSize))
	return e.b
}

// A decoder reads fields from a frame's body. After the first error, err is set and all further
// reads return zero values.
type decoder struct {
	b   []byte // the bytes that have yet to be read
	err error
}

func (d *decoder) fail(format string, args ...any) {
	if d.err == nil {
		d.err = fmt.Errorf(format, args...)
	}
	d.b = nil
}

// take consumes n bytes and returns them without copying. what names the field in an error.
func (d *decoder) take(n int, what string) []byte {
	if d.err != nil {
		return nil
	}
	if n < 0 || n > len(d.b) {
		d.fail("%s of %d bytes, but only %d are left", what, n, len(d.b))
		return nil
	}
	p := d.b[:n:n]
	d.b = d.b[n:]
	return p
}

func (d *decoder) int32() int32 {
	if p := d.take(4, "an int"); p != nil {
		return int32(binary.BigEndian.Uint32(p))
	}
	return 0
}

func (d *decoder) int64() int64 {
	if p := d.take(8, "a long"); p != nil {
		return int64(binary.BigEndian.Uint64(p))
	}
	return 0
}

func (d *decoder) bool() bool {
	p := d.take(1, "a boolean")
	return p != nil && p[0] != 0
}

// buffer reads a byte buffer without copying it. It returns nil for null data, but not for empty data.
func (d *decoder) buffer() []byte {
	n := d.int32()
	if n == nullLength || d.err != nil {
		return nil
	}
	return d.take(int(n), "a buffer")
}

// strBytes reads a string without copying it. A null string is an error.
func (d *decoder) strBytes() []byte {
	n := d.int32()
	if d.err != nil {
		return nil
	}
	if n == nullLength {
		d.fail("a null string")
		return nil
	}
	return d.take(int(n), "a string")
}

func (d *decoder) str() string { return string(d.strBytes()) }

// vectorLen reads the length of a vector whose elements take at least minElementSize bytes each. It
// is an error if the vector is null, or too long to fit in the rest of the frame.
func (d *decoder) vectorLen(minElementSize int) int {
	n := d.int32()
	switch {
	case d.err != nil:
		return 0
	case n == nullLength:
		d.fail("a null vector")
		return 0
	case n < 0 || int(n) > len(d.b)/minElementSize:
		d.fail("a vector of %d elements, but only %d bytes are left", n, len(d.b))
		return 0
	}
	return int(n)
}

// sortedStrs reads a vector of strings and sorts it.
func (d *decoder) sortedStrs() []string {
	strs := make([]string, d.vectorLen(lengthSize))
	for i := range strs {
		strs[i] = d.str()
	}
	if d.err != nil {
		return nil
	}
	slices.Sort(strs)
	return strs
}

func (d *decoder) skipStrs() {
	for range d.vectorLen(lengthSize) {
		d.strBytes()
	}
}

// stat reads a Stat. It returns the length of the znode's data separately, because model.Stat omits it.
func (d *decoder) stat() (st model.Stat, dataLength int32) {
	fields := decoder{b: d.take(statSize, "a Stat")}
	if d.err != nil {
		return st, 0
	}

	st.Czxid = fields.int64()
	st.Mzxid = fields.int64()
	st.Ctime = fields.int64()
	st.Mtime = fields.int64()
	st.Version = fields.int32()
	st.CVersion = fields.int32()
	st.AVersion = fields.int32()
	st.EphemeralOwner = fields.int64()
	dataLength = fields.int32()
	st.NumChildren = fields.int32()
	st.Pzxid = fields.int64()
	return st, dataLength
}

// multiHeader reads the header of an entry in a multi or multiRead. If done is true, the header
// ends the list instead.
func (d *decoder) multiHeader() (op int32, done bool, code model.Code) {
	op = d.int32()
	done = d.bool()
	code = model.Code(d.int32())
	return op, done, code
}

// A replyHeader is the header of every server frame except the handshake response.
type replyHeader struct {
	xid  int32
	zxid int64
	code model.Code
}

func (d *decoder) header() replyHeader {
	return replyHeader{xid: d.int32(), zxid: d.int64(), code: model.Code(d.int32())}
}
