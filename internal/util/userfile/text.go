package userfile

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"

	"kstate/internal/util/limit"
)

var (
	errNotText = errors.New("it is not a text file in UTF-8 or UTF-16")
	errOddSize = errors.New("it is in UTF-16, but cut off or mixed with another encoding: save it as UTF-8")
)

// Decode converts data, such as the result of [ReadBytes], to text in the same way as [ReadFile].
func Decode(data []byte) (string, error) {
	return Read(Stream("", bytes.NewReader(data)), limit.SmallFile)
}

// Plain normalizes line endings and removes terminal escape sequences and NUL bytes, as is done for
// log files. It is meant for embedded text, such as a log line in a JSON string.
func Plain(text string) string {
	if !strings.ContainsAny(text, "\r\x1b\x00") {
		return text
	}
	plain, _, _ := transform.String(newCleaner(zerosDropped), text) // it fails only past limit.Line
	return plain
}

// Latin1 encodes text as ISO 8859-1. If text has characters outside that character set, ok is false.
func Latin1(text string) (data []byte, ok bool) {
	data, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(text))
	return data, err == nil
}

// newTextReader returns a reader that converts in to UTF-8 and cleans it up (see cleaner).
func newTextReader(in *bufio.Reader, zeros zeroRule) io.Reader {
	var r io.Reader = in
	if wide := wideEncoding(peekHead(in)); wide != nil {
		r = transform.NewReader(&evenReader{in: in}, wide.NewDecoder())
	}
	return transform.NewReader(r, newCleaner(zeros))
}

// wideEncoding returns the variant of UTF-16 or UTF-32 that head is in, or nil if it is in neither.
func wideEncoding(head []byte) encoding.Encoding {
	// UTF-16 without a byte order mark is recognized by the zero halves of its first two characters.
	looksLittleEndian := len(head) >= 4 && head[0] != 0 && head[1] == 0 && head[2] != 0 && head[3] == 0
	looksBigEndian := len(head) >= 4 && head[0] == 0 && head[1] != 0 && head[2] == 0 && head[3] != 0

	hasMark := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	switch {
	case hasMark("\xff\xfe\x00\x00"):
		return utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)
	case hasMark("\x00\x00\xfe\xff"):
		return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)
	case hasMark("\xff\xfe") || looksLittleEndian:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case hasMark("\xfe\xff") || looksBigEndian:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// An evenReader returns an error at EOF if it has read an odd number of bytes, which is invalid for
// UTF-16 and UTF-32.
type evenReader struct {
	in io.Reader
	n  int
}

func (r *evenReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.n += n
	if err == io.EOF && r.n%2 == 1 {
		err = errOddSize
	}
	return n, err
}

// Lines reads a text file line by line.
type Lines struct {
	Number  int  // the number of the line that Next returned last, starting at 1
	Unended bool // that line ended at the end of the file, without a line ending

	in       *bufio.Reader
	keep     int    // the most bytes of a line that Next returns
	longLine []byte // reused for lines that don't fit in the buffer of in
}

// Lines returns a line reader for the log file f. Lines longer than keep bytes are truncated.
func (f *File) Lines(keep int) *Lines {
	return &Lines{in: bufio.NewReader(newTextReader(f.in, zerosDropped)), keep: keep}
}

// Next returns the next line without its line ending, or io.EOF after the last line. The slice is
// valid only until the next call. A partial line that is cut short by a read error is not returned.
func (l *Lines) Next() ([]byte, error) {
	line, err := l.in.ReadSlice('\n')
	if err == bufio.ErrBufferFull {
		line, err = l.readLongLine(line)
	}
	unended := err == io.EOF && len(line) > 0
	if err != nil && !unended {
		return nil, err
	}

	l.Number++
	l.Unended = unended
	line = line[:min(len(line), l.keep)]
	return bytes.TrimSuffix(line, []byte{'\n'}), nil
}

// readLongLine reads the rest of the line that begins with start, and returns the line. It stops
// storing the line once it has l.keep bytes.
func (l *Lines) readLongLine(start []byte) ([]byte, error) {
	l.longLine = append(l.longLine[:0], start...)
	size := len(start)
	for {
		piece, err := l.in.ReadSlice('\n')
		size += len(piece)
		if err := limit.Line.Check(int64(size)); err != nil {
			return nil, err
		}

		if len(l.longLine) < l.keep {
			l.longLine = append(l.longLine, piece...)
		}
		if err != bufio.ErrBufferFull {
			return l.longLine, err
		}
	}
}
