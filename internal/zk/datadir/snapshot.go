package datadir

import (
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/klauspost/compress/snappy"

	"kstate/internal/zk/jute"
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
	d := jute.NewStreamDecoder(src)
	s, err := readSnapshot(d)
	if err != nil {
		return nil, &Anomaly{Kind: Damaged, File: f.path, Offset: d.Offset(), Why: err.Error()}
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
		if err == nil && size > jute.MaxLength {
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

func readSnapshot(d *jute.Decoder) (*State, error) {
	if head := d.Bytes(16); d.Err() == nil && (string(head[:4]) != snapshotMagic || head[7] != 2) {
		return nil, errors.New("it does not begin as a snapshot of ZooKeeper does")
	}
	for range d.Count(1) { // sessions
		if d.Int64(); d.Err() != nil {
			break
		}
		d.Int32()
	}
	s := newState()
	lists := map[int64]*znodes.ACL{-1: openACL}
	for range d.Count(1) {
		id := d.Int64()
		list := d.ACL()
		if d.Err() != nil {
			break
		}
		lists[id] = s.acl(list)
	}
	for d.Err() == nil {
		path := d.Text()
		if path == sealedBy {
			break
		}
		n := &znodes.Node{Data: d.Buffer()}
		n.ACL = lists[d.Int64()]
		n.Czxid, n.Mzxid, n.Ctime, n.Mtime = d.Int64(), d.Int64(), d.Int64(), d.Int64()
		n.Version, n.Created, n.AVersion = d.Int32(), d.Int32(), d.Int32()
		n.Owner, n.Pzxid = d.Int64(), d.Int64()
		if d.Err() == nil {
			d.Fail(s.plant(path, n))
		}
	}
	if sum := d.Checksum(); d.Err() == nil && (int64(sum) != d.Int64() || d.Text() != sealedBy) && d.Err() == nil {
		d.Fail(errors.New("the checksum of the snapshot is wrong"))
	}
	if d.Err() != nil {
		return nil, d.Err()
	}
	s.until = writtenUntil(d)
	return s, nil
}

// writtenUntil is the last transaction when the snapshot had been written, or -1 if the
// file does not say it. ZooKeeper adds it with the digest from 3.6 on, and once more alone
// from 3.9 on.
func writtenUntil(d *jute.Decoder) int64 {
	const alone = 8 + 13
	parts := []int{12, 0} // what follows the zxid: version and digest, or nothing
	if d.Available(alone+1) == alone {
		parts = parts[1:]
	}
	until := int64(-1)
	for _, more := range parts {
		zxid := d.Int64()
		d.Bytes(more)
		sum := int64(d.Checksum())
		if d.Int64() != sum || d.Text() != sealedBy || d.Err() != nil {
			break
		}
		until = max(until, zxid)
	}
	return until
}
