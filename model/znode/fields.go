package znode

import (
	"strconv"

	"kstate/internal/util/text"
)

// readJSON parses a znode's data into a tree. Null data and invalid JSON are errors.
func readJSON(path string, data []byte) (jsonNode, *DecodeError) {
	if data == nil {
		return jsonNode{}, &DecodeError{Path: path, Category: NullPayload}
	}

	root, syntaxErr := parseJSON(data)
	if syntaxErr != nil {
		return jsonNode{}, notJSONError(path, data, syntaxErr)
	}
	return root, nil
}

func notJSONError(path string, data []byte, cause *jsonSyntaxError) *DecodeError {
	return &DecodeError{Path: path, Value: text.ShortenForError(string(data)), Category: NotJSON, Reason: cause.Error()}
}

// readLenientJSON is like readJSON, but for znodes that Kafka treats as empty if they hold invalid
// JSON. In that case, isJSON is false and err is nil. Null data and a broken text encoding are still
// errors.
func readLenientJSON(path string, data []byte) (root jsonNode, isJSON bool, err *DecodeError) {
	if data == nil {
		return jsonNode{}, false, &DecodeError{Path: path, Category: NullPayload}
	}

	root, syntaxErr := parseJSON(data)
	switch {
	case syntaxErr == nil:
		return root, true, nil
	case syntaxErr.isIOError:
		return jsonNode{}, false, notJSONError(path, data, syntaxErr)
	}
	return jsonNode{}, false, nil
}

// WhyNotJSON returns an error explaining why Kafka can't parse data as JSON, or nil if it can. Many
// decoders silently treat invalid JSON as empty, so use WhyNotJSON to detect it. Null data yields
// an error in the NullPayload category.
func WhyNotJSON(path string, data []byte) error {
	// A cluster has thousands of config znodes, so avoid building a tree for those.
	if scanConfig(data, nil) {
		return nil
	}

	if _, err := readJSON(path, data); err != nil {
		return err
	}
	return nil
}

// A fieldReader reads typed fields from a JSON object and remembers the first error, so a decoder
// can read all its fields and check for errors once:
//
//	r := newFieldReader(path, &root)
//	leader := r.int32("leader")
//	isr := r.int32s("isr")
//	if r.err != nil { ... }
//
// Methods such as int32 and str look up a required field. Methods such as asInt32 and asString
// convert a node that the caller already has, and use the field's name only for errors. Types are
// checked as strictly as in Kafka's DecodeJson, where an int must have no fraction and fit in 32 bits.
type fieldReader struct {
	path   string // the znode's path, for errors
	prefix string // prepended to field names in errors, such as "partitions[2]."
	obj    *jsonNode
	err    *DecodeError
}

// newFieldReader returns a reader for the root of a payload. If root is not an object, the reader
// starts with an error and has no fields.
func newFieldReader(path string, root *jsonNode) *fieldReader {
	r := &fieldReader{path: path, obj: root}
	if root.kind != jsonObject {
		r.obj = &jsonNode{}
		r.err = &DecodeError{
			Path:     path,
			Value:    text.ShortenForError(root.raw),
			Category: NotObject,
			Reason:   "the payload is " + root.kind.String() + ", not an object",
		}
	}
	return r
}

// nested returns a reader for n, the value of one of r's fields. If n is not an object, both readers
// record the error. Any later error stays in the nested reader until it is passed to r.recordError.
func (r *fieldReader) nested(field string, n *jsonNode) *fieldReader {
	inner := &fieldReader{path: r.path, prefix: r.prefix + field + ".", obj: n}
	if n.kind != jsonObject {
		inner.obj = &jsonNode{}
		inner.err = r.wrongType(field, n, "an object")
	}
	return inner
}

// recordError stores err, which may be nil, unless r already has an error.
func (r *fieldReader) recordError(err *DecodeError) {
	if r.err == nil {
		r.err = err
	}
}

// newError returns an error about one of r's fields, without recording it.
func (r *fieldReader) newError(field, value string, category DecodeCategory, reason string) *DecodeError {
	return &DecodeError{
		Path:     r.path,
		Field:    text.Truncate(r.prefix+field, maxShownFieldBytes),
		Value:    text.ShortenForError(value),
		Category: category,
		Reason:   reason,
	}
}

