package journal

import (
	"encoding/base64"
	"strconv"
	"unicode/utf8"

	"kstate/internal/util/text"
)

// A jsonBuffer builds JSON by appending to a byte slice. It is faster than encoding/json, which
// matters when recording a read of 100,000 znodes.
//
// Its methods for fields and elements insert commas where they are needed. Field names are not
// escaped, and the caller must close each object and array that it opens.
type jsonBuffer struct {
	buf []byte
}

func (j *jsonBuffer) openObject()  { j.buf = append(j.buf, '{') }
func (j *jsonBuffer) closeObject() { j.buf = append(j.buf, '}') }
func (j *jsonBuffer) openArray()   { j.buf = append(j.buf, '[') }
func (j *jsonBuffer) closeArray()  { j.buf = append(j.buf, ']') }

// comma writes a comma unless the next field or element is the first in its object or array.
func (j *jsonBuffer) comma() {
	if n := len(j.buf); n > 0 && j.buf[n-1] != '{' && j.buf[n-1] != '[' {
		j.buf = append(j.buf, ',')
	}
}

// key starts a field. The caller must write its value next.
func (j *jsonBuffer) key(name string) {
	j.comma()
	j.buf = append(j.buf, '"')
	j.buf = append(j.buf, name...)
	j.buf = append(j.buf, '"', ':')
}

func (j *jsonBuffer) intField(name string, v int64) {
	j.key(name)
	j.buf = strconv.AppendInt(j.buf, v, 10)
}

func (j *jsonBuffer) uintField(name string, v uint64) {
	j.key(name)
	j.buf = strconv.AppendUint(j.buf, v, 10)
}

func (j *jsonBuffer) stringField(name, v string) {
	j.key(name)
	j.buf = appendString(j.buf, v)
}

// flagField writes a boolean field if it is true, and omits it otherwise.
func (j *jsonBuffer) flagField(name string, v bool) {
	if v {
		j.key(name)
		j.buf = append(j.buf, "true"...)
	}
}

// rawField writes a field whose value is already encoded as JSON.
func (j *jsonBuffer) rawField(name string, v []byte) {
	j.key(name)
	j.buf = append(j.buf, v...)
}

// dataField writes a znode's data as a string if it is valid UTF-8 and as base64 otherwise. Nil
// data is omitted.
func (j *jsonBuffer) dataField(data []byte) {
	if data == nil {
		return
	}
	if utf8.Valid(data) {
		j.key("data")
		j.buf = appendString(j.buf, data)
		return
	}

	j.key("data_b64")
	j.buf = append(j.buf, '"')
	j.buf = base64.StdEncoding.AppendEncode(j.buf, data)
	j.buf = append(j.buf, '"')
}

func (j *jsonBuffer) intElement(v int64) {
	j.comma()
	j.buf = strconv.AppendInt(j.buf, v, 10)
}

func (j *jsonBuffer) stringElement(v string) {
	j.comma()
	j.buf = appendString(j.buf, v)
}

const (
	hexDigits   = "0123456789abcdef"
	asciiDelete = 0x7f
)

// appendString appends s to buf as a JSON string. It replaces invalid UTF-8 with U+FFFD, and it
// escapes unprintable characters so that a terminal can display the result safely.
func appendString[T string | []byte](buf []byte, s T) []byte {
	buf = append(buf, '"')

	// Characters that need no escaping are copied in bulk. The output for s[:copied] is in buf.
	copied := 0
	for i := 0; i < len(s); {
		c := s[i]
		size := 1
		switch {
		case c >= utf8.RuneSelf:
			var r rune
			r, size = utf8.DecodeRuneInString(string(s[i:min(len(s), i+utf8.UTFMax)]))
			if r == utf8.RuneError && size == 1 {
				buf = append(buf, s[copied:i]...)
				buf = append(buf, "\ufffd"...)
				copied = i + size
			} else if !strconv.IsPrint(r) {
				buf = append(buf, s[copied:i]...)
				buf = append(buf, text.PrintableJSON([]byte(string(r)))...)
				copied = i + size
			}

		case c == '"' || c == '\\':
			buf = append(buf, s[copied:i]...)
			buf = append(buf, '\\', c)
			copied = i + size

		case c < ' ' || c == asciiDelete:
			buf = append(buf, s[copied:i]...)
			buf = append(buf, '\\', 'u', '0', '0', hexDigits[c>>4], hexDigits[c&0xf])
			copied = i + size
		}
		i += size
	}

	buf = append(buf, s[copied:]...)
	return append(buf, '"')
}
