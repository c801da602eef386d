package server

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"time"

	"kstate/internal/zk/jute"
	"kstate/model"
)

// This file restores a store from its transaction log, whose format is described in log.go. A crash
// can leave the last record incomplete, or torn. That record is dropped, but damage before the end
// of the file is an error.

// Lower bounds on encoded sizes, which limit the counts that a damaged record can claim.
const (
	payloadHeaderBytes = 8 + 8 + 1 + 8   // zxid, time, kind and session
	minChangeBytes     = 1 + lengthBytes // kind and path
	minLoadedNodeBytes = 36              // the fields of a Znode
)

var (
	errTornRecord   = errors.New("the file ends in the middle of a record")
	errMalformedTxn = errors.New("a txn is malformed")
)

// readLog replays the log and prepares it for new records.
func (s *Store) readLog(file *os.File) error {
	fileSize, err := ensureLogMagic(file)
	if err != nil {
		return err
	}

	offset := int64(len(logMagic))
	in := bufio.NewReaderSize(io.NewSectionReader(file, offset, fileSize-offset), 1<<20)
	for offset < fileSize {
		remaining := fileSize - offset
		payload, err := nextRecord(in, remaining)
		if err == errTornRecord {
			s.logf("the log ends in the middle of a txn: its last %d bytes are dropped, everything before is kept", remaining)
			if err := file.Truncate(offset); err != nil {
				return err
			}
			break
		}
		if err != nil {
			return fmt.Errorf("at byte %d: %w", offset, err)
		}

		if err := s.replay(payload); err != nil {
			return fmt.Errorf("at byte %d: %w", offset, err)
		}
		offset += recordHeaderBytes + int64(len(payload))
	}

	s.log = &txnLog{file: file, write: file.WriteAt, size: offset}
	return nil
}

// ensureLogMagic checks that the file starts with logMagic, and writes it if the file is empty or
// has only a part of it. It returns the resulting size of the file.
func ensureLogMagic(file *os.File) (size int64, err error) {
	info, err := file.Stat()
	if err != nil {
		return 0, err
	}
	head := make([]byte, len(logMagic))
	n, err := file.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, err
	}
	if string(head[:n]) != logMagic[:n] {
		return 0, errors.New("it is not a log of this program; give another directory")
	}

	if n < len(logMagic) {
		_, err := file.WriteAt([]byte(logMagic), 0)
		return int64(len(logMagic)), err
	}
	return info.Size(), nil
}

// nextRecord returns the payload of the next record, or errTornRecord. The file has the given
// number of bytes remaining.
func nextRecord(in io.Reader, remaining int64) ([]byte, error) {
	if remaining < recordHeaderBytes {
		return nil, errTornRecord
	}
	var header [recordHeaderBytes]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return nil, err
	}
	length := int64(binary.BigEndian.Uint32(header[:]))
	checksum := binary.BigEndian.Uint32(header[checksumOffset:])

	afterHeader := remaining - recordHeaderBytes
	if length > afterHeader {
		return nil, errTornRecord
	}
	payload := make([]byte, length)
	if _, err := io.ReadFull(in, payload); err != nil {
		return nil, err
	}
	if length > 0 && crc32.Checksum(payload, castagnoli) == checksum {
		return payload, nil
	}

	// The record is invalid. It counts as torn if it is the last, or if the file ends in zeros here.
	if length == afterHeader || (length == 0 && onlyZeros(in)) {
		return nil, errTornRecord
	}
	return nil, errors.New("the checksum of a txn is wrong, and others follow it: the file is damaged")
}

// onlyZeros reads the rest of in and reports whether all of its bytes are zero.
func onlyZeros(in io.Reader) bool {
	b, err := io.ReadAll(in)
	for _, v := range b {
		if v != 0 {
			return false
		}
	}
	return err == nil
}

// replay applies a transaction from the log.
func (s *Store) replay(payload []byte) error {
	if len(payload) < payloadHeaderBytes {
		return errMalformedTxn
	}
	d := jute.NewDecoder(payload)
	zxid := d.Int64()
	millis := d.Int64()
	kind := TxnKind(d.Bytes(1)[0])
	sessionID := d.Int64()

	// This takes the place of begin.
	s.zxid = max(s.zxid, zxid)
	s.lastTxnAt = time.UnixMilli(millis)
	s.tx.zxid = s.zxid
	s.tx.millis = millis
	s.tx.changes = s.tx.changes[:0]

	switch kind {
	case TxnLoad:
		return s.replayLoad(d)
	case TxnCreateSession:
		sess := &session{id: sessionID}
		copy(sess.passwd[:], d.Bytes(passwdLen))
		sess.timeout = time.Duration(d.Int64())
		s.sessions[sessionID] = sess
		s.lastSession = max(s.lastSession, sessionID)
	}

	for range d.Count(minChangeBytes) {
		if err := s.replayChange(d); err != nil {
			return err
		}
	}
	if kind == TxnCloseSession || kind == TxnExpireSession {
		delete(s.sessions, sessionID)
	}
	if d.Err() != nil {
		return errMalformedTxn
	}
	return nil
}

// replayChange reads and applies a change that putChange wrote.
func (s *Store) replayChange(d *jute.Decoder) error {
	kindByte := d.Bytes(1)
	path := d.NonNullText()
	if d.Err() != nil {
		return errMalformedTxn
	}
	kind := changeKind(kindByte[0])

	parentPath, _, _ := splitPath(path)
	exists := s.find(path) != nil
	shouldExist := kind != changeCreate
	if s.find(parentPath) == nil || exists != shouldExist {
		return fmt.Errorf("a txn does not fit the tree at %s", path)
	}

	switch kind {
	case changeCreate:
		data := d.Buffer()
		acl := s.internACL(decodeACL(d))
		n := s.newNode(data, acl)
		n.Owner = d.Int64()
		life := lifetime{sweepable: d.Bool(), ttlMillis: d.Int64()}
		if n.Owner != noSession && s.sessions[n.Owner] == nil {
			return fmt.Errorf("%s has an owner that is no session", path)
		}
		s.addNode(path, n, life)
	case changeDelete:
		s.removeNode(path)
	case changeData:
		s.writeData(path, d.Buffer())
	case changeACL:
		s.writeACL(path, s.internACL(decodeACL(d)))
	default:
		return fmt.Errorf("unknown change %d of %s", kind, path)
	}
	return nil
}

// replayLoad reads and adds the znodes that logLoad wrote.
func (s *Store) replayLoad(d *jute.Decoder) error {
	for range d.Count(minLoadedNodeBytes) {
		z := Znode{
			Path:    d.NonNullText(),
			Data:    d.Buffer(),
			ACL:     decodeACL(d),
			Owner:   d.Int64(),
			Version: d.Int32(),
			Czxid:   d.Int64(),
		}
		if d.Err() != nil || model.CheckPath(z.Path) != nil {
			return errors.New("a load is malformed")
		}
		if err := s.loadOne(&z); err != nil {
			return err
		}
		s.zxid = max(s.zxid, z.Czxid)
	}
	return nil
}
