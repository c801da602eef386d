package userfile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math/bits"
	"strings"
	"unicode/utf8"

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

const (
	escape    = 0x1b
	endOfFile = 0x1a // of DOS
	byteOrder = '\ufeff'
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
	plain, _, _ := transform.String(&cleaner{rule: zerosDropped, last: '\n'}, text) // it fails only past limit.Line
	return plain
}

// Latin1 encodes text as ISO 8859-1. If text has characters outside that character set, ok is false.
func Latin1(text string) (data []byte, ok bool) {
	data, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(text))
	return data, err == nil
}

// wideEncoding goes by the byte order mark, or else by the zeros in the first characters. It is nil
// unless the text is in UTF-16 or UTF-32.
func wideEncoding(head []byte) encoding.Encoding {
	begins := func(mark string) bool { return bytes.HasPrefix(head, []byte(mark)) }
	switch {
	case begins("\xff\xfe\x00\x00"):
		return utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)
	case begins("\x00\x00\xfe\xff"):
		return utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)
	case begins("\xff\xfe"), len(head) > 3 && head[0] != 0 && head[1] == 0 && head[2] != 0 && head[3] == 0:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	case begins("\xfe\xff"), len(head) > 3 && head[0] == 0 && head[1] != 0 && head[2] == 0 && head[3] != 0:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	}
	return nil
}

// A zeroRule specifies whether NUL bytes in a text are dropped or cause an error. It doesn't apply
// to trailing NUL bytes.
type zeroRule bool

const (
	zerosRefused zeroRule = false
	zerosDropped zeroRule = true // a crash or a rotation leaves them in a log
)

func newTextReader(in *bufio.Reader, zeros zeroRule) io.Reader {
	var r io.Reader = in
	head, _ := in.Peek(headSize) // an error comes again
	if wide := wideEncoding(head); wide != nil {
		r = transform.NewReader(&evenReader{in: in}, wide.NewDecoder())
	}
	return transform.NewReader(r, &cleaner{rule: zeros, last: '\n'})
}

// An evenReader returns an error at EOF if it has read an odd number of bytes, which is invalid for
// UTF-16 and UTF-32.
type evenReader struct {
	in io.Reader
	n  int
}

func (r *evenReader) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	if r.n += n; err == io.EOF && r.n%2 == 1 {
		err = errOddSize
	}
	return n, err
}

// A cleaner is a transformer that converts text to UTF-8 with LF line endings and removes terminal escape
// sequences and byte order marks. Bytes that aren't valid UTF-8 are interpreted as ISO 8859-1.
type cleaner struct {
	transform.NopResetter
	rule    zeroRule
	last    byte  // of the output, but CR if the line has ended with that
	padding int64 // zeros since then
}

func isPlain(b byte) bool { return b >= ' ' && b < utf8.RuneSelf || b == '\n' || b == '\t' }

// plainRun counts the plain characters at the beginning. It tests 32 at a time, as all of a log goes through here.
func plainRun(text []byte) int {
	rest := text
	for {
		for len(rest) >= 32 && unusual(rest)|unusual(rest[8:])|unusual(rest[16:])|unusual(rest[24:]) == 0 {
			rest = rest[32:]
		}
		for len(rest) >= 8 && unusual(rest) == 0 {
			rest = rest[8:]
		}
		if len(rest) >= 8 {
			rest = rest[bits.TrailingZeros64(unusual(rest))/8:]
		}
		if len(rest) == 0 || !isPlain(rest[0]) {
			return len(text) - len(rest)
		}
		rest = rest[1:]
	}
}

// unusual is 0 unless one of eight bytes is below the space or above ASCII. Its lowest bit is in the first of those.
func unusual(text []byte) uint64 {
	const spaces, highBits = 0x2020202020202020, 0x8080808080808080
	x := binary.LittleEndian.Uint64(text)
	return (x | (x - spaces)) & highBits
}

