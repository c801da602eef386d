package znode

import (
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// A jsonWriter builds compact JSON in the same format as Jackson. Besides quotes and backslashes,
// it escapes only control characters and characters above U+FFFF, using uppercase hex digits. It
// does not escape slashes.
//
// The writer inserts the commas, and the caller must balance the brackets. Most methods return the
// writer so that calls can be chained. For example, this writes {"version":1,"isr":[1,2]}:
//
//	var w jsonWriter
//	w.open('{').int("version", 1).ints("isr", []int32{1, 2}).close('}')
type jsonWriter struct {
	buf        []byte // the output so far
	needsComma bool   // the next field or element is not the first in its object or array
}

// open starts an object or array with the given bracket.
func (w *jsonWriter) open(bracket byte) *jsonWriter {
	w.buf = append(w.buf, bracket)
	w.needsComma = false
	return w
}

// close ends an object or array with the given bracket.
func (w *jsonWriter) close(bracket byte) *jsonWriter {
	w.buf = append(w.buf, bracket)
	w.needsComma = true
	return w
}

// beginItem writes the comma, if one is needed, before a field or an array element.
func (w *jsonWriter) beginItem() {
	if w.needsComma {
		w.buf = append(w.buf, ',')
	}
	w.needsComma = true
}

// key starts a field. The caller must write its value next.
func (w *jsonWriter) key(name string) *jsonWriter {
	w.beginItem()
	w.buf = appendJSONString(w.buf, name)
	w.buf = append(w.buf, ':')
	return w
}

// numericKey is like key for a name that is a number, such as "7". It avoids allocating a string.
func (w *jsonWriter) numericKey(number int32) *jsonWriter {
	w.beginItem()
	w.buf = append(w.buf, '"')
	w.buf = strconv.AppendInt(w.buf, int64(number), 10)
	w.buf = append(w.buf, '"', ':')
	return w
}

// The methods int, str, null and ints each write a whole field with a value of that type.

func (w *jsonWriter) int(name string, value int64) *jsonWriter {
	w.key(name)
	w.buf = strconv.AppendInt(w.buf, value, 10)
	return w
}

func (w *jsonWriter) str(name, value string) *jsonWriter {
	w.key(name)
	w.buf = appendJSONString(w.buf, value)
	return w
}

func (w *jsonWriter) null(name string) *jsonWriter {
	w.key(name)
	w.buf = append(w.buf, "null"...)
	return w
}

func (w *jsonWriter) ints(name string, values []int32) *jsonWriter {
	return w.key(name).intArray(values)
}

// object starts a field whose value is an object. The caller must close the object.
func (w *jsonWriter) object(name string) *jsonWriter { return w.key(name).open('{') }

// array starts a field whose value is an array. The caller must call beginItem before each element,
// and close the array.
func (w *jsonWriter) array(name string) *jsonWriter { return w.key(name).open('[') }

// intArray writes a whole array as the value of the field that was just started.
func (w *jsonWriter) intArray(values []int32) *jsonWriter {
	w.open('[')
	for _, value := range values {
		w.beginItem()
		w.buf = strconv.AppendInt(w.buf, int64(value), 10)
	}
	return w.close(']')
}

// appendJSONString appends s to b, quoted and escaped as described for jsonWriter.
func appendJSONString(b []byte, s string) []byte {
	b = append(b, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b = append(b, '\\', byte(r))
		case r > 0xffff:
			high, low := utf16.EncodeRune(r)
			b = appendUnicodeEscape(b, high)
			b = appendUnicodeEscape(b, low)
		case r >= ' ':
			b = utf8.AppendRune(b, r)
		case r == '\b':
			b = append(b, `\b`...)
		case r == '\t':
			b = append(b, `\t`...)
		case r == '\n':
			b = append(b, `\n`...)
		case r == '\f':
			b = append(b, `\f`...)
		case r == '\r':
			b = append(b, `\r`...)
		default:
			b = appendUnicodeEscape(b, r)
		}
	}
	return append(b, '"')
}

// appendUnicodeEscape appends a UTF-16 code unit as an escape such as \u001B.
func appendUnicodeEscape(b []byte, unit rune) []byte {
	const hex = "0123456789ABCDEF"
	return append(b, '\\', 'u', hex[unit>>12&0xf], hex[unit>>8&0xf], hex[unit>>4&0xf], hex[unit&0xf])
}
