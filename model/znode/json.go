package znode

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file parses JSON into a tree as Kafka does, which is with Jackson's default settings. kstate
// must accept and reject the same znodes as Kafka, so it can't use encoding/json. The differences
// are:
//
//   - Keys must match exactly. If a key is repeated, its last value wins.
//   - Anything after the first value is ignored.
//   - An empty payload is not an error. It parses as a node of kind jsonMissing.
//   - Overlong UTF-8 and unpaired surrogates are accepted, but other invalid UTF-8 is rejected.
//   - Values can be nested at most 1000 levels deep.

// A jsonKind is the type of a JSON value. As in Jackson, a number's type depends on its size.
type jsonKind uint8

const (
	jsonMissing jsonKind = iota // no value at all: an empty payload
	jsonNull
	jsonBool
	jsonInt    // an integer that fits in 32 bits
	jsonLong   // an integer that needs up to 64 bits
	jsonBigInt // an integer that needs more than 64 bits
	jsonDouble // a number with a fraction or an exponent
	jsonString
	jsonArray
	jsonObject
)

// jsonKindNames describes the kinds for error messages, as in "it is a string, not an int".
var jsonKindNames = [...]string{
	jsonMissing: "nothing",
	jsonNull:    "null",
	jsonBool:    "a boolean",
	jsonInt:     "an int",
	jsonLong:    "a number beyond 32 bits",
	jsonBigInt:  "a number beyond 64 bits",
	jsonDouble:  "a number with fraction or exponent",
	jsonString:  "a string",
	jsonArray:   "an array",
	jsonObject:  "an object",
}

func (k jsonKind) String() string { return jsonKindNames[k] }

// A jsonNode is a parsed JSON value.
type jsonNode struct {
	kind jsonKind
	raw  string // the value's original text

	num  int64  // the value of a jsonInt or jsonLong; 1 or 0 for a jsonBool
	text string // the value of a jsonString, without quotes and escapes

	children []jsonNode // an array's elements, or an object's values
	keys     []string   // an object's keys; keys[i] belongs to children[i]
}

func (n *jsonNode) isNumber() bool { return n.kind >= jsonInt && n.kind <= jsonDouble }

// get returns the value of an object's field, or nil if there is no such field.
func (n *jsonNode) get(key string) *jsonNode {
	for i := range n.keys {
		if n.keys[i] == key {
			return &n.children[i]
		}
	}
	return nil
}

// A jsonSyntaxError describes why a payload is not valid JSON.
type jsonSyntaxError struct {
	offset int
	reason string
	// isIOError is set if the payload's text encoding is broken. Jackson reports that as an I/O
	// error, so Kafka fails even in the places where it tolerates invalid JSON.
	isIOError bool
}

func (e *jsonSyntaxError) Error() string { return fmt.Sprintf("byte %d: %s", e.offset, e.reason) }

// A jsonParser is a recursive-descent parser. Each parse method starts at the first byte of its
// value and, on success, leaves pos just after the value.
type jsonParser struct {
	input string
	pos   int // offset in input of the next byte
	depth int // number of arrays and objects that enclose pos

	keepDuplicateKeys bool // keep every occurrence of a repeated key, not just the last value
}

// parseJSON parses the first JSON value in data.
func parseJSON(data []byte) (jsonNode, *jsonSyntaxError) {
	var p jsonParser
	return p.parsePayload(data)
}

// parseJSONWithDuplicateKeys is like parseJSON, but objects keep every occurrence of a repeated key.
func parseJSONWithDuplicateKeys(data []byte) (jsonNode, *jsonSyntaxError) {
	p := jsonParser{keepDuplicateKeys: true}
	return p.parsePayload(data)
}