// Transform implements transform.Transformer.
func (c *cleaner) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	for nSrc < len(src) {
		rest, room := src[nSrc:], dst[nDst:]
		if len(room) < utf8.UTFMax {
			return nDst, nSrc, transform.ErrShortDst
		}
		if rest[0] == 0 || rest[0] == endOfFile {
			n := len(rest) - len(bytes.TrimLeft(rest, "\x00\x1a"))
			nSrc, c.padding = nSrc+n, c.padding+int64(n)
			if err := limit.Line.Check(c.padding); err != nil {
				return nDst, nSrc, err
			}
			continue
		}
		if c.padding > 0 && c.rule == zerosRefused {
			return nDst, nSrc, errNotText
		}
		written, read := c.next(room, rest, atEOF)
		if read == 0 {
			return nDst, nSrc, transform.ErrShortSrc
		}
		nDst, nSrc, c.padding = nDst+written, nSrc+read, 0
	}
	return nDst, nSrc, nil
}

// next takes a run of plain characters, or one other thing. It reads nothing if it needs more of src.
func (c *cleaner) next(dst, src []byte, atEOF bool) (written, read int) {
	switch b := src[0]; {
	case c.last == '\r' && b == '\n':
		c.last = b
		return 0, 1
	case c.last == '\r' && b == '\r' && len(src) == 1 && !atEOF:
		return 0, 0
	case c.last == '\r' && bytes.HasPrefix(src, []byte("\r\n")): // CRLF that was converted twice
		return 0, 1
	case b == '\r':
		c.last, dst[0] = b, '\n'
		return 1, 1
	case isPlain(b):
		read = plainRun(src[:min(len(src), len(dst))])
		c.last = src[read-1]
		return copy(dst, src[:read]), read
	case b == escape:
		if n, whole := escapeLength(src); whole || atEOF {
			return 0, n
		}
		return 0, 0
	case !atEOF && !utf8.FullRune(src):
		return 0, 0
	}
	r, size := utf8.DecodeRune(src)
	switch {
	case r == byteOrder && (c.last == '\n' || c.last == '\r'): // joined files have marks in the middle
		return 0, size
	case size == 1:
		r = rune(src[0])
	}
	c.last = src[0]
	return utf8.EncodeRune(dst, r), size
}

// longestEscape is more than a colour or the title of a window takes.
const longestEscape = 512

// escapeLength measures the sequence at the beginning of src. Of one that is broken, only ESC counts.
func escapeLength(src []byte) (n int, whole bool) {
	for i := 1; i < len(src); i++ {
		b := src[i]
		switch kind := src[1]; {
		case i == longestEscape || b == '\n' || b == '\r':
			return 1, true
		case kind == ']':
			if b == '\a' || b == '\\' && src[i-1] == escape {
				return i + 1, true
			}
		case b < ' ' || b > '~':
			return 1, true
		case kind == '[':
			if i > 1 && b >= '@' {
				return i + 1, true
			}
		case b >= '0':
			return i + 1, true
		}
	}
	return 1, false
}

// Lines reads a text file line by line.
type Lines struct {
	Number  int  // of the last line
	Unended bool // the file has ended within it

	in   *bufio.Reader
	keep int
	long []byte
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
		l.long = append(l.long[:0], line...)
		for size := len(line); err == bufio.ErrBufferFull; {
			line, err = l.in.ReadSlice('\n')
			size += len(line)
			if err := limit.Line.Check(int64(size)); err != nil {
				return nil, err
			}
			if len(l.long) < l.keep {
				l.long = append(l.long, line...)
			}
		}
		line = l.long
	}
	if err != nil && (err != io.EOF || len(line) == 0) {
		return nil, err
	}
	l.Number, l.Unended = l.Number+1, err == io.EOF
	return bytes.TrimSuffix(line[:min(len(line), l.keep)], []byte{'\n'}), nil
}
