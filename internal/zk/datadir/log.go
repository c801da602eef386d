package datadir

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/adler32"

	"kstate/internal/util/limit"
	"kstate/internal/zk/jute"
)

// A transaction log consists of a file header, records, and zeros that ZooKeeper has preallocated:
//
//	file header: "ZKLG", format version (int32), database ID (int64)
//	record:      Adler-32 of the body (int64), length of the body (int32), body, 'B'
//
// Each body holds one transaction (see decodeTxn). ZooKeeper stops reading a log at the first record
// that is damaged. A logReader reports the damage and searches for the next intact record.
const (
	logMagic          = "ZKLG"
	fileHeaderBytes   = 16
	checksumBytes     = 8
	recordHeaderBytes = checksumBytes + 4
	recordMark        = 'B'
)

// A logReader reads the records in one transaction log. Unlike ZooKeeper, it continues past damaged records.
type logReader struct {
	name  string
	file  fileWindow
	close func()

	// endsAfter reports whether the log is known to end with the given transaction. If it isn't,
	// zeros may be damage rather than padding, so the reader searches the rest of the file for records.
	endsAfter func(lastZxid int64) bool

	offset     int64 // of the next record
	lastZxid   int64 // of the last record, or noZxid
	pastDamage bool  // the reader has passed the point at which ZooKeeper would stop
}

// Reasons why logReader.readRecord finds no intact record.
var (
	errEndOfLog  = errors.New("end") // there is only padding, or nothing
	errTorn      = errors.New("the file ends in it")
	errWrongMark = errors.New("the mark at the end of the record is wrong")
)

const notALog = "it does not begin as a transaction log of ZooKeeper does"

// open opens a log, which may be compressed. ZooKeeper doesn't compress logs, but operators do. It
// returns an anomaly along with the reader if the header is wrong or unpacking stopped early.
func (f *file) open(endsAfter func(lastZxid int64) bool) (r *logReader, damage *Anomaly, err error) {
	in, err := f.source.Unpack()
	if in == nil {
		return nil, nil, err
	}
	if limit.Exceeded(err) {
		in.Close()
		return nil, nil, err
	}

	r = &logReader{
		name:      f.path,
		file:      fileWindow{in: in, size: in.Size()},
		close:     in.Close,
		endsAfter: endsAfter,
		lastZxid:  noZxid,
	}
	r.offset = min(fileHeaderBytes, r.file.size)

	if err != nil { // only the start of the file could be unpacked
		damage = &Anomaly{Kind: Damaged, File: f.path, Offset: r.file.size, Why: err.Error(), hidesRest: true}
	}
	header := r.file.bytes(0, fileHeaderBytes)
	if r.file.size > 0 && !isFileHeader(header, logMagic) {
		damage = &Anomaly{Kind: Damaged, File: f.path, Why: notALog}
	}
	return r, damage, nil
}

// isFileHeader reports whether the header of a log or snapshot has the given magic and a known format.
func isFileHeader(header []byte, magic string) bool {
	const (
		formatVersion  = 2
		versionLowByte = 7
	)
	return header != nil && string(header[:len(magic)]) == magic && header[versionLowByte] == formatVersion
}

// next returns either the next transaction or an anomaly for the next place that can't be read. At
// the end of the log, both are nil.
func (r *logReader) next() (*Txn, *Anomaly) {
	body, length, err := r.readRecord(r.offset)
	if body == nil {
		return nil, r.skipUnreadable(err)
	}

	// If only the mark is wrong, the transaction is intact, but ZooKeeper would stop here. Report
	// that first without advancing, so that the next call returns the transaction.
	if err == errWrongMark && !r.pastDamage {
		r.pastDamage = true
		return nil, r.anomalyHere(err)
	}

	t, err := decodeTxn(body)
	if err != nil {
		damage := r.anomalyHere(err)
		r.offset += length
		r.pastDamage = true
		return nil, damage
	}
	r.offset += length
	r.lastZxid = t.Zxid
	return t, nil
}

