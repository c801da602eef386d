package report

import (
	"bufio"
	"bytes"
	"io"
	"strconv"

	"kstate/internal/util/jsonout"
)

// jsonBufferBytes is the size of a jsonStream's output buffer.
const jsonBufferBytes = 64 << 10

// A jsonStream writes JSON piece by piece, so that a long list never has to be held in memory. It
// remembers its first error, which flush returns.
//
// The methods produce this layout, with one line for each element of a long list:
//
//	{"a": 1, "b": 2,    raw("{"), field, nextField
//	 "c": 3,            fieldOnNewLine
//	 "d": [             arrayField
//	  {"e": 4},
//	  {"e": 5}]}        raw("}")
type jsonStream struct {
	w       *bufio.Writer
	scratch []byte // reused to format numbers without allocating
	err     error
}

func newJSONStream(w io.Writer) *jsonStream {
	return &jsonStream{w: bufio.NewWriterSize(w, jsonBufferBytes)}
}

// raw writes s as it is.
func (o *jsonStream) raw(s string) {
	if o.err == nil {
		_, o.err = o.w.WriteString(s)
	}
}

// rawBytes writes b as it is.
func (o *jsonStream) rawBytes(b []byte) {
	if o.err == nil {
		_, o.err = o.w.Write(b)
	}
}

// value writes v as JSON on a single line.
func (o *jsonStream) value(v any) { o.rawBytes(encodeJSON(v)) }

// intAfter writes prefix as it is, followed by n. It is faster than field.
func (o *jsonStream) intAfter(prefix string, n int32) {
	o.raw(prefix)
	o.scratch = strconv.AppendInt(o.scratch[:0], int64(n), 10)
	o.rawBytes(o.scratch)
}

// intsAfter writes prefix as it is, followed by list as a JSON array. It is faster than field.
func (o *jsonStream) intsAfter(prefix string, list []int32) {
	o.raw(prefix)

	b := append(o.scratch[:0], '[')
	for i, n := range list {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = strconv.AppendInt(b, int64(n), 10)
	}
	o.scratch = append(b, ']')
	o.rawBytes(o.scratch)
}

// field writes the first field of an object. The name must not need escaping.
func (o *jsonStream) field(name string, v any) {
	o.raw(`"` + name + `": `)
	o.value(v)
}

// nextField writes a further field on the same line.
func (o *jsonStream) nextField(name string, v any) {
	o.raw(", ")
	o.field(name, v)
}

// fieldOnNewLine writes a further field on a new line.
func (o *jsonStream) fieldOnNewLine(name string, v any) {
	o.raw(",\n ")
	o.field(name, v)
}

// arrayField writes a further field whose value is a JSON array. The writeElements function must
// call next before it writes each element.
func (o *jsonStream) arrayField(name string, writeElements func(next func())) {
	o.raw(",\n \"" + name + `": [`)
	separator := "\n  "
	writeElements(func() {
		o.raw(separator)
		separator = ",\n  "
	})
	o.raw("]")
}

// objectField writes a further field whose value is a JSON object. The writeMembers function must
// call next with each member's key, and then write the member's value.
func (o *jsonStream) objectField(name string, writeMembers func(next func(key string))) {
	o.raw(",\n \"" + name + `": {`)
	separator := "\n  "
	writeMembers(func(key string) {
		o.raw(separator)
		separator = ",\n  "
		o.value(key)
		o.raw(": ")
	})
	o.raw("}")
}

// flush writes any buffered output and returns the stream's first error.
func (o *jsonStream) flush() error {
	if o.err == nil {
		o.err = o.w.Flush()
	}
	return o.err
}

// encodeJSON returns v encoded as a single line of JSON. It panics on error, because this package's
// types can always be encoded.
func encodeJSON(v any) []byte {
	var b bytes.Buffer
	if err := jsonout.NewEncoder(&b, jsonout.Compact).Encode(v); err != nil {
		panic("report: a value of its own does not encode: " + err.Error())
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}
