package server

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"time"

	"kstate/internal/util/filelock"
	"kstate/internal/zk/jute"
	"kstate/model"
)

// The transaction log is one file, which starts with logMagic and continues with one record for each
// transaction:
//
//	record:  payload length (uint32), CRC-32C of the payload (uint32), payload
//	payload: zxid, time, TxnKind, session, then the changes (see appendLog) or znodes (see logLoad)
//
// The payload lists what a transaction changed rather than what was requested, so replaying it needs
// no checks of versions or permissions. A record is written before the reply is sent, but without
// fsync. The log therefore survives a crash of the process, but not of the machine.
const (
	logName  = "zkserver.log"
	logMagic = "kstate zkserver log 1\n"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

type txnLog struct {
	file    *os.File
	write   func(b []byte, at int64) (int, error) // into file; tests make it fail
	size    int64                                 // everything before this offset is intact
	buf     []byte
	broken  error
	failing bool // the last write failed, and that was told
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
	_ = file.Chmod(0o600) // an older kstate has let everybody read it; if it is not ours, it stays as it is
	if err := filelock.Try(file); err != nil {
		file.Close()
		return nil, fmt.Errorf("zkserver: %s is in use by another process: %w", path, err)
	}
	s := emptyStore(o)
	if err := s.readLog(file); err != nil {
		file.Close()
		return nil, fmt.Errorf("zkserver: read the log %s: %w", path, err)
	}
	first := o.FirstZxid
	if first == 0 {
		first = epochZxid(s.clock()) + 1
	}
	s.zxid = max(s.zxid, first-1)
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
	if s.log == nil || errors.Is(s.log.broken, os.ErrClosed) {
		return nil
	}
	s.log.broken = os.ErrClosed
	return filelock.Close(s.log.file)
}

func (s *Store) logf(format string, args ...any) {
	if s.opt.Log != nil {
		s.opt.Log(fmt.Sprintf(format, args...))
	}
}

// appendLog writes the current txn to the log. If that fails, it returns false, and the
// file contains nothing of the txn.
func (s *Store) appendLog(info *Txn) bool {
	if s.log == nil {
		return true
	}
	b := s.log.start(s.tx.zxid, s.tx.millis, info.Kind, info.Session)
	if info.Kind == TxnCreateSession {
		sess := s.sessions[info.Session]
		b = putInt64(append(b, sess.passwd[:]...), int64(sess.timeout))
	}
	b = putInt32(b, int32(len(s.tx.changes)))
	for i := range s.tx.changes {
		b = putChange(b, &s.tx.changes[i])
	}
	return s.writeLog(b) == nil
}

func putChange(b []byte, ch *change) []byte {
	b = putText(append(b, byte(ch.kind)), ch.path)
	switch ch.kind {
	case changeCreate:
		b = putACL(putBuffer(b, ch.data), ch.acl.Entries)
		b = putInt64(putBool(putInt64(b, ch.node.Owner), ch.lifetime.timed), ch.lifetime.ttlMillis)
	case changeData:
		b = putBuffer(b, ch.data)
	case changeACL:
		b = putACL(b, ch.acl.Entries)
	}
	return b
}

// logLoad writes the arguments of a Load to the log.
func (s *Store) logLoad(znodes []Znode) error {
	if s.log == nil {
		return nil
	}
	b := s.log.start(s.tx.zxid, s.tx.millis, TxnLoad, 0)
	b = putInt32(b, int32(len(znodes)))
	for i := range znodes {
		z := &znodes[i]
		acl := z.ACL
		if acl == nil {
			acl = OpenACL
		}
		b = putACL(putBuffer(putText(b, z.Path), z.Data), acl)
		b = putInt64(putInt32(putInt64(b, z.Owner), z.Version), z.Czxid)
	}
	return s.writeLog(b)
}

// start begins a record and leaves room for its length and checksum.
func (l *txnLog) start(zxid, millis int64, kind TxnKind, session int64) []byte {
	b := append(l.buf[:0], 0, 0, 0, 0, 0, 0, 0, 0)
	b = append(putInt64(putInt64(b, zxid), millis), byte(kind))
	return putInt64(b, session)
}

// writeLog fills in the length and checksum and appends the record. If writing fails, it
// cuts the file back to the last intact record; if that fails as well, the store refuses
// all further writes.
func (s *Store) writeLog(b []byte) error {
	l := s.log
	if cap(b) <= maxReusedBuffer {
		l.buf = b
	}
	if l.broken != nil {
		return fmt.Errorf("zkserver: the log is not writable: %w", l.broken)
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-8))
	binary.BigEndian.PutUint32(b[4:], crc32.Checksum(b[8:], castagnoli))
	if _, err := l.write(b, l.size); err != nil {
		if !l.failing { // each client tries again and again
			l.failing = true
			s.logf("ZooKeeper refuses all writes: they cannot be saved: %v", err)
		}
		if cut := l.file.Truncate(l.size); cut != nil {
			l.broken = errors.Join(err, cut)
		}
		return fmt.Errorf("zkserver: append to the log: %w", err)
	}
	if l.failing {
		l.failing = false
		s.logf("ZooKeeper accepts writes again: %s can be written", l.file.Name())
	}
	l.size += int64(len(b))
	return nil
}

