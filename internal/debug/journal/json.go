package journal

import (
	"encoding/base64"
	"strconv"
	"unicode/utf8"

	"kstate/model"
)

// A line builds a JSON object by appending to a buffer. It is faster than encoding/json, which
// matters when recording a read of 100,000 znodes.
type line struct{ b []byte }

func (l *line) key(name string) {
	if n := len(l.b); n > 0 && l.b[n-1] != '{' && l.b[n-1] != '[' {
		l.b = append(l.b, ',')
	}
	l.b = append(l.b, '"')
	l.b = append(l.b, name...)
	l.b = append(l.b, '"', ':')
}

func (l *line) open()  { l.b = append(l.b, '{') }
func (l *line) close() { l.b = append(l.b, '}') }

func (l *line) num(name string, v int64) {
	l.key(name)
	l.b = strconv.AppendInt(l.b, v, 10)
}

func (l *line) count(name string, v uint64) {
	l.key(name)
	l.b = strconv.AppendUint(l.b, v, 10)
}

func (l *line) str(name, v string) {
	l.key(name)
	l.b = appendString(l.b, v)
}

func (l *line) yes(name string) {
	l.key(name)
	l.b = append(l.b, "true"...)
}

func (l *line) raw(name string, v []byte) {
	l.key(name)
	l.b = append(l.b, v...)
}

// comma writes a comma unless the next element is the first in its array.
func (l *line) comma() {
	if n := len(l.b); n > 0 && l.b[n-1] != '[' {
		l.b = append(l.b, ',')
	}
}

// data writes a znode's data as a string if it is valid UTF-8 and as base64 otherwise. Nil data is omitted.
func (l *line) data(v []byte) {
	switch {
	case v == nil:
	case utf8.Valid(v):
		l.key("data")
		l.b = appendString(l.b, v)
	default:
		l.key("data_b64")
		l.b = append(l.b, '"')
		l.b = base64.StdEncoding.AppendEncode(l.b, v)
		l.b = append(l.b, '"')
	}
}

const hexDigits = "0123456789abcdef"

// appendString appends s to b as a JSON string, replacing invalid UTF-8 with U+FFFD.
func appendString[T string | []byte](b []byte, s T) []byte {
	b = append(b, '"')
	from := 0
	for i := 0; i < len(s); {
		c := s[i]
		switch {
		case c >= utf8.RuneSelf:
			r, n := utf8.DecodeRuneInString(string(s[i:min(len(s), i+utf8.UTFMax)]))
			switch {
			case r == utf8.RuneError && n == 1:
				b = append(append(b, s[from:i]...), "\ufffd"...)
				from = i + 1
			case !strconv.IsPrint(r):
				b = append(append(b, s[from:i]...), model.PrintableJSON([]byte(string(r)))...)
				from = i + n
			}
			i += n
			continue
		case c == '"' || c == '\\':
			b = append(append(b, s[from:i]...), '\\', c)
			from = i + 1
		case c < ' ' || c == 0x7f:
			b = append(append(b, s[from:i]...), '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&15])
			from = i + 1
		}
		i++
	}
	b = append(b, s[from:]...)
	return append(b, '"')
}
