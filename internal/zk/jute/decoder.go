package jute

import (
	"encoding/binary"
	"errors"
	"hash"
	"hash/adler32"
	"io"

	"kstate/internal/zk/znodes"
)

// MaxLength is the longest record or value that is read. ZooKeeper's own limit is 1 MB,
// unless it was raised. A damaged length must not cost more memory than this.
const MaxLength = 128 << 20

// ErrLength means that a length is negative or too large, or that a slice ends too early.
var ErrLength = errors.New("a length in it is wrong")

// nullLength is the length of a null buffer, string or list.
const nullLength = -1

// A Decoder reads Jute-encoded values from a byte slice or a stream. After the first error, every
// read returns a zero value.
//
// Integers are big-endian. Buffers, strings and lists start with their length as an int32.
type Decoder struct {
	buf []byte
	pos int // index in buf of the next byte to decode
	err error

	// These are set only for a stream, of which buf holds a part.
	src    io.Reader
	offset int64       // position of buf[0] in the stream
	sum    hash.Hash32 // checksum of the stream before buf[summed]
	summed int
}

// NewDecoder returns a Decoder that reads from b.
func NewDecoder(b []byte) *Decoder { return &Decoder{buf: b} }

// NewStreamDecoder returns a Decoder that reads from src and keeps a running checksum.
func NewStreamDecoder(src io.Reader) *Decoder { return &Decoder{src: src, sum: adler32.New()} }

// Err returns the first error that the decoder encountered, or nil.
func (d *Decoder) Err() error { return d.err }

// Fail stops decoding with an error that the caller detected. It does nothing if err is nil or the
// decoder has already failed.
func (d *Decoder) Fail(err error) {
	if d.err == nil {
		d.err = err
	}
}

// Offset returns the byte offset of the next value in the input.
func (d *Decoder) Offset() int64 { return d.offset + int64(d.pos) }

// Left returns the number of bytes that remain to be decoded from a slice.
func (d *Decoder) Left() int { return len(d.buf) - d.pos }

// Rest returns the undecoded remainder of the input slice, or nil after an error.
func (d *Decoder) Rest() []byte {
	if d.err != nil {
		return nil
	}
	return d.buf[d.pos:]
}

// Available returns the number of bytes remaining in a stream, up to limit. It reads ahead to count
// them, but reaching the end of the stream doesn't set an error.
func (d *Decoder) Available(limit int) int {
	before := d.err
	d.fill(limit)
	d.err = before
	return min(d.Left(), limit)
}

// Bytes reads the next n bytes. The returned slice is valid only until the next call to the decoder.
func (d *Decoder) Bytes(n int) []byte {
	if d.err != nil {
		return nil
	}
	if n < 0 || n > MaxLength {
		d.err = ErrLength
		return nil
	}
	if n > d.Left() && !d.fill(n) {
		return nil
	}
	d.pos += n
	return d.buf[d.pos-n : d.pos]
}

// fill reads from the stream until n undecoded bytes are buffered. If it can't, it sets d.err and
// returns false. The buffer grows only as bytes arrive.
func (d *Decoder) fill(n int) bool {
	if d.src == nil {
		d.err = ErrLength
		return false
	}

	// Add the decoded bytes to the checksum, and drop them from the buffer.
	d.Checksum()
	d.offset += int64(d.pos)
	kept := copy(d.buf, d.buf[d.pos:])
	d.buf = d.buf[:kept]
	d.pos = 0
	d.summed = 0

	const minBufferBytes = 64 << 10
	for len(d.buf) < n {
		if len(d.buf) == cap(d.buf) {
			larger := make([]byte, 0, max(minBufferBytes, 2*cap(d.buf)))
			d.buf = append(larger, d.buf...)
		}
		got, err := d.src.Read(d.buf[len(d.buf):cap(d.buf)])
		d.buf = d.buf[:len(d.buf)+got]
		if err != nil && len(d.buf) < n {
			if err == io.EOF && len(d.buf) > 0 {
				err = io.ErrUnexpectedEOF
			}
			d.err = err
			return false
		}
	}
	return true
}

// Checksum returns the Adler-32 checksum of all the bytes decoded so far. It may be called only on
// a stream decoder.
func (d *Decoder) Checksum() uint32 {
	d.sum.Write(d.buf[d.summed:d.pos])
	d.summed = d.pos
	return d.sum.Sum32()
}

// Int32 reads a 32-bit integer.
func (d *Decoder) Int32() int32 {
	if b := d.Bytes(4); b != nil {
		return int32(binary.BigEndian.Uint32(b))
	}
	return 0
}

// Int64 reads a 64-bit integer.
func (d *Decoder) Int64() int64 {
	if b := d.Bytes(8); b != nil {
		return int64(binary.BigEndian.Uint64(b))
	}
	return 0
}

// Bool reads a boolean.
func (d *Decoder) Bool() bool {
	b := d.Bytes(1)
	return b != nil && b[0] != 0
}

// Buffer reads a length-prefixed byte buffer and returns a copy. It returns nil for a null buffer
// and a non-nil slice for an empty one.
func (d *Decoder) Buffer() []byte {
	n := d.Int32()
	if n == nullLength {
		return nil
	}
	b := d.Bytes(int(n))
	if d.err != nil {
		return nil
	}
	return append(make([]byte, 0, len(b)), b...)
}

// Text reads a string. A null string is read as "".
func (d *Decoder) Text() string {
	n := d.Int32()
	if n == nullLength {
		return ""
	}
	return string(d.Bytes(int(n)))
}

// NonNullText is like Text but treats a null string as an error.
func (d *Decoder) NonNullText() string { return string(d.Bytes(int(d.Int32()))) }

// Count reads the length of a list whose elements take at least minSize bytes each. A null list has
// length 0. When decoding a stream, the length can't be checked against the remaining input, so the
// caller must not use it to size an allocation.
func (d *Decoder) Count(minSize int) int {
	n := d.Int32()
	exceedsInput := d.src == nil && int(n) > d.Left()/minSize
	if n < nullLength || exceedsInput {
		d.Fail(ErrLength)
	}
	if d.err != nil {
		return 0
	}
	return max(0, int(n))
}

// ACL reads an access control list. It returns nil for a null or empty list.
func (d *Decoder) ACL() []znodes.Permission {
	const minEntryBytes = 12 // the permissions and the lengths of two strings
	var list []znodes.Permission
	for range d.Count(minEntryBytes) {
		p := znodes.Permission{Perms: d.Int32(), Scheme: d.Text(), ID: d.Text()}
		if d.err != nil {
			return nil
		}
		list = append(list, p)
	}
	return list
}
