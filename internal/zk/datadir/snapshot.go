package datadir

import (
	"errors"

	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/jute"
	"kstate/internal/zk/znodes"
)

// A snapshot consists of these parts:
//
//  1. A file header, like that of a log but with the magic "ZKSN".
//  2. The sessions and their timeouts.
//  3. The distinct ACLs, each with an ID by which znodes refer to it.
//  4. The znodes, parents first, followed by the path "/". The root's own path is empty.
//  5. A seal, which is the Adler-32 checksum of everything before it and the string "/".
//  6. From ZooKeeper 3.6 on, trailers with seals of their own (see readTrailers).
const (
	snapshotMagic = "ZKSN"
	terminator    = "/" // ends the list of znodes, and each seal
	sealBytes     = checksumBytes + 4 + len(terminator)
	openACLID     = -1 // refers to the open ACL, which the snapshot doesn't list
)

// load reads a snapshot into a State, or returns an anomaly that says why it can't.
func (f *file) load() (s *State, damage *Anomaly) {
	// The snapshot may be compressed or archived, so use the first file that Walk finds in it.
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
	case err == nil:
		return nil, openFailure(f.path, errors.New("it holds no file"))
	case err != errStop:
		return nil, openFailure(f.path, err)
	case damage != nil:
		return nil, damage
	}
	s.Zxid = f.zxid
	return s, nil
}

func readSnapshot(d *jute.Decoder) (*State, error) {
	header := d.Bytes(fileHeaderBytes)
	if d.Err() == nil && !isFileHeader(header, snapshotMagic) {
		return nil, errors.New("it does not begin as a snapshot of ZooKeeper does")
	}

	s := newState()
	skipSessions(d)
	acls := s.readACLs(d)
	s.readZnodes(d, acls)
	if !readSeal(d) {
		d.Fail(errors.New("the checksum of the snapshot is wrong"))
	}
	if d.Err() != nil {
		return nil, d.Err()
	}

	s.containsUpTo = readTrailers(d)
	return s, nil
}

func skipSessions(d *jute.Decoder) {
	for range d.Count(1) {
		d.Int64() // ID
		d.Int32() // timeout
		if d.Err() != nil {
			return
		}
	}
}

// readACLs returns the snapshot's ACLs by ID.
func (s *State) readACLs(d *jute.Decoder) map[int64]*znodes.ACL {
	acls := map[int64]*znodes.ACL{openACLID: openACL}
	for range d.Count(1) {
		id := d.Int64()
		entries := d.ACL()
		if d.Err() != nil {
			break
		}
		acls[id] = s.internACL(entries)
	}
	return acls
}

// readZnodes adds the snapshot's znodes to the tree.
func (s *State) readZnodes(d *jute.Decoder, acls map[int64]*znodes.ACL) {
	for count := int64(1); d.Err() == nil; count++ {
		path := d.Text()
		if path == terminator {
			return
		}
		// Without this check, a run of zeros would be read as the root again and again.
		if path == "" && count > 1 {
			d.Fail(errors.New("a znode has no path"))
		}
		d.Fail(limit.Znodes.Check(count))

		n := &znodes.Node{
			Data:     d.Buffer(),
			ACL:      acls[d.Int64()],
			Czxid:    d.Int64(),
			Mzxid:    d.Int64(),
			Ctime:    d.Int64(),
			Mtime:    d.Int64(),
			Version:  d.Int32(),
			Created:  d.Int32(),
			AVersion: d.Int32(),
			Owner:    d.Int64(),
			Pzxid:    d.Int64(),
		}
		if d.Err() == nil {
			d.Fail(s.addFromSnapshot(path, n))
		}
	}
}

// readSeal reads a seal and reports whether it matches everything that was read before it.
func readSeal(d *jute.Decoder) bool {
	checksum := int64(d.Checksum())
	return d.Int64() == checksum && d.Text() == terminator && d.Err() == nil
}

// readTrailers returns the zxid that the server had reached when it finished the snapshot, or noZxid
// if the file doesn't say. From 3.6 on, ZooKeeper may add a trailer with that zxid and the tree's
// digest. From 3.9 on, it may also add one with the zxid alone.
func readTrailers(d *jute.Decoder) int64 {
	const zxidTrailerBytes = 8 + sealBytes
	onlyZxidTrailer := d.Available(zxidTrailerBytes+1) == zxidTrailerBytes

	last := int64(noZxid)
	if !onlyZxidTrailer {
		zxid := d.Int64()
		d.Bytes(digestBytes)
		if !readSeal(d) {
			return noZxid
		}
		last = max(last, zxid)
	}

	zxid := d.Int64()
	if readSeal(d) {
		last = max(last, zxid)
	}
	return last
}
