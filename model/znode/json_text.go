package znode

import (
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// This file holds the part of the JSON parser that reads strings and their escapes. It mimics
// Jackson, Kafka's JSON library, even for malformed input.

// parseString parses a string, starting at its opening quote, and returns its value.
func (p *jsonParser) parseString() (string, *jsonSyntaxError) {
	p.pos++
	start := p.pos

	// Most strings are plain ASCII without escapes, and can be returned without copying.
	end := start
	for end < len(p.input) && isPlainJSONStringByte(p.input[end]) {
		end++
	}
	p.pos = end

	plain := p.input[start:end]
	if p.accept('"') {
		return plain, nil
	}
	return p.parseRestOfString(plain)
}

// isPlainJSONStringByte reports whether c is an ASCII character that stands for itself in a string.
func isPlainJSONStringByte(c byte) bool {
	return c >= ' ' && c < utf8.RuneSelf && c != '"' && c != '\\'
}

// parseRestOfString is the slow path of parseString, which handles escapes, multi-byte characters
// and errors. It returns the whole string, including the prefix that was already consumed.
func (p *jsonParser) parseRestOfString(prefix string) (string, *jsonSyntaxError) {
	buf := make([]byte, 0, 2*len(prefix)+16)
	out := javaStringBuilder{buf: append(buf, prefix...)}

	for !p.accept('"') {
		char, err := p.parseStringChar()
		if err != nil {
			return "", err
		}
		out.write(char)
	}

	out.flush()
	return string(out.buf), nil
}

// parseStringChar parses one character or escape in a string. The result may be a UTF-16 surrogate.
func (p *jsonParser) parseStringChar() (rune, *jsonSyntaxError) {
	switch c := p.peek(); {
	case p.atEnd():
		return 0, p.errorf("a string does not end")
	case c == '\\':
		return p.parseEscape()
	case c < ' ':
		return 0, p.errorf("a control character (%s) in a string", p.describeNext())
	case c >= utf8.RuneSelf:
		return p.parseMultiByteChar()
	default:
		p.pos++
		return rune(c), nil
	}
}

// parseEscape parses an escape such as \n or \u00e9, starting at its backslash.
func (p *jsonParser) parseEscape() (rune, *jsonSyntaxError) {
	// A backslash followed by letters[i] stands for meanings[i].
	const (
		letters  = `"\/bfnrt`
		meanings = "\"\\/\b\f\n\r\t"
	)

	p.pos++
	if i := strings.IndexByte(letters, p.peek()); i >= 0 {
		p.pos++
		return rune(meanings[i]), nil
	}
	if !p.accept('u') {
		return 0, p.errorf("an unknown escape (%s)", p.describeNext())
	}

	var codeUnit rune
	for range 4 {
		digit, ok := hexDigitValue(p.peek())
		if !ok {
			return 0, p.errorf("expected a hex digit, found %s", p.describeNext())
		}
		codeUnit = codeUnit<<4 | digit
		p.pos++
	}
	return codeUnit, nil
}

func hexDigitValue(c byte) (value rune, ok bool) {
	switch {
	case c >= '0' && c <= '9':
		return rune(c - '0'), true
	case c >= 'a' && c <= 'f':
		return rune(c-'a') + 10, true
	case c >= 'A' && c <= 'F':
		return rune(c-'A') + 10, true
	}
	return 0, false
}

// parseMultiByteChar parses a UTF-8 sequence of two to four bytes. It can't use package utf8,
// because Jackson accepts overlong forms and surrogates.
func (p *jsonParser) parseMultiByteChar() (rune, *jsonSyntaxError) {
	// The first byte gives the sequence's length and the character's highest bits.
	first := p.peek()
	var char rune
	var size int
	switch {
	case first&0xe0 == 0xc0: // 110xxxxx
		char = rune(first & 0x1f)
		size = 2
	case first&0xf0 == 0xe0: // 1110xxxx
		char = rune(first & 0x0f)
		size = 3
	case first&0xf8 == 0xf0: // 11110xxx
		char = rune(first & 0x07)
		size = 4
	default:
		return 0, p.errorf("invalid UTF-8 (%s)", p.describeNext())
	}

	// Each of the other bytes must have the form 10xxxxxx, and adds six bits.
	for i := p.pos + 1; i < p.pos+size; i++ {
		if i >= len(p.input) || p.input[i]&0xc0 != 0x80 {
			return 0, p.errorf("invalid UTF-8 (byte 0x%02x)", first)
		}
		char = char<<6 | rune(p.input[i]&0x3f)
	}

	p.pos += size
	return char, nil
}

// A javaStringBuilder builds UTF-8 text from characters and UTF-16 surrogates, combining surrogate
// pairs. An unpaired surrogate becomes a question mark, as it does when Java encodes the string.
// Call flush before reading buf.
type javaStringBuilder struct {
	buf         []byte
	pendingHigh rune // a high surrogate that is waiting for its low half, or 0
}

func isHighSurrogate(r rune) bool { return r >= 0xd800 && r <= 0xdbff }
func isLowSurrogate(r rune) bool  { return r >= 0xdc00 && r <= 0xdfff }

// write appends a character or one half of a surrogate pair.
func (b *javaStringBuilder) write(r rune) {
	if b.pendingHigh != 0 && isLowSurrogate(r) {
		b.buf = utf8.AppendRune(b.buf, utf16.DecodeRune(b.pendingHigh, r))
		b.pendingHigh = 0
		return
	}

	b.flush()
	switch {
	case isHighSurrogate(r):
		b.pendingHigh = r
	case isLowSurrogate(r):
		b.buf = append(b.buf, '?')
	default:
		b.buf = utf8.AppendRune(b.buf, r)
	}
}

// flush writes any pending high surrogate as unpaired.
func (b *javaStringBuilder) flush() {
	if b.pendingHigh != 0 {
		b.buf = append(b.buf, '?')
		b.pendingHigh = 0
	}
}