// parsePayload converts data to UTF-8 and parses its first value.
func (p *jsonParser) parsePayload(data []byte) (jsonNode, *jsonSyntaxError) {
	text, truncated, err := jsonPayloadText(data)
	if err != nil {
		return jsonNode{}, err
	}
	p.input = text

	var root jsonNode
	err = p.parseRoot(&root)

	// A truncated last character is an error only if the parser would have had to read it: to
	// continue an unfinished value, to find the end of a number, or to find any value at all.
	neededMoreInput := p.atEnd() && (err != nil || root.isNumber() || root.kind == jsonMissing)
	if truncated && neededMoreInput {
		err = &jsonSyntaxError{offset: p.pos, reason: "a character is cut off at the end", isIOError: true}
	}

	if err != nil {
		return jsonNode{}, err
	}
	return root, nil
}

// parseRoot parses the top-level value into n. If the input is blank, it leaves n unchanged.
func (p *jsonParser) parseRoot(n *jsonNode) *jsonSyntaxError {
	p.skipSpace()
	if p.atEnd() {
		return nil
	}

	if err := p.parseValue(n); err != nil {
		return err
	}
	if n.isNumber() && !p.atEnd() && !isJSONSpace(p.peek()) {
		return p.errorf("expected white space after the number, found %s", p.describeNext())
	}
	return nil
}

// errorf returns a syntax error at the current position.
func (p *jsonParser) errorf(format string, args ...any) *jsonSyntaxError {
	return &jsonSyntaxError{offset: p.pos, reason: fmt.Sprintf(format, args...)}
}

func (p *jsonParser) atEnd() bool { return p.pos >= len(p.input) }

// peek returns the next byte without consuming it, or 0 at the end of the input.
func (p *jsonParser) peek() byte {
	if p.atEnd() {
		return 0
	}
	return p.input[p.pos]
}

// accept consumes the next byte if it is c, and reports whether it did.
func (p *jsonParser) accept(c byte) bool {
	if p.atEnd() || p.input[p.pos] != c {
		return false
	}
	p.pos++
	return true
}

// describeNext describes the next character for an error message.
func (p *jsonParser) describeNext() string {
	if p.atEnd() {
		return "the end"
	}

	r, size := utf8.DecodeRuneInString(p.input[p.pos:])
	if r == utf8.RuneError && size <= 1 {
		return fmt.Sprintf("byte 0x%02x", p.input[p.pos])
	}
	return strconv.QuoteRune(r)
}

func (p *jsonParser) skipSpace() {
	for isJSONSpace(p.peek()) {
		p.pos++
	}
}

func isJSONSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\n' || c == '\r' }

func isASCIIDigit(c byte) bool { return c >= '0' && c <= '9' }

func (p *jsonParser) parseValue(n *jsonNode) *jsonSyntaxError {
	start := p.pos

	var err *jsonSyntaxError
	switch c := p.peek(); {
	case c == '{':
		err = p.parseObject(n)
	case c == '[':
		err = p.parseArray(n)
	case c == '"':
		n.kind = jsonString
		n.text, err = p.parseString()
	case c == '-' || isASCIIDigit(c):
		err = p.parseNumber(n)
	case c == 't':
		n.kind = jsonBool
		n.num = 1
		err = p.parseKeyword("true")
	case c == 'f':
		n.kind = jsonBool
		err = p.parseKeyword("false")
	case c == 'n':
		n.kind = jsonNull
		err = p.parseKeyword("null")
	default:
		err = p.errorf("expected a value, found %s", p.describeNext())
	}

	n.raw = p.input[start:p.pos]
	return err
}

// parseKeyword consumes "true", "false" or "null".
func (p *jsonParser) parseKeyword(keyword string) *jsonSyntaxError {
	rest, ok := strings.CutPrefix(p.input[p.pos:], keyword)
	if !ok {
		return p.errorf("expected a value, found %s", p.describeNext())
	}

	// Jackson rejects a keyword that runs on into a longer identifier, such as "nullx". Java counts
	// the DEL character as part of an identifier.
	next, _ := utf8.DecodeRuneInString(rest)
	if unicode.IsLetter(next) || unicode.IsDigit(next) || next == '_' || next == '\x7f' {
		return p.errorf("expected %s, found a longer word", keyword)
	}

	p.pos += len(keyword)
	return nil
}
