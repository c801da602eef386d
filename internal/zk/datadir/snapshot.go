package datadir

import (
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/snappy"

	"kstate/internal/zk/znodes"
)

const (
	snapshotMagic = "ZKSN"
	sealedBy      = "/" // ends the list of znodes, and follows each checksum
)

// load reads a snapshot into a State, or says where the file is damaged.
func (f *file) load() (*State, *Anomaly) {
	in, err := os.Open(f.path)
	if err != nil {
		return nil, unopened(f.path, err)
	}
	defer in.Close()
	src, err := decompress(in, f.packed)
	if err != nil {
		return nil, &Anomaly{Kind: Damaged, File: f.path, Why: err.Error()}
	}
	d := streamDecoder(src)
	s, err := readSnapshot(d)
	if err != nil {
		return nil, &Anomaly{Kind: Damaged, File: f.path, Offset: d.at(), Why: err.Error()}
	}
	s.Zxid = f.zxid
	return s, nil
}

// decompress returns the content of a file that may be packed with gz or snappy.
func decompress(in io.Reader, method string) (io.Reader, error) {
	switch method {
	case "gz":
		return gzip.NewReader(in)
	case "snappy":
		head := make([]byte, 16)
		if _, err := io.ReadFull(in, head); err != nil || string(head[:8]) != "\x82SNAPPY\x00" {
			return nil, errors.New("it is not a file of snappy-java")
		}
		return &snappyReader{in: in}, nil
	}
	return in, nil
}

// snappyReader reads the blocks of snappy-java: each has its length and then plain Snappy.
type snappyReader struct {
	in     io.Reader
	packed []byte
	block  []byte
	rest   []byte // of block
}

func (r *snappyReader) Read(out []byte) (int, error) {
	for len(r.rest) == 0 {
		var length [4]byte
		if _, err := io.ReadFull(r.in, length[:]); err != nil {
			return 0, err
		}
		n := binary.BigEndian.Uint32(length[:])
		if n > 1<<24 { // snappy-java's blocks have 32 kB, and at most 512 MB
			return 0, fmt.Errorf("a compressed block cannot have %d bytes", n)
		}
		r.packed = append(r.packed[:0], make([]byte, n)...)
		if _, err := io.ReadFull(r.in, r.packed); err != nil {
			return 0, err
		}
		size, err := snappy.DecodedLen(r.packed)
		if err == nil && size > maxLength {
			err = fmt.Errorf("a compressed block cannot hold %d bytes", size)
		}
		if err == nil {
			r.block, err = snappy.Decode(r.block[:cap(r.block)], r.packed)
		}
		if err != nil {
			return 0, err
		}
		r.rest = r.block
	}
	n := copy(out, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

func readSnapshot(d *decoder) (*State, error) {
	if head := d.take(16); d.err == nil && (string(head[:4]) != snapshotMagic || head[7] != 2) {
		return nil, errors.New("it does not begin as a snapshot of ZooKeeper does")
	}
	for range d.count() { // sessions
		if d.int64(); d.err != nil {
			break
		}
		d.int32()
	}
	s := newState()
	lists := map[int64]*znodes.ACL{-1: openACL}
	for range d.count() {
		id := d.int64()
		list := d.permissions()
		if d.err != nil {
			break
		}
		lists[id] = s.acl(list)
	}
	for d.err == nil {
		path := d.text()
		if path == sealedBy {
			break
		}
		n := &znodes.Node{Data: d.buffer()}
		n.ACL = lists[d.int64()]
		n.Czxid, n.Mzxid, n.Ctime, n.Mtime = d.int64(), d.int64(), d.int64(), d.int64()
		n.Version, n.Created, n.AVersion = d.int32(), d.int32(), d.int32()
		n.Owner, n.Pzxid = d.int64(), d.int64()
		if d.err == nil {
			d.err = s.plant(path, n)
		}
	}
	if sum := d.checksum(); d.err == nil && (int64(sum) != d.int64() || d.text() != sealedBy) && d.err == nil {
		d.err = errors.New("the checksum of the snapshot is wrong")
	}
	if d.err != nil {
		return nil, d.err
	}
	s.until = writtenUntil(d)
	return s, nil
}

// writtenUntil is the last transaction when the snapshot had been written, or -1 if the
// file does not say it. ZooKeeper adds it with the digest from 3.6 on, and once more alone
// from 3.9 on.
func writtenUntil(d *decoder) int64 {
	const alone = 8 + 13
	parts := []int{12, 0} // what follows the zxid: version and digest, or nothing
	if d.fill(alone + 1); d.left() == alone {
		parts = parts[1:]
	}
	d.err = nil // a snapshot may end here
	until := int64(-1)
	for _, more := range parts {
		zxid := d.int64()
		d.take(more)
		sum := int64(d.checksum())
		if d.int64() != sum || d.text() != sealedBy || d.err != nil {
			break
		}
		until = max(until, zxid)
	}
	return until
}
