package datadir

import (
	"bytes"
	"io"
)

const (
	windowBytes   = 1 << 18 // how much of the file a fileWindow reads ahead
	lookBackBytes = 1 << 13 // how much it keeps before the offset, because logReader.resync steps back a little
)

// A fileWindow gives random access to a file through a cache of one contiguous part of it. Once a
// read has failed, it returns no more bytes.
type fileWindow struct {
	in   io.ReaderAt
	size int64 // of the whole file

	cached []byte
	start  int64 // the offset of cached in the file
	err    error // the first error when reading the file
}

// bytes returns the n bytes at offset, or nil if they can't be read. They are valid until the next call.
func (w *fileWindow) bytes(offset int64, n int) []byte {
	end := offset + int64(n)
	if end > w.size || w.err != nil {
		return nil
	}
	if offset < w.start || end > w.cachedEnd() {
		w.moveTo(offset, n)
		if end > w.cachedEnd() {
			return nil
		}
	}
	return w.cached[offset-w.start : end-w.start]
}

func (w *fileWindow) cachedEnd() int64 { return w.start + int64(len(w.cached)) }

// moveTo reads the n bytes at offset and their surroundings. If reading fails, the window ends early.
func (w *fileWindow) moveTo(offset int64, n int) {
	start := max(0, offset-lookBackBytes)
	end := min(offset+int64(max(n, windowBytes)), w.size)
	want := int(end - start)
	if cap(w.cached) < want {
		w.cached = make([]byte, want)
	}
	w.cached = w.cached[:want]
	w.start = start

	if got, err := w.in.ReadAt(w.cached, start); got < want {
		w.cached = w.cached[:got]
		if err != io.EOF {
			w.err = err
		}
	}
}

// findNonzero returns the position of the first nonzero byte at or after offset.
func (w *fileWindow) findNonzero(offset int64) (position int64, found bool) {
	const chunkBytes = 4096
	for offset < w.size {
		b := w.bytes(offset, int(min(chunkBytes, w.size-offset)))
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