// readLog replays the log and prepares it for new records.
func (s *Store) readLog(file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	total := info.Size()
	l := &txnLog{file: file, write: file.WriteAt, size: int64(len(logMagic))}
	head := make([]byte, len(logMagic))
	if n, err := file.ReadAt(head, 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	} else if string(head[:n]) != logMagic[:n] {
		return errors.New("it is not a log of this program; give another directory")
	} else if n < len(logMagic) {
		if _, err := file.WriteAt([]byte(logMagic), 0); err != nil {
			return err
		}
		total = l.size
	}
	in := bufio.NewReaderSize(io.NewSectionReader(file, l.size, total-l.size), 1<<20)
	for l.size < total {
		payload, torn, err := nextRecord(in, total-l.size)
		if err != nil {
			return fmt.Errorf("at byte %d: %w", l.size, err)
		}
		if torn {
			s.logf("the log ends in the middle of a txn: its last %d bytes are dropped, everything before is kept", total-l.size)
			if err := file.Truncate(l.size); err != nil {
				return err
			}
			break
		}
		if err := s.replay(payload); err != nil {
			return fmt.Errorf("at byte %d: %w", l.size, err)
		}
		l.size += 8 + int64(len(payload))
	}
	s.log = l
	return nil
}

// nextRecord reads the next record. left is how many bytes the file still has. torn means
// that the file ends in the middle of the record.
func nextRecord(in io.Reader, left int64) (payload []byte, torn bool, err error) {
	if left < 8 {
		return nil, true, nil
	}
	var head [8]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return nil, false, err
	}
	n := int64(binary.BigEndian.Uint32(head[:]))
	if n > left-8 {
		return nil, true, nil
	}
	payload = make([]byte, n)
	if _, err := io.ReadFull(in, payload); err != nil {
		return nil, false, err
	}
	if n > 0 && crc32.Checksum(payload, castagnoli) == binary.BigEndian.Uint32(head[4:]) {
		return payload, false, nil
	}
	if n == left-8 || n == 0 && onlyZeros(in) {
		return nil, true, nil
	}
	return nil, false, errors.New("the checksum of a txn is wrong, and others follow it: the file is damaged")
}

func onlyZeros(in io.Reader) bool {
	b, err := io.ReadAll(in)
	for _, v := range b {
		if v != 0 {
			return false
		}
	}
	return err == nil
}

// replay applies a txn from the log.
func (s *Store) replay(payload []byte) error {
	if len(payload) < 25 {
		return errors.New("a txn is malformed")
	}
	d := jute.NewDecoder(payload)
	s.zxid = max(s.zxid, d.Int64())
	s.tx.zxid, s.tx.millis = s.zxid, d.Int64()
	s.now = time.UnixMilli(s.tx.millis)
	s.tx.changes = s.tx.changes[:0]
	kind := TxnKind(d.Bytes(1)[0])
	id := d.Int64()
	switch kind {
	case TxnLoad:
		return s.replayLoad(d)
	case TxnCreateSession:
		sess := &session{id: id}
		copy(sess.passwd[:], d.Bytes(passwdLen))
		sess.timeout = time.Duration(d.Int64())
		s.sessions[id] = sess
		s.lastSession = max(s.lastSession, id)
	}
	for n := d.Count(5); n > 0; n-- {
		if err := s.replayChange(d); err != nil {
			return err
		}
	}
	if kind == TxnCloseSession || kind == TxnExpireSession {
		delete(s.sessions, id)
	}
	if d.Err() != nil {
		return errors.New("a txn is malformed")
	}
	return nil
}

func (s *Store) replayChange(d *jute.Decoder) error {
	kind := d.Bytes(1)
	path := d.NonNullText()
	if d.Err() != nil {
		return errors.New("a txn is malformed")
	}
	parentPath, _, _ := splitPath(path)
	if s.find(parentPath) == nil || (s.find(path) == nil) != (changeKind(kind[0]) == changeCreate) {
		return fmt.Errorf("a txn does not fit the tree at %s", path)
	}
	switch changeKind(kind[0]) {
	case changeCreate:
		data := d.Buffer()
		n := s.newNode(data, s.internACL(decodeACL(d)))
		n.Owner = d.Int64()
		timed, ttl := d.Bool(), d.Int64()
		if n.Owner != 0 && s.sessions[n.Owner] == nil {
			return fmt.Errorf("%s has an owner that is no session", path)
		}
		s.addNode(path, n, lifetime{timed, ttl})
	case changeDelete:
		s.removeNode(path)
	case changeData:
		s.writeData(path, d.Buffer())
	case changeACL:
		s.writeACL(path, s.internACL(decodeACL(d)))
	default:
		return fmt.Errorf("unknown change %d of %s", kind[0], path)
	}
	return nil
}

func (s *Store) replayLoad(d *jute.Decoder) error {
	for n := d.Count(36); n > 0; n-- {
		z := Znode{Path: d.NonNullText(), Data: d.Buffer(), ACL: decodeACL(d), Owner: d.Int64(), Version: d.Int32(), Czxid: d.Int64()}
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
