package datadir

import (
	"cmp"
	"errors"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/jute"
	"kstate/internal/zk/znodes"
)

const (
	snapshotMagic = "ZKSN"
	terminator    = "/" // ends the list of znodes, and follows each checksum
)

// load reads a snapshot into a State, or says where the file is damaged.
func (f *file) load() (s *State, damage *Anomaly) {
	err := userfile.Walk(f.source, func(in *userfile.File) error {
		if err := in.Unreadable(); err != nil {
			return err
		}
		d := jute.NewStreamDecoder(in)
		var err error
		if s, err = readSnapshot(d); err != nil {
			damage = &Anomaly{Kind: Damaged, File: f.path, Offset: d.Offset(), Why: err.Error(), cause: err}
		}
		return errStop
	})
	switch {
	case err != errStop:
		return nil, openFailure(f.path, cmp.Or(err, errors.New("it holds no file")))
	case damage != nil:
		return nil, damage
	}
	s.Zxid = f.zxid
	return s, nil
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
		lists[id] = s.internACL(list)
	}
	for count := int64(1); d.Err() == nil; count++ {
		path := d.Text()
		if path == terminator {
			break
		}
		if path == "" && count > 1 { // zeros would be the root again and again
			d.Fail(errors.New("a znode has no path"))
		}
		d.Fail(limit.Znodes.Check(count))
		n := &znodes.Node{Data: d.Buffer()}
		n.ACL = lists[d.Int64()]
		n.Czxid, n.Mzxid, n.Ctime, n.Mtime = d.Int64(), d.Int64(), d.Int64(), d.Int64()
		n.Version, n.Created, n.AVersion = d.Int32(), d.Int32(), d.Int32()
		n.Owner, n.Pzxid = d.Int64(), d.Int64()
		if d.Err() == nil {
			d.Fail(s.addFromSnapshot(path, n))
		}
	}
	if sum := d.Checksum(); d.Err() == nil && (int64(sum) != d.Int64() || d.Text() != terminator) && d.Err() == nil {
		d.Fail(errors.New("the checksum of the snapshot is wrong"))
	}
	if d.Err() != nil {
		return nil, d.Err()
	}
	s.containsUpTo = writtenUntil(d)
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
		if d.Int64() != sum || d.Text() != terminator || d.Err() != nil {
			break
		}
		until = max(until, zxid)
	}
	return until
}
