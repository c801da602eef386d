package userfile

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"kstate/internal/util/java"
	"kstate/internal/util/limit"
)

const (
	escape        = '\x1b'
	dosEOF        = '\x1a' // Ctrl-Z, which ends a text file under DOS
	byteOrderMark = "\ufeff"
	replacement   = "\ufffd" // stands for bytes that can't be decoded
)

var (
	errNotText = errors.New("it is not a text file, or it has an unusual encoding: save it as UTF-8")
	errZeros   = errors.New("it has NUL bytes, as damaged text or text in UTF-16 or UTF-32 does: repair it, or save it as UTF-8")
)

// Decode converts data, such as the result of [ReadBytes], to text in the same way as [ReadFile].
func Decode(data []byte) (string, error) { return decode(data, transform.Nop) }

// DecodeLatin1 is like [Decode], but takes data without a byte order mark for ISO 8859-1.
func DecodeLatin1(data []byte) (string, error) {
	return decode(data, charmap.ISO8859_1.NewDecoder())
}

func decode(data []byte, unmarked transform.Transformer) (string, error) {
	// ISO 8859-1 would change the signature of compressed data.
	if packedStart(data) < len(data) && bytes.IndexByte(data, 0) >= 0 {
		return "", errMixed
	}

	in := bufio.NewReader(bytes.NewReader(data))
	text, err := io.ReadAll(newTextReader(in, unmarked, refuseZeros))
	return string(text), err
}

// Latin1 encodes text as ISO 8859-1. If text has characters outside that character set, ok is false.
func Latin1(text string) (data []byte, ok bool) {
	data, err := charmap.ISO8859_1.NewEncoder().Bytes([]byte(text))
	return data, err == nil
}

// TrimValue removes the white space around a value in a properties file. Around ASCII text, that
// includes pasted spaces such as U+00A0. Other text is trimmed only as Java would, because U+00A0 is
// also how ISO 8859-1 reads the last byte of "à" in UTF-8.
func TrimValue(value string) string {
	trimmed := strings.TrimSpace(value)
	if !strings.ContainsFunc(trimmed, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return trimmed
	}
	return java.Trim(value)
}

// Plain normalizes line endings and removes terminal escape sequences and NUL bytes, as is done for
// log files. It is meant for embedded text, such as a log line in a JSON string.
func Plain(text string) string {
	text = strings.Trim(text, "\x00") // much faster than ReplaceAll for a long run
	text = strings.ReplaceAll(text, "\x00", "")
	text = strings.ReplaceAll(text, string(dosEOF), "")
	if strings.ContainsRune(text, escape) {
		text = stripEscapes(text)
	}
	if !utf8.ValidString(text) { // much faster than ToValidUTF8
		text = strings.ToValidUTF8(text, replacement)
	}

	// The first of these is in a file that was converted to Windows line endings twice.
	for _, ending := range []string{"\r\r\n", "\r\n", "\r"} {
		text = strings.ReplaceAll(text, ending, "\n")
	}

	// Concatenated files have marks on later lines.
	return strings.ReplaceAll(text, "\n"+byteOrderMark, "\n")
}

// stripEscapes removes terminal escape sequences. Unlike ansi.Strip, it copies the text between them
// in one go, and doesn't let a sequence without an end swallow the text that follows.
func stripEscapes(text string) string {
	const introducerBytes = len("\x1b]")

	var plain strings.Builder
	plain.Grow(len(text))
	for {
		start := strings.IndexByte(text, escape)
		if start < 0 {
			plain.WriteString(text)
			return plain.String()
		}

		sequence, _, length, state := ansi.DecodeSequence(text[start:], ansi.NormalState, nil)
		if state == ansi.StringState || strings.ContainsAny(sequence, "\r\n") {
			length = introducerBytes
		}

		plain.WriteString(text[:start])
		text = text[start+length:]
	}
}

// A zeroPolicy says what a textReader does about NUL bytes.
type zeroPolicy uint8

const (
	refuseZeros zeroPolicy = iota // because they may have replaced a line
	dropZeros                     // for logs, in which a crash or a rotation can leave zeros
)

