package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"hash/adler32"
	"io"

	"kstate/internal/zk/znodes"
)

// maxLength is the longest record or value that is read. ZooKeeper's own limit is 1 MB,
// unless it was raised. A damaged length must not cost more memory than this.
const maxLength = 128 << 20

var errLength = errors.New("a length in it is wrong")

// decoder reads jute, ZooKeeper's binary encoding, from a slice or from a stream. After its
// first error, all further values are zero.
type decoder struct {
	buf []byte
	pos int // in buf: what is before it is decoded
	err error

	// Only for streams.
	src    io.Reader
	offset int64       // of buf[0]
	sum    hash.Hash32 // of everything before buf[summed]
	summed int
}

func streamDecoder(src io.Reader) *decoder { return &decoder{src: src, sum: adler32.New()} }

// at is the offset of the next value.
func (d *decoder) at() int64 { return d.offset + int64(d.pos) }

// left is how many bytes of a slice are not decoded yet.
func (d *decoder) left() int { return len(d.buf) - d.pos }

// take returns the next n bytes. They are valid until the next call.
func (d *decoder) take(n int) []byte {
	if d.err != nil {
		return nil
	}
	if n < 0 || n > maxLength {
		d.err = errLength
		return nil
	}
	if n > d.left() && !d.fill(n) {
		return nil
	}
	d.pos += n
	return d.buf[d.pos-n : d.pos]
}

// fill reads on until there are n bytes. The buffer grows only as bytes arrive.
func (d *decoder) fill(n int) bool {
	if d.src == nil {
		d.err = errLength
		return false
	}
	d.checksum()
	d.offset += int64(d.pos)
	d.buf = d.buf[:copy(d.buf, d.buf[d.pos:])]
	d.pos, d.summed = 0, 0
	for len(d.buf) < n {
		if len(d.buf) == cap(d.buf) {
			d.buf = append(make([]byte, 0, max(1<<16, 2*cap(d.buf))), d.buf...)
		}
		got, err := d.src.Read(d.buf[len(d.buf):cap(d.buf)])
		d.buf = d.buf[:len(d.buf)+got]
		if err != nil && len(d.buf) < n {
			if d.err = err; err == io.EOF && len(d.buf) > 0 {
				d.err = io.ErrUnexpectedEOF
			}
			return false
		}
	}
	return true
}

// checksum is the Adler-32 of everything that is decoded.
func (d *decoder) checksum() uint32 {
	d.sum.Write(d.buf[d.summed:d.pos])
	d.summed = d.pos
	return d.sum.Sum32()
}

func (d *decoder) int32() int32 {
	if b := d.take(4); b != nil {
		return int32(binary.BigEndian.Uint32(b))
	}
	return 0
}

func (d *decoder) int64() int64 {
	if b := d.take(8); b != nil {
		return int64(binary.BigEndian.Uint64(b))
	}
	return 0
}

func (d *decoder) bool() bool {
	b := d.take(1)
	return b != nil && b[0] != 0
}

// buffer returns a copy of a byte buffer. A null buffer is nil, an empty one is not.
func (d *decoder) buffer() []byte {
	n := d.int32()
	if n == -1 || d.err != nil {
		return nil
	}
	b := d.take(int(n))
	return append(make([]byte, 0, len(b)), b...)
}

func (d *decoder) text() string {
	n := d.int32()
	if n == -1 {
		return ""
	}
	return string(d.take(int(n)))
}

// path reads a znode's path, which must begin with a slash.
func (d *decoder) path() string {
	path := d.text()
	if d.err == nil && (path == "" || path[0] != '/') {
		d.err = fmt.Errorf("%q is not a path", path)
	}
	return path
}

// count reads the length of a list.
func (d *decoder) count() int {
	n := d.int32()
	if n < -1 || d.src == nil && int(n) > d.left() {
		d.err = errLength
	}
	if d.err != nil {
		return 0
	}
	return max(0, int(n))
}

func (d *decoder) permissions() []znodes.Permission {
	var list []znodes.Permission
	for range d.count() {
		p := znodes.Permission{Perms: d.int32(), Scheme: d.text(), ID: d.text()}
		if d.err != nil {
			return nil
		}
		list = append(list, p)
	}
	return list
}