// skipUnreadable advances to the next intact record after readRecord has failed with err. It
// returns an anomaly for the skipped bytes, or nil if the log has simply ended.
func (r *logReader) skipUnreadable(err error) *Anomaly {
	if err == errEndOfLog && (r.offset >= r.file.size || r.endsAfter(r.lastZxid)) {
		return nil
	}

	next := r.resync(r.offset)
	damage := r.anomalyHere(err)
	r.offset = next
	r.pastDamage = true

	moreRecords := next < r.file.size
	switch {
	case err == errEndOfLog && moreRecords:
		damage.Why = "zeros where a record must be"
	case err == errEndOfLog:
		return nil // the zeros were padding after all
	case !moreRecords && r.file.err == nil:
		damage.Kind = Torn
	}
	return damage
}

// readRecord checks the record at an offset, and returns its body and its total length in the file. If
// there is an error, the body is nil, except that errWrongMark may come with an intact body.
func (r *logReader) readRecord(offset int64) (body []byte, length int64, err error) {
	if offset == r.file.size {
		return nil, 0, errEndOfLog
	}
	header := r.file.bytes(offset, recordHeaderBytes)
	if header == nil {
		return nil, 0, errTorn
	}

	checksum := binary.BigEndian.Uint64(header)
	bodyBytes := bodyLength(header)
	switch {
	case bodyBytes == 0 && checksum == 0:
		return nil, 0, errEndOfLog
	case bodyBytes < txnHeaderBytes || bodyBytes > jute.MaxLength:
		return nil, 0, fmt.Errorf("a record cannot have %d bytes", bodyBytes)
	}
	length = recordLength(bodyBytes)
	if offset+length > r.file.size {
		return nil, 0, errTorn
	}

	// A large length may be damage. Check the mark before reading that much.
	markIndex := length - 1
	if bodyBytes > windowBytes {
		mark := make([]byte, 1)
		if _, err := r.file.in.ReadAt(mark, offset+markIndex); err != nil || mark[0] != recordMark {
			return nil, 0, errWrongMark
		}
	}

	record := r.file.bytes(offset, int(length))
	if record == nil {
		return nil, 0, errTorn
	}
	body = record[recordHeaderBytes:markIndex]
	if uint64(adler32.Checksum(body)) != checksum {
		return nil, 0, errors.New("the checksum of a record is wrong")
	}
	if record[markIndex] != recordMark {
		return body, length, errWrongMark
	}
	return body, length, nil
}

// bodyLength returns the length field of a record's header. It is negative in some damaged records.
func bodyLength(header []byte) int64 {
	return int64(int32(binary.BigEndian.Uint32(header[checksumBytes:])))
}

// recordLength returns the size of a whole record, including its header and mark.
func recordLength(bodyBytes int64) int64 { return recordHeaderBytes + bodyBytes + 1 }

// anomalyHere returns an anomaly at the current offset. An error in reading the file overrides why.
func (r *logReader) anomalyHere(why error) *Anomaly {
	if r.file.err != nil {
		why = r.file.err
	}
	return &Anomaly{Kind: Damaged, File: r.name, Offset: r.offset, Why: why.Error(), hidesRest: r.file.err != nil}
}

// leadingZeros is how many zero bytes every record starts with, because its 32-bit checksum is
// stored as an int64.
const leadingZeros = 4

// resync returns the offset of the next intact record after a damaged one, or the file's size.
func (r *logReader) resync(offset int64) int64 {
	// Try the damaged record's length first. If it is right, nothing in the record's data can be
	// mistaken for a record.
	if header := r.file.bytes(offset, recordHeaderBytes); header != nil {
		bodyBytes := bodyLength(header)
		next := offset + recordLength(bodyBytes)
		if bodyBytes >= txnHeaderBytes && next < r.file.size && r.isNextRecord(next) {
			return next
		}
	}

	// Otherwise try each offset, but skip long runs of zeros. A record's checksum contains a
	// nonzero byte, so the record starts at most checksumBytes-1 before the next such byte.
	for offset++; ; offset++ {
		nonzero, found := r.file.findNonzero(offset + leadingZeros)
		if !found {
			return r.file.size
		}
		offset = max(offset, nonzero-(checksumBytes-1))
		if r.isNextRecord(offset) {
			return offset
		}
	}
}

// isNextRecord reports whether offset has an intact record with a higher zxid than the last one.
func (r *logReader) isNextRecord(offset int64) bool {
	header := r.file.bytes(offset, recordHeaderBytes)
	if header == nil || binary.BigEndian.Uint32(header[:leadingZeros]) != 0 {
		return false
	}
	body, _, err := r.readRecord(offset)
	return err == nil && zxidOf(body) > r.lastZxid
}