// A textReader decodes a file to UTF-8, and cleans it up with Plain, a few lines at a time.
// Bytes that can't be decoded become U+FFFD, and are the parser's concern (see CheckValue).
type textReader struct {
	pieces  *bufio.Scanner // see splitPieces
	policy  zeroPolicy
	isUTF16 bool
	unread  []byte // the rest of the current piece, cleaned up
	err     error  // returned once unread is empty

	withinLine   bool  // the next piece continues a line
	droppedBytes int64 // the size of the latest run of pieces of which nothing was left
}

// newTextReader returns a reader for the text of in. A byte order mark selects UTF-8 or UTF-16. Any
// other file goes through unmarked, which is transform.Nop for UTF-8.
func newTextReader(in *bufio.Reader, unmarked transform.Transformer, policy zeroPolicy) io.Reader {
	mark, _ := in.Peek(2)
	isUTF16 := string(mark) == "\xff\xfe" || string(mark) == "\xfe\xff"

	pieces := bufio.NewScanner(transform.NewReader(in, unicode.BOMOverride(unmarked)))
	pieces.Split(splitPieces)
	return &textReader{pieces: pieces, policy: policy, isUTF16: isUTF16}
}

func (r *textReader) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		r.err = r.nextPiece()
	}

	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

func (r *textReader) nextPiece() error {
	if !r.pieces.Scan() {
		return cmp.Or(r.pieces.Err(), io.EOF)
	}

	piece := r.pieces.Bytes()
	isMixed := false
	if bytes.IndexByte(piece, 0) >= 0 || !utf8.Valid(piece) {
		// Compressed data would pass for some damaged lines, and a whole file would be lost unnoticed.
		textEnd := packedStart(piece)
		isMixed = textEnd < len(piece)
		piece = piece[:textEnd]
	}
	if r.policy == refuseZeros && bytes.IndexByte(piece, 0) >= 0 {
		return errZeros
	}

	if err := r.cleanUp(piece); err != nil {
		return err
	}
	if isMixed {
		return errMixed
	}
	if r.isUTF16 && endsInAppendedASCII(r.unread) {
		return errAppended
	}
	return nil
}

// cleanUp sets r.unread to the plain text of piece.
func (r *textReader) cleanUp(piece []byte) error {
	r.unread = piece
	if !isPlain(piece) {
		r.unread = []byte(Plain(string(piece)))
	}
	if !r.withinLine {
		r.unread = bytes.TrimPrefix(r.unread, []byte(byteOrderMark))
	}
	r.withinLine = !bytes.HasSuffix(piece, []byte("\n"))

	// A run of zeros is a line too, although no caller gets to see it.
	r.droppedBytes += int64(len(piece))
	if len(r.unread) > 0 {
		r.droppedBytes = 0
	}
	return limit.Line.Check(r.droppedBytes)
}

// isPlain reports whether Plain would surely leave text as it is. That saves copying most of a log.
func isPlain(text []byte) bool {
	suspects := []byte{0, dosEOF, escape, '\r', byteOrderMark[0]}
	occurs := func(b byte) bool { return bytes.IndexByte(text, b) >= 0 }
	return !slices.ContainsFunc(suspects, occurs) && utf8.Valid(text)
}

// longLineBytes is the length from which splitPieces cuts a line, so that none has to fit in memory.
const longLineBytes = 4096

// splitPieces is a bufio.SplitFunc for pieces of text that can be cleaned up independently. A piece
// is some whole lines, or a part of a long line.
func splitPieces(data []byte, atEOF bool) (advance int, piece []byte, err error) {
	end := bytes.LastIndexByte(data, '\n') + 1
	switch {
	case atEOF:
		end = len(data)
	case end == 0 && len(data) >= longLineBytes:
		end = cutInLongLine(data)
	}

	if end == 0 {
		return 0, nil, nil
	}
	return end, data[:end], nil
}

// cutInLongLine returns an offset in line that is not within an escape sequence, a character or a
// line ending.
func cutInLongLine(line []byte) int {
	if lastEscape := bytes.LastIndexByte(line, escape); lastEscape > 0 {
		return lastEscape
	}

	for end := len(line) - 1; end > 0; end-- {
		if utf8.RuneStart(line[end]) && line[end-1] != '\r' {
			return end
		}
	}
	return len(line)
}
