package model

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"unicode"
)

// readJSON parses a znode's data into a tree. Null data and invalid JSON are errors.
func readJSON(path string, data []byte) (jsonNode, *DecodeError) {
	if data == nil {
		return jsonNode{}, &DecodeError{Path: path, Category: NullPayload}
	}
	n, bad := parseJSON(data)
	if bad != nil {
		return jsonNode{}, notJSON(path, data, bad)
	}
	return n, nil
}

func notJSON(path string, data []byte, bad *jsonSyntaxError) *DecodeError {
	return &DecodeError{Path: path, Value: shorten(string(data)), Category: NotJSON, Reason: bad.Error()}
}

// readLenientJSON is readJSON for decoders that treat bad JSON as no content; ok is then
// false.
func readLenientJSON(path string, data []byte) (n jsonNode, ok bool, err *DecodeError) {
	if data == nil {
		return jsonNode{}, false, &DecodeError{Path: path, Category: NullPayload}
	}
	n, bad := parseJSON(data)
	switch {
	case bad == nil:
		return n, true, nil
	case bad.thrown:
		return n, false, notJSON(path, data, bad)
	}
	return n, false, nil
}

// WhyNotJSON returns an error explaining why Kafka can't parse data as JSON, or nil if it can. Many
// decoders silently treat invalid JSON as empty, so use WhyNotJSON to detect it. Null data yields
// an error in the NullPayload category.
func WhyNotJSON(path string, data []byte) error {
	if scanConfig(data, nil) { // a cluster has thousands
		return nil
	}
	if _, err := readJSON(path, data); err != nil {
		return err
	}
	return nil
}

// A fieldReader reads typed fields from a JSON object and remembers the first error, so a decoder
// can read all its fields and check for errors once. Types are checked as strictly as in Kafka's
// DecodeJson, where an int must have no fraction and fit in 32 bits.
type fieldReader struct {
	path   string
	prefix string // of field names, such as "partitions[2]."
	obj    *jsonNode
	err    *DecodeError
}

// newFieldReader is for the root of a payload, which must be an object.
func newFieldReader(path string, root *jsonNode) *fieldReader {
	r := &fieldReader{path: path, obj: root}
	if root.kind != jsonObject {
		r.err = &DecodeError{Path: path, Value: shorten(root.raw), Category: NotObject, Reason: "the payload is " + root.kind.String() + ", not an object"}
		r.obj = &jsonNode{}
	}
	return r
}

// within is a reader for an object inside this one.
func (r *fieldReader) within(field string, n *jsonNode) *fieldReader {
	in := &fieldReader{path: r.path, prefix: r.prefix + field + ".", obj: n}
	if n.kind != jsonObject {
		in.err = r.wrongType(field, n, "an object")
		in.obj = &jsonNode{}
	}
	return in
}

func (r *fieldReader) fail(field, value string, category DecodeCategory, reason string) *DecodeError {
	e := &DecodeError{Path: r.path, Field: cutText(r.prefix+field, maxShownField), Value: shorten(value), Category: category, Reason: reason}
	if r.err == nil {
		r.err = e
	}
	return e
}

func (r *fieldReader) wrongType(field string, n *jsonNode, want string) *DecodeError {
	return r.fail(field, n.raw, WrongType, "it is "+n.kind.String()+", not "+want)
}

// need finds a field that must exist.
func (r *fieldReader) need(field string) *jsonNode {
	n := r.obj.get(field)
	if n == nil && r.err == nil {
		r.fail(field, "", MissingField, "")
	}
	return n
}

// optional finds a field; nil if it is missing or null.
func (r *fieldReader) optional(field string) *jsonNode {
	n := r.obj.get(field)
	if n != nil && n.kind == jsonNull {
		return nil
	}
	return n
}

func (r *fieldReader) int32(field string) int32 {
	if n := r.need(field); n != nil {
		return r.asInt32(field, n)
	}
	return 0
}

func (r *fieldReader) asInt32(field string, n *jsonNode) int32 {
	if n.kind != jsonInt {
		r.wrongType(field, n, "an int")
	}
	return int32(n.num)
}

func (r *fieldReader) int64(field string) int64 {
	n := r.need(field)
	if n == nil {
		return 0
	}
	if n.kind != jsonInt && n.kind != jsonLong {
		r.wrongType(field, n, "a long")
	}
	return n.num
}

func (r *fieldReader) str(field string) string {
	if n := r.need(field); n != nil {
		return r.asString(field, n)
	}
	return ""
}

func (r *fieldReader) asString(field string, n *jsonNode) string {
	if n.kind != jsonString {
		r.wrongType(field, n, "a string")
	}
	return n.text
}

func (r *fieldReader) int32s(field string) []int32 {
	if n := r.need(field); n != nil {
		return r.asInt32s(field, n)
	}
	return nil
}

func (r *fieldReader) asInt32s(field string, n *jsonNode) []int32 {
	if n.kind != jsonArray {
		r.wrongType(field, n, "an array of ints")
		return nil
	}
	if len(n.kids) == 0 {
		return nil
	}
	out := make([]int32, len(n.kids))
	for i := range n.kids {
		if n.kids[i].kind != jsonInt {
			r.wrongType(field+index(i), &n.kids[i], "an int")
			return nil
		}
		out[i] = int32(n.kids[i].num)
	}
	return out
}

func (r *fieldReader) asStrings(field string, n *jsonNode) []string {
	if n.kind != jsonArray {
		r.wrongType(field, n, "an array of strings")
		return nil
	}
	out := make([]string, len(n.kids))
	for i := range n.kids {
		out[i] = r.asString(field+index(i), &n.kids[i])
	}
	return out
}

func index(i int) string { return "[" + strconv.Itoa(i) + "]" }

// parseJavaInt reads a whole number like Java's Integer.parseInt (bits 32) and
// Long.parseLong (bits 64): an optional sign, then digits of any script. The category is
// empty if there is no error.
func parseJavaInt(s string, bits int) (int64, DecodeCategory) {
	plain := s
	for i := range len(s) {
		if s[i] >= 0x80 {
			plain = asciiDigits(s)
			break
		}
	}
	n, err := strconv.ParseInt(plain, 10, bits)
	switch {
	case err == nil:
		return n, ""
	case errors.Is(err, strconv.ErrRange):
		return 0, OutOfRange
	}
	return 0, NotANumber
}

// asciiDigits converts the digits of other scripts. Those over 16 bits stay, because Java
// reads one char at a time.
func asciiDigits(s string) string {
	return strings.Map(func(c rune) rune {
		if c < 0x80 || c > math.MaxUint16 || !unicode.Is(unicode.Nd, c) {
			return c
		}
		for _, block := range unicode.Nd.R16 {
			if rune(block.Lo) <= c && c <= rune(block.Hi) {
				return '0' + (c-rune(block.Lo))%10
			}
		}
		return c
	}, s)
}

// ParseID parses a znode name as a broker ID or partition number and reports whether it is valid.
// Like Kafka, it accepts a sign and leading zeros.
func ParseID(name string) (int32, bool) {
	n, bad := parseJavaInt(name, 32)
	return int32(n), bad == ""
}
