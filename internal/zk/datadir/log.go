package datadir

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/adler32"
	"io"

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

const (
	windowBytes   = 1 << 18 // how much of the file a logReader reads ahead
	lookBackBytes = 1 << 13 // how much it keeps before the offset, because resync steps back a little
)

// A logReader reads the records in one transaction log. Unlike ZooKeeper, it continues past damaged records.
type logReader struct {
	name  string
	in    io.ReaderAt
	size  int64
	close func()

	// trustPadding reports whether zeros after the given transaction may be taken for the end of the
	// log, as ZooKeeper does. If not, the reader searches the rest of the file for records.
	trustPadding func(lastZxid int64) bool

	offset     int64 // of the next record
	lastZxid   int64 // of the last record, or noZxid
	pastDamage bool  // the reader has passed the point at which ZooKeeper would stop

	window       []byte // a cached part of the file
	windowOffset int64
	err          error // the first error when reading the file
}

// Reasons why logReader.record finds no intact record.
var (
	errEnd  = errors.New("end") // there is only padding, or nothing
	errTorn = errors.New("the file ends in it")
	errMark = errors.New("the mark at the end of the record is wrong")
)

// open opens a log, which may be compressed. ZooKeeper doesn't compress logs, but operators do. It
// returns an anomaly along with the reader if the header is wrong or unpacking stopped early.
func (f *file) open(trustPadding func(lastZxid int64) bool) (r *logReader, damage *Anomaly, err error) {
	in, err := f.source.Unpack()
	if in == nil {
		return nil, nil, err
	}
	if limit.Exceeded(err) {
		in.Close()
		return nil, nil, err
	}

	r = &logReader{
		name:         f.path,
		in:           in,
		size:         in.Size(),
		close:        in.Close,
		trustPadding: trustPadding,
		lastZxid:     noZxid,
	}
	r.offset = min(fileHeaderBytes, r.size)

	if err != nil {
		damage = &Anomaly{Kind: Damaged, File: f.path, Offset: r.size, Why: err.Error(), hidesRest: true}
	}
	header := r.bytes(0, fileHeaderBytes)
	if r.size > 0 && !isFileHeader(header, logMagic) {
		damage = &Anomaly{Kind: Damaged, File: f.path, Why: "it does not begin as a transaction log of ZooKeeper does"}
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
	body, length, err := r.record(r.offset)
	if body == nil {
		return nil, r.skipUnreadable(err)
	}

	// If only the mark is wrong, the transaction is intact, but ZooKeeper would stop here. Report
	// that first without advancing, so that the next call returns the transaction.
	if err == errMark && !r.pastDamage {
		r.pastDamage = true
		return nil, r.damage(err)
	}

	t, err := decodeTxn(body)
	if err != nil {
		damage := r.damage(err)
		r.offset += length
		r.pastDamage = true
		return nil, damage
	}
	r.offset += length
	r.lastZxid = t.Zxid
	return t, nil
}

// skipUnreadable advances to the next intact record after record has failed with err. It returns an
// anomaly for the skipped bytes, or nil if the log has simply ended.
func (r *logReader) skipUnreadable(err error) *Anomaly {
	if err == errEnd && (r.offset >= r.size || r.trustPadding(r.lastZxid)) {
		return nil
	}

	next := r.resync(r.offset)
	damage := r.damage(err)
	r.offset = next
	r.pastDamage = true

	moreRecords := next < r.size
	switch {
	case err == errEnd && moreRecords:
		damage.Why = "zeros where a record must be"
	case err == errEnd:
		return nil
	case !moreRecords && r.err == nil:
		damage.Kind = Torn
	}
	return damage
}

// record checks the record at an offset, and returns its body and its total length in the file. If
// there is an error, the body is nil, except that errMark may come with an intact body.
func (r *logReader) record(offset int64) (body []byte, length int64, err error) {
	if offset == r.size {
		return nil, 0, errEnd
	}
	header := r.bytes(offset, recordHeaderBytes)
	if header == nil {
		return nil, 0, errTorn
	}

	checksum := binary.BigEndian.Uint64(header)
	bodyBytes := bodyLength(header)
	switch {
	case bodyBytes == 0 && checksum == 0:
		return nil, 0, errEnd
	case bodyBytes < txnHeaderBytes || bodyBytes > jute.MaxLength:
		return nil, 0, fmt.Errorf("a record cannot have %d bytes", bodyBytes)
	}
	length = recordLength(bodyBytes)
	if offset+length > r.size {
		return nil, 0, errTorn
	}

	// A large length may be damage. Check the mark before reading that much.
	markIndex := length - 1
	if bodyBytes > windowBytes {
		mark := make([]byte, 1)
		if _, err := r.in.ReadAt(mark, offset+markIndex); err != nil || mark[0] != recordMark {
			return nil, 0, errMark
		}
	}

	record := r.bytes(offset, int(length))
	if record == nil {
		return nil, 0, errTorn
	}
	body = record[recordHeaderBytes:markIndex]
	if uint64(adler32.Checksum(body)) != checksum {
		return nil, 0, errors.New("the checksum of a record is wrong")
	}
	if record[markIndex] != recordMark {
		return body, length, errMark
	}
	return body, length, nil
}

// bodyLength returns the length field of a record's header. It is negative in some damaged records.
func bodyLength(header []byte) int64 {
	return int64(int32(binary.BigEndian.Uint32(header[checksumBytes:])))
}

// recordLength returns the size of a whole record, including its header and mark.
func recordLength(bodyBytes int64) int64 { return recordHeaderBytes + bodyBytes + 1 }

// damage returns an anomaly at the current offset. An error in reading the file overrides why.
func (r *logReader) damage(why error) *Anomaly {
	if r.err != nil {
		why = r.err
	}
	return &Anomaly{Kind: Damaged, File: r.name, Offset: r.offset, Why: why.Error(), hidesRest: r.err != nil}
}

// leadingZeros is how many zero bytes every record starts with, because its 32-bit checksum is
// stored as an int64.
const leadingZeros = 4

// resync returns the offset of the next intact record after a damaged one, or the file's size.
func (r *logReader) resync(offset int64) int64 {
	// Try the damaged record's length first. If it is right, nothing in the record's data can be
	// mistaken for a record.
	if header := r.bytes(offset, recordHeaderBytes); header != nil {
		bodyBytes := bodyLength(header)
		next := offset + recordLength(bodyBytes)
		if bodyBytes >= txnHeaderBytes && next < r.size && r.isNextRecord(next) {
			return next
		}
	}

	// Otherwise try each offset, but skip long runs of zeros. A checksum isn't 0, so a record
	// starts no earlier than where the next nonzero byte would be its checksum's last.
	for offset++; ; offset++ {
		nonzero, found := r.findNonzero(offset + leadingZeros)
		if !found {
			return r.size
		}
		offset = max(offset, nonzero-(checksumBytes-1))
		if r.isNextRecord(offset) {
			return offset
		}
	}
}

// isNextRecord reports whether offset has an intact record with a higher zxid than the last one.
func (r *logReader) isNextRecord(offset int64) bool {
	header := r.bytes(offset, recordHeaderBytes)
	if header == nil || binary.BigEndian.Uint32(header[:leadingZeros]) != 0 {
		return false
	}
	body, _, err := r.record(offset)
	return err == nil && zxidOf(body) > r.lastZxid
}

// findNonzero returns the position of the first nonzero byte at or after offset.
func (r *logReader) findNonzero(offset int64) (position int64, found bool) {
	const chunkBytes = 4096
	for offset < r.size {
		b := r.bytes(offset, int(min(chunkBytes, r.size-offset)))
		if b == nil {
			return 0, false
		}
		if !allZero(b) {
			zeros := len(b) - len(bytes.TrimLeft(b, "\x00"))
			return offset + int64(zeros), true
		}
		offset += int64(len(b))
	}
	return 0, false
}

// allZero reports whether b has only zeros. It uses bytes.Count, which is many times faster than a
// search, because each log ends with up to 64 MB of zeros.
func allZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// bytes returns the n bytes at offset, or nil if they can't be read. They are valid until the next call.
func (r *logReader) bytes(offset int64, n int) []byte {
	end := offset + int64(n)
	if end > r.size || r.err != nil {
		return nil
	}
	if offset < r.windowOffset || end > r.windowEnd() {
		r.moveWindow(offset, n)
		if end > r.windowEnd() {
			return nil
		}
	}
	return r.window[offset-r.windowOffset : end-r.windowOffset]
}

func (r *logReader) windowEnd() int64 { return r.windowOffset + int64(len(r.window)) }

// moveWindow reads the n bytes at offset and their surroundings. If reading fails, the window ends early.
func (r *logReader) moveWindow(offset int64, n int) {
	start := max(0, offset-lookBackBytes)
	end := min(offset+int64(max(n, windowBytes)), r.size)
	want := int(end - start)
	if cap(r.window) < want {
		r.window = make([]byte, want)
	}
	r.window = r.window[:want]
	r.windowOffset = start

	if got, err := r.in.ReadAt(r.window, start); got < want {
		r.window = r.window[:got]
		if err != io.EOF {
			r.err = err
		}
	}
}

// firstTxnTime returns the time of the first transaction in a log, in Unix milliseconds. It returns
// false if the log's first record can't be read.
func (f *file) firstTxnTime() (millis int64, ok bool) {
	r, _, err := f.open(func(int64) bool { return true })
	if err != nil {
		return 0, false
	}
	defer r.close()

	t, _ := r.next()
	if t == nil {
		return 0, false
	}
	return t.Time, true
}
