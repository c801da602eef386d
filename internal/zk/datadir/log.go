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

const (
	logMagic          = "ZKLG"
	fileHeaderBytes   = 16 // bytes before the first record
	recordHeaderBytes = 12 // checksum and length
	recordMark        = 'B'
	windowBytes       = 1 << 18
	lookBackBytes     = 1 << 13 // kept before the offset, because resync looks back a little
)

// A logReader reads the records in one transaction log. Unlike ZooKeeper, it continues past damaged records.
type logReader struct {
	name  string
	in    io.ReaderAt
	size  int64
	close func()

	// trustPadding says that zeros end the log, as ZooKeeper takes them to do. Otherwise the
	// reader makes sure that nothing follows them.
	trustPadding func(last int64) bool

	offset     int64 // of the next record
	lastZxid   int64 // zxid of the last record, or -1
	pastDamage bool  // behind damage: ZooKeeper does not read what follows

	window       []byte // the file from windowAt on
	windowOffset int64
	err          error // the first error when reading the file
}

// bytes returns n bytes of the file, or nil if it does not have them. They are valid until
// the next call.
func (r *logReader) bytes(offset int64, n int) []byte {
	if offset+int64(n) > r.size || r.err != nil {
		return nil
	}
	if from := offset - r.windowOffset; from >= 0 && from+int64(n) <= int64(len(r.window)) {
		return r.window[from : from+int64(n)]
	}
	r.windowOffset = max(0, offset-lookBackBytes)
	want := int(min(int64(max(n, windowBytes))+offset-r.windowOffset, r.size-r.windowOffset))
	if cap(r.window) < want {
		r.window = make([]byte, want)
	}
	r.window = r.window[:want]
	if got, err := r.in.ReadAt(r.window, r.windowOffset); got < want {
		r.window = r.window[:got]
		if err != io.EOF {
			r.err = err
		}
	}
	from := int(offset - r.windowOffset)
	if from+n > len(r.window) {
		return nil
	}
	return r.window[from : from+n]
}

var (
	errEnd  = errors.New("end")
	errTorn = errors.New("the file ends in it")
	errMark = errors.New("the mark at the end of the record is wrong")
)

// record checks the record at an offset. It returns its bytes, and how long it is in the
// file. errEnd means that there is only padding or nothing. With errMark, the bytes are
// still right.
func (r *logReader) record(offset int64) (body []byte, length int64, err error) {
	if offset == r.size {
		return nil, 0, errEnd
	}
	head := r.bytes(offset, recordHeaderBytes)
	if head == nil {
		return nil, 0, errTorn
	}
	sum, n := binary.BigEndian.Uint64(head), int(int32(binary.BigEndian.Uint32(head[8:])))
	switch {
	case n == 0 && sum == 0:
		return nil, 0, errEnd
	case n < txnHeaderBytes || n > jute.MaxLength:
		return nil, 0, fmt.Errorf("a record cannot have %d bytes", n)
	}
	length = recordHeaderBytes + int64(n) + 1
	if offset+length > r.size {
		return nil, 0, errTorn
	}
	if n > windowBytes { // don't read much because of a wrong length
		mark := make([]byte, 1)
		if _, err := r.in.ReadAt(mark, offset+length-1); err != nil || mark[0] != recordMark {
			return nil, 0, errMark
		}
	}
	all := r.bytes(offset, int(length))
	if all == nil {
		return nil, 0, errTorn
	}
	body = all[recordHeaderBytes : length-1]
	if uint64(adler32.Checksum(body)) != sum {
		return nil, 0, errors.New("the checksum of a record is wrong")
	}
	if all[length-1] != recordMark {
		err = errMark
	}
	return body, length, err
}

