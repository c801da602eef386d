package znode

import (
	"unicode"
	"unicode/utf8"
)

// Kafka writes its znodes in UTF-8, but its JSON library, Jackson, also reads UTF-16 and UTF-32. This
// file detects a payload's encoding in the same way, and converts the payload for the JSON parser.

// A payloadEncoding is a Unicode encoding that Jackson recognizes: UTF-8, UTF-16 or UTF-32.
type payloadEncoding struct {
	unitBytes int // size of a code unit: 1, 2 or 4
	bigEndian bool
	bomBytes  int // length of the byte order mark that starts the payload, or 0
}

// jsonPayloadText converts a payload to UTF-8. If a UTF-32 payload ends in the middle of a
// character, that character is dropped and truncated is true. In UTF-16, it becomes U+FFFD instead.
func jsonPayloadText(data []byte) (text string, truncated bool, err *jsonSyntaxError) {
	encoding, ok := detectPayloadEncoding(data)
	if !ok {
		return "", false, &jsonSyntaxError{reason: "an encoding of unknown byte order", isIOError: true}
	}

	data = data[encoding.bomBytes:]
	if encoding.unitBytes == 1 {
		return string(data), false, nil
	}

	var out javaStringBuilder
	for len(data) >= encoding.unitBytes {
		unit := encoding.firstUnit(data)
		if unit > unicode.MaxRune {
			return "", false, &jsonSyntaxError{reason: "a character beyond Unicode", isIOError: true}
		}
		out.write(rune(unit))
		data = data[encoding.unitBytes:]
	}
	out.flush()

	endsMidUnit := len(data) > 0
	if endsMidUnit && encoding.unitBytes == 2 {
		out.write(utf8.RuneError)
		return string(out.buf), false, nil
	}
	return string(out.buf), endsMidUnit, nil
}

// detectPayloadEncoding determines a payload's encoding from its first four bytes, as Jackson does.
// It returns false if they indicate UTF-32 that is neither big-endian nor little-endian.
func detectPayloadEncoding(data []byte) (encoding payloadEncoding, ok bool) {
	// A byte order mark decides, if there is one. Otherwise the zero bytes do, because JSON starts
	// with an ASCII character.
	if len(data) >= 4 {
		head := [4]byte(data)
		switch {
		case head == [4]byte{0, 0, 0xfe, 0xff}:
			return payloadEncoding{unitBytes: 4, bigEndian: true, bomBytes: 4}, true
		case head == [4]byte{0xff, 0xfe, 0, 0}:
			return payloadEncoding{unitBytes: 4, bomBytes: 4}, true
		case head == [4]byte{0, 0, 0xff, 0xfe}, head == [4]byte{0xfe, 0xff, 0, 0}:
			return payloadEncoding{}, false
		case head[0] == 0xfe && head[1] == 0xff:
			return payloadEncoding{unitBytes: 2, bigEndian: true, bomBytes: 2}, true
		case head[0] == 0xff && head[1] == 0xfe:
			return payloadEncoding{unitBytes: 2, bomBytes: 2}, true
		case head[0] == 0xef && head[1] == 0xbb && head[2] == 0xbf:
			return payloadEncoding{unitBytes: 1, bomBytes: 3}, true

		// In UTF-32, three of the first character's bytes are zero.
		case head == [4]byte{0, 0, 0, head[3]}:
			return payloadEncoding{unitBytes: 4, bigEndian: true}, true
		case head == [4]byte{head[0], 0, 0, 0}:
			return payloadEncoding{unitBytes: 4}, true
		case head == [4]byte{0, head[1], 0, 0}, head == [4]byte{0, 0, head[2], 0}:
			return payloadEncoding{}, false
		}
	}

	// In UTF-16, one of the first character's bytes is zero.
	if len(data) >= 2 && (data[0] == 0 || data[1] == 0) {
		return payloadEncoding{unitBytes: 2, bigEndian: data[0] == 0}, true
	}
	return payloadEncoding{unitBytes: 1}, true
}

// firstUnit returns the code unit at the start of data.
func (e payloadEncoding) firstUnit(data []byte) uint32 {
	var unit uint32
	for i, b := range data[:e.unitBytes] {
		if e.bigEndian {
			unit = unit<<8 | uint32(b)
		} else {
			unit |= uint32(b) << (8 * i)
		}
	}
	return unit
}
