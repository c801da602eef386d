package userfile

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"unicode/utf8"

	"golang.org/x/text/transform"

	"kstate/internal/util/limit"
)

const (
	escape        = 0x1b
	dosEOF        = 0x1a // Ctrl-Z, which ends a text file under DOS
	byteOrderMark = '\ufeff'
)

// A cleaner is a transformer that converts text to UTF-8 with LF line endings and removes terminal
// escape sequences and byte order marks. Bytes that aren't valid UTF-8 are interpreted as ISO 8859-1.
type cleaner struct {
	transform.NopResetter
	zeros    zeroRule
	position linePosition
	padding  int64 // the length of the current run of NUL and dosEOF bytes
}

// A zeroRule specifies whether NUL bytes in a text are dropped or cause an error. It doesn't apply
// to trailing NUL bytes.
type zeroRule bool

const (
	zerosRefused zeroRule = false
	zerosDropped zeroRule = true // for logs, in which a crash or a rotation can leave zeros
)

// A linePosition says where in a line a cleaner's output is.
type linePosition uint8

const (
	atLineStart linePosition = iota
	afterCR                  // at the start of a line, but an LF may still complete the line ending
	withinLine
)

func newCleaner(zeros zeroRule) *cleaner { return &cleaner{zeros: zeros, position: atLineStart} }

// Transform implements transform.Transformer.
func (c *cleaner) Transform(dst, src []byte, atEOF bool) (nDst, nSrc int, err error) {
	for nSrc < len(src) {
		rest, room := src[nSrc:], dst[nDst:]
		if len(room) < utf8.UTFMax {
			return nDst, nSrc, transform.ErrShortDst
		}

		// Skip padding. Under zerosRefused, it becomes an error only if more text follows.
		if rest[0] == 0 || rest[0] == dosEOF {
			n := len(rest) - len(bytes.TrimLeft(rest, "\x00\x1a"))
			nSrc += n
			c.padding += int64(n)
			if err := limit.Line.Check(c.padding); err != nil {
				return nDst, nSrc, err
			}
			continue
		}
		if c.padding > 0 && c.zeros == zerosRefused {
			return nDst, nSrc, errNotText
		}

		written, read := c.convertNext(room, rest, atEOF)
		if read == needMoreInput {
			return nDst, nSrc, transform.ErrShortSrc
		}
		nDst += written
		nSrc += read
		c.padding = 0
	}
	return nDst, nSrc, nil
}

// needMoreInput is the number of bytes read from an item that is cut off at the end of the input.
const needMoreInput = 0

// convertNext converts the item at the start of src: a run of plain characters, a byte of a line
// ending, an escape sequence or one other character. If it needs more input to decide, read
// is needMoreInput.
func (c *cleaner) convertNext(dst, src []byte, atEOF bool) (written, read int) {
	b := src[0]

	// A CR is written as LF at once, so drop the rest of its line ending. That is LF, or CR LF in a
	// file that was converted to Windows line endings twice.
	if c.position == afterCR {
		switch {
		case b == '\n':
			c.position = atLineStart
			return 0, 1
		case b == '\r' && len(src) == 1 && !atEOF:
			return 0, needMoreInput
		case bytes.HasPrefix(src, []byte("\r\n")):
			return 0, 1
		}
	}

	switch {
	case b == '\r':
		dst[0] = '\n'
		c.position = afterCR
		return 1, 1
	case isPlain(b):
		n := plainRun(src[:min(len(src), len(dst))])
		c.position = withinLine
		if src[n-1] == '\n' {
			c.position = atLineStart
		}
		return copy(dst, src[:n]), n
	case b == escape:
		n, complete := escapeLength(src)
		if !complete && !atEOF {
			return 0, needMoreInput
		}
		return 0, n
	}
	return c.convertRune(dst, src, atEOF)
}

// convertRune is convertNext for a non-ASCII character or an unusual control character.
func (c *cleaner) convertRune(dst, src []byte, atEOF bool) (written, read int) {
	if !atEOF && !utf8.FullRune(src) {
		return 0, needMoreInput
	}

	r, size := utf8.DecodeRune(src)
	if r == byteOrderMark && c.position != withinLine { // concatenated files have marks on later lines
		return 0, size
	}
	if size == 1 {
		r = rune(src[0]) // in ISO 8859-1, each byte is its own code point
	}
	c.position = withinLine
	return utf8.EncodeRune(dst, r), size
}

// isPlain reports whether b is an ASCII character that can be copied without a closer look.
func isPlain(b byte) bool { return (b >= ' ' && b < utf8.RuneSelf) || b == '\n' || b == '\t' }

// plainRun returns the number of plain characters at the start of text. Every byte of a log passes
// through here, so it tests 32 or 8 bytes at a time where it can.
func plainRun(text []byte) int {
	rest := text
	for {
		for len(rest) >= 32 {
			special := specialBytes(rest) | specialBytes(rest[8:]) | specialBytes(rest[16:]) | specialBytes(rest[24:])
			if special != 0 {
				break
			}
			rest = rest[32:]
		}
		for len(rest) >= 8 && specialBytes(rest) == 0 {
			rest = rest[8:]
		}
		if len(rest) >= 8 {
			firstSpecial := bits.TrailingZeros64(specialBytes(rest)) / 8
			rest = rest[firstSpecial:]
		}

		// Check one byte by itself. It may be an LF or a tab, or one of the last seven bytes.
		if len(rest) == 0 || !isPlain(rest[0]) {
			return len(text) - len(rest)
		}
		rest = rest[1:]
	}
}

// specialBytes returns a mask that is 0 unless one of the first eight bytes of text is below the
// space or not ASCII. The mask's lowest set bit is in the first such byte.
func specialBytes(text []byte) uint64 {
	const (
		spaces   = 0x2020202020202020
		highBits = 0x8080808080808080
	)
	// A non-ASCII byte has its high bit set already. A byte below the space gets it by underflow.
	x := binary.LittleEndian.Uint64(text)
	return (x | (x - spaces)) & highBits
}

// longestEscape is more bytes than a sequence for a colour or a window title takes.
const longestEscape = 512

// escapeLength returns the length of the escape sequence at the start of src. If the sequence is
// malformed or src ends within it, the length is 1, so that only the ESC is removed. In the latter
// case, complete is false. There are three kinds of sequence:
//
//	ESC ] 0;title BEL   an operating system command, which ends with BEL or ESC \
//	ESC [ 01;31 m       a control sequence, which ends with a byte from @ to ~
//	ESC ( B             any other sequence, which ends with a byte from 0 to ~
func escapeLength(src []byte) (n int, complete bool) {
	for i := 1; i < len(src); i++ {
		kind, b := src[1], src[i]
		isPrintable := ' ' <= b && b <= '~'
		if i == longestEscape || b == '\n' || b == '\r' || (!isPrintable && kind != ']') {
			return 1, true // malformed
		}

		var isLast bool
		switch kind {
		case ']':
			isLast = b == '\a' || (b == '\\' && src[i-1] == escape)
		case '[':
			isLast = i > 1 && b >= '@'
		default:
			isLast = b >= '0'
		}
		if isLast {
			return i + 1, true
		}
	}
	return 1, false
}