// next returns the next transaction or the next place that can't be read. At the end, both
// are nil.
func (r *logReader) next() (*Txn, *Anomaly) {
	body, length, err := r.record(r.offset)
	if err == errMark && body != nil && !r.pastDamage {
		r.pastDamage = true // and read it next time
		return nil, r.damage(err)
	}
	if body != nil {
		t, bad := decodeTxn(body)
		r.offset += length
		if bad != nil {
			r.offset -= length
			d := r.damage(bad)
			r.offset, r.pastDamage = r.offset+length, true
			return nil, d
		}
		r.lastZxid = t.Zxid
		return t, nil
	}
	if err == errEnd && (r.offset >= r.size || r.trustPadding(r.lastZxid)) {
		return nil, nil
	}
	next := r.resync(r.offset)
	d := r.damage(err)
	r.offset, r.pastDamage = next, true
	switch {
	case next < r.size && err == errEnd:
		d.Why = "zeros where a record must be"
	case next >= r.size && err == errEnd:
		return nil, nil
	case next >= r.size && r.err == nil:
		d.Kind = Torn
	}
	return nil, d
}

func (r *logReader) damage(why error) *Anomaly {
	if r.err != nil {
		why = r.err
	}
	return &Anomaly{Kind: Damaged, File: r.name, Offset: r.offset, Why: why.Error(), hidesRest: r.err != nil}
}

// resync finds the next intact record behind a damaged one, or the end of the file. If the
// damaged record's length is right, nothing inside that record is taken for one.
func (r *logReader) resync(offset int64) int64 {
	if head := r.bytes(offset, recordHeaderBytes); head != nil {
		n := int64(int32(binary.BigEndian.Uint32(head[8:])))
		if next := offset + recordHeaderBytes + n + 1; n >= txnHeaderBytes && next < r.size && r.isNextRecord(next) {
			return next
		}
	}
	for offset++; ; offset++ {
		// A record begins with 4 zeros, and the checksum behind them isn't 0.
		used := r.findNonzero(offset + 4)
		if used < 0 {
			return r.size
		}
		offset = max(offset, used-7)
		if r.isNextRecord(offset) {
			return offset
		}
	}
}

// isNextRecord tells whether there is an intact record that may come next.
func (r *logReader) isNextRecord(offset int64) bool {
	head := r.bytes(offset, recordHeaderBytes)
	if head == nil || !bytes.Equal(head[:4], make([]byte, 4)) {
		return false
	}
	body, _, err := r.record(offset)
	return err == nil && zxidOf(body) > r.lastZxid
}

// findNonzero finds the next byte that isn't zero, or returns -1.
func (r *logReader) findNonzero(offset int64) int64 {
	for offset < r.size {
		b := r.bytes(offset, int(min(4096, r.size-offset)))
		if b == nil {
			return -1
		}
		if !allZero(b) {
			return offset + int64(len(b)-len(bytes.TrimLeft(b, "\x00")))
		}
		offset += int64(len(b))
	}
	return -1
}

// allZero counts, which is many times faster than a search: each log ends with up to 64 MB of zeros.
func allZero(b []byte) bool { return bytes.Count(b, []byte{0}) == len(b) }

// open opens a log. It may be compressed: ZooKeeper doesn't do that, but people do.
func (f *file) open(padded func(last int64) bool) (r *logReader, doubt *Anomaly, err error) {
	in, err := f.source.Unpack()
	if in == nil {
		return nil, nil, err
	}
	if limit.Passed(err) {
		in.Close()
		return nil, nil, err
	}
	r = &logReader{name: f.path, in: in, size: in.Size(), close: in.Close, trustPadding: padded, lastZxid: -1, offset: fileHeaderBytes}
	if err != nil {
		doubt = &Anomaly{Kind: Damaged, File: f.path, Offset: r.size, Why: err.Error(), hidesRest: true}
	}
	if head := r.bytes(0, fileHeaderBytes); r.size > 0 && (head == nil || string(head[:4]) != logMagic || head[7] != 2) {
		doubt = &Anomaly{Kind: Damaged, File: f.path, Why: "it does not begin as a transaction log of ZooKeeper does"}
	}
	r.offset = min(r.offset, r.size)
	return r, doubt, nil
}

// firstTxnTime is the time of the first transaction in a log, in ms since 1970.
func (f *file) firstTxnTime() (at int64, ok bool) {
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
