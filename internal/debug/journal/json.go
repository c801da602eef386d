package journal

import (
	"encoding/base64"
	"strconv"
	"unicode/utf8"

	"kstate/model"
)

// A jsonBuffer builds a JSON object by appending to a buffer. It is faster than encoding/json, which
// matters when recording a read of 100,000 znodes.
type jsonBuffer struct{ buf []byte }

func (l *jsonBuffer) key(name string) {
	if n := len(l.buf); n > 0 && l.buf[n-1] != '{' && l.buf[n-1] != '[' {
		l.buf = append(l.buf, ',')
	}
	l.buf = append(l.buf, '"')
	l.buf = append(l.buf, name...)
	l.buf = append(l.buf, '"', ':')
}

func (l *jsonBuffer) openObject()  { l.buf = append(l.buf, '{') }
func (l *jsonBuffer) closeObject() { l.buf = append(l.buf, '}') }

func (l *jsonBuffer) intField(name string, v int64) {
	l.key(name)
	l.buf = strconv.AppendInt(l.buf, v, 10)
}

func (l *jsonBuffer) uintField(name string, v uint64) {
	l.key(name)
	l.buf = strconv.AppendUint(l.buf, v, 10)
}

func (l *jsonBuffer) stringField(name, v string) {
	l.key(name)
	l.buf = appendString(l.buf, v)
}

func (l *jsonBuffer) trueField(name string) {
	l.key(name)
	l.buf = append(l.buf, "true"...)
}

func (l *jsonBuffer) rawField(name string, v []byte) {
	l.key(name)
	l.buf = append(l.buf, v...)
}

// comma writes a comma unless the next element is the first in its array.
func (l *jsonBuffer) comma() {
	if n := len(l.buf); n > 0 && l.buf[n-1] != '[' {
		l.buf = append(l.buf, ',')
	}
}

// dataField writes a znode's data as a string if it is valid UTF-8 and as base64 otherwise. Nil data is omitted.
func (l *jsonBuffer) dataField(v []byte) {
	switch {
	case v == nil:
	case utf8.Valid(v):
		l.key("data")
		l.buf = appendString(l.buf, v)
	default:
		l.key("data_b64")
		l.buf = append(l.buf, '"')
		l.buf = base64.StdEncoding.AppendEncode(l.buf, v)
		l.buf = append(l.buf, '"')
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