// fail records an error about a field, unless r already has one. Either way, it returns the new error.
func (r *fieldReader) fail(field, value string, category DecodeCategory, reason string) *DecodeError {
	err := r.newError(field, value, category, reason)
	r.recordError(err)
	return err
}

// wrongType fails because n is not of the wanted type, such as "an int".
func (r *fieldReader) wrongType(field string, n *jsonNode, want string) *DecodeError {
	return r.fail(field, n.raw, WrongType, "it is "+n.kind.String()+", not "+want)
}

// unsupportedVersion fails because of the value of the "version" field, which the caller must have
// read already. It does nothing if r has an error, since the field may then be missing.
func (r *fieldReader) unsupportedVersion(reason string) {
	if r.err == nil {
		r.fail("version", r.obj.get("version").raw, UnsupportedVersion, reason)
	}
}

// required returns a field's value, which may be a JSON null. If the field is missing, it fails and
// returns nil.
func (r *fieldReader) required(field string) *jsonNode {
	n := r.obj.get(field)
	if n == nil && r.err == nil {
		r.fail(field, "", MissingField, "")
	}
	return n
}

// requiredNonNull is like required, but treats a JSON null as a missing field.
func (r *fieldReader) requiredNonNull(field string) *jsonNode {
	n := r.optional(field)
	if n == nil {
		r.fail(field, "", MissingField, "")
	}
	return n
}

// optional returns a field's value, or nil if the field is missing or null.
func (r *fieldReader) optional(field string) *jsonNode {
	n := r.obj.get(field)
	if n != nil && n.kind == jsonNull {
		return nil
	}
	return n
}

func (r *fieldReader) int32(field string) int32 {
	if n := r.required(field); n != nil {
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
	n := r.required(field)
	if n == nil {
		return 0
	}
	if n.kind != jsonInt && n.kind != jsonLong {
		r.wrongType(field, n, "a long")
	}
	return n.num
}

func (r *fieldReader) str(field string) string {
	if n := r.required(field); n != nil {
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
	if n := r.required(field); n != nil {
		return r.asInt32s(field, n)
	}
	return nil
}

// asInt32s converts an array of ints. It returns nil for an empty array.
func (r *fieldReader) asInt32s(field string, n *jsonNode) []int32 {
	if n.kind != jsonArray {
		r.wrongType(field, n, "an array of ints")
		return nil
	}
	if len(n.children) == 0 {
		return nil
	}

	values := make([]int32, len(n.children))
	for i := range n.children {
		element := &n.children[i]
		if element.kind != jsonInt {
			r.wrongType(field+indexSuffix(i), element, "an int")
			return nil
		}
		values[i] = int32(element.num)
	}
	return values
}

func (r *fieldReader) asStrings(field string, n *jsonNode) []string {
	if n.kind != jsonArray {
		r.wrongType(field, n, "an array of strings")
		return nil
	}

	values := make([]string, len(n.children))
	for i := range n.children {
		values[i] = r.asString(field+indexSuffix(i), &n.children[i])
	}
	return values
}

// checkObjectsOfInts fails unless each of r's fields is an object whose values are all ints, as in
// {"a":{"min":1,"max":2}}.
func (r *fieldReader) checkObjectsOfInts() {
	for i, name := range r.obj.keys {
		object := &r.obj.children[i]
		if object.kind != jsonObject {
			r.wrongType(name, object, "an object")
			return
		}

		for j, key := range object.keys {
			if value := &object.children[j]; value.kind != jsonInt {
				r.wrongType(name+"."+key, value, "an int")
				return
			}
		}
	}
}

// indexSuffix returns the suffix that names an array element in errors, such as "[2]".
func indexSuffix(i int) string { return "[" + strconv.Itoa(i) + "]" }

// ParseID parses a znode name as a broker ID or partition number and reports whether it is valid.
// Like Kafka, it accepts a sign and leading zeros.
func ParseID(name string) (int32, bool) {
	n, problem := parseJavaInt(name, 32)
	return int32(n), problem == ""
}
