package server

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"

	"kstate/internal/util/filelock"
)

// The transaction log is one file, which starts with logMagic and continues with one record for each
// transaction:
//
//	record:  payload length (uint32), CRC-32C of the payload (uint32), payload
//	payload: zxid, time, TxnKind, session, then the changes (see logTxn) or znodes (see logLoad)
//
// The payload lists what a transaction changed rather than what was requested, so replaying it needs
// no checks of versions or permissions. A record is written before the reply is sent, but without
// fsync. The log therefore survives a crash of the process, but not of the machine.
const (
	logName  = "zkserver.log"
	logMagic = "kstate zkserver log 1\n"
)

// The layout of a record's header.
const (
	checksumOffset    = 4
	recordHeaderBytes = 8
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// A txnLog is an open transaction log.
type txnLog struct {
	file  *os.File
	write func(b []byte, at int64) (int, error) // file.WriteAt, unless a test makes it fail
	size  int64                                 // everything before this offset is intact
	buf   []byte                                // reused for encoding records

	lastWriteFailed bool  // as on a full disk; the next write may succeed
	fatalErr        error // if set, no write is attempted again; os.ErrClosed after Store.Close
}

// Open returns a store that persists its transactions to a log in dir. It restores the znodes and
// sessions from an existing log, restarting the session timeouts and continuing with higher zxids.
// An incomplete final record is dropped and reported to Options.Log, but any other damage is an
// error. Only one process can open a directory at a time. The caller must close the store.
func Open(dir string, o Options) (*Store, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("zkserver: data directory: %w", err)
	}
	path := filepath.Join(dir, logName)
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("zkserver: open the log: %w", err)
	}

	// A log from an older kstate is readable by everybody. If another user owns it, it stays so.
	_ = file.Chmod(0o600)
	if err := filelock.Try(file); err != nil {
		file.Close()
		return nil, fmt.Errorf("zkserver: %s is in use by another process: %w", path, err)
	}

	s := emptyStore(o)
	if err := s.readLog(file); err != nil {
		file.Close()
		return nil, fmt.Errorf("zkserver: read the log %s: %w", path, err)
	}
	s.zxid = max(s.zxid, s.firstZxid()-1)
	for _, sess := range s.sessions {
		s.touch(sess)
	}
	return s, nil
}

// Close closes the transaction log, after which the store rejects writes. It does nothing if the
// store has no log.
func (s *Store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.log == nil || errors.Is(s.log.fatalErr, os.ErrClosed) {
		return nil
	}
	s.log.fatalErr = os.ErrClosed
	return filelock.Close(s.log.file)
}

func (s *Store) logf(format string, args ...any) {
	if s.opt.Log != nil {
		s.opt.Log(fmt.Sprintf(format, args...))
	}
}

// logTxn writes the current transaction to the log, if there is one. If that fails, it returns
// false, and the file contains nothing of the transaction.
func (s *Store) logTxn(info *Txn) bool {
	if s.log == nil {
		return true
	}

	b := s.log.startRecord(s.tx.zxid, s.tx.millis, info.Kind, info.Session)
	if info.Kind == TxnCreateSession {
		sess := s.sessions[info.Session]
		b = append(b, sess.passwd[:]...)
		b = putInt64(b, int64(sess.timeout))
	}
	b = putInt32(b, int32(len(s.tx.changes)))
	for i := range s.tx.changes {
		b = putChange(b, &s.tx.changes[i])
	}
	return s.appendRecord(b) == nil
}

func putChange(b []byte, ch *change) []byte {
	b = append(b, byte(ch.kind))
	b = putText(b, ch.path)
	switch ch.kind {
	case changeCreate:
		b = putBuffer(b, ch.data)
		b = putACL(b, ch.acl.Entries)
		b = putInt64(b, ch.node.Owner)
		b = putBool(b, ch.lifetime.sweepable)
		b = putInt64(b, ch.lifetime.ttlMillis)
	case changeData:
		b = putBuffer(b, ch.data)
	case changeACL:
		b = putACL(b, ch.acl.Entries)
	}
	return b
}

// logLoad writes the arguments of a Load to the log, if there is one.
func (s *Store) logLoad(znodes []Znode) error {
	if s.log == nil {
		return nil
	}

	b := s.log.startRecord(s.tx.zxid, s.tx.millis, TxnLoad, noSession)
	b = putInt32(b, int32(len(znodes)))
	for i := range znodes {
		z := &znodes[i]
		acl := z.ACL
		if acl == nil {
			acl = OpenACL
		}
		b = putText(b, z.Path)
		b = putBuffer(b, z.Data)
		b = putACL(b, acl)
		b = putInt64(b, z.Owner)
		b = putInt32(b, z.Version)
		b = putInt64(b, z.Czxid)
	}
	return s.appendRecord(b)
}

// startRecord begins a record, leaving room for the header that appendRecord fills in.
func (l *txnLog) startRecord(zxid, millis int64, kind TxnKind, session int64) []byte {
	var header [recordHeaderBytes]byte
	b := append(l.buf[:0], header[:]...)
	b = putInt64(b, zxid)
	b = putInt64(b, millis)
	b = append(b, byte(kind))
	return putInt64(b, session)
}

// appendRecord fills in the record's header and appends the record to the file. If writing fails, it
// truncates the file after the last intact record. If that fails as well, the store rejects all
// further writes.
func (s *Store) appendRecord(record []byte) error {
	l := s.log
	if cap(record) <= maxReusedBuffer {
		l.buf = record
	}
	if l.fatalErr != nil {
		return fmt.Errorf("zkserver: the log is not writable: %w", l.fatalErr)
	}

	payload := record[recordHeaderBytes:]
	binary.BigEndian.PutUint32(record, uint32(len(payload)))
	binary.BigEndian.PutUint32(record[checksumOffset:], crc32.Checksum(payload, castagnoli))

	if _, err := l.write(record, l.size); err != nil {
		// Clients keep retrying, so report only the first failure.
		if !l.lastWriteFailed {
			l.lastWriteFailed = true
			s.logf("ZooKeeper refuses all writes: they cannot be saved: %v", err)
		}
		if truncateErr := l.file.Truncate(l.size); truncateErr != nil {
			l.fatalErr = errors.Join(err, truncateErr)
		}
		return fmt.Errorf("zkserver: append to the log: %w", err)
	}

	if l.lastWriteFailed {
		l.lastWriteFailed = false
		s.logf("ZooKeeper accepts writes again: %s can be written", l.file.Name())
	}
	l.size += int64(len(record))
	return nil
}
