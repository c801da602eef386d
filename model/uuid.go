package model

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	"kstate/internal/util/text"
)

// A Uuid is a topic ID. The zero value means that the topic has no ID. The text form is 22
// characters of unpadded, URL-safe base64.
// Kafka: org.apache.kafka.common.Uuid.
type Uuid [16]byte

// String returns the 22-character base64 form of u.
func (u Uuid) String() string { return base64.RawURLEncoding.EncodeToString(u[:]) }

// IsZero reports whether u is the zero value, which means no ID.
func (u Uuid) IsZero() bool { return u == Uuid{} }

// Reserved reports whether u is an ID that Kafka never assigns to a topic. These are zero, one, and
// IDs whose text form starts with a dash, which command-line tools would mistake for an option.
// Kafka: Uuid.randomUuid.
func (u Uuid) Reserved() bool {
	const base64Dash = 62 // the 6-bit value that URL-safe base64 writes as '-'

	isOne := u == Uuid{15: 1}
	startsWithDash := u[0]>>2 == base64Dash
	return u.IsZero() || isOne || startsWithDash
}

// Limits on the input of ParseUuid.
const (
	maxUuidTextLength   = 24 // 22 characters and 2 of padding
	maxUuidDecodedBytes = 18 // what 24 characters without padding decode to
)

// ParseUuid parses the base64 form of a Uuid, with or without padding. Like Kafka's
// Uuid.fromString, it fails if s is longer than 24 characters, is not URL-safe base64, or doesn't
// decode to 16 bytes.
func ParseUuid(s string) (Uuid, error) {
	if len(s) > maxUuidTextLength {
		return Uuid{}, invalidUuidError(text.ShortenForError(s), "longer than the 24 characters of a base64 UUID")
	}

	var buf [maxUuidDecodedBytes]byte
	n, err := decodeUuidText(buf[:], s)
	if err != nil {
		return Uuid{}, invalidUuidError(s, "not base64 of the URL alphabet")
	}
	if n != len(Uuid{}) {
		return Uuid{}, invalidUuidError(s, fmt.Sprintf("it has %d bytes, not 16", n))
	}
	return Uuid(buf[:n]), nil
}

// invalidUuidError returns the error for text that is not a Uuid. It calls strconv.Quote instead of
// using %q so that s doesn't escape to the heap, which would cost an allocation for valid IDs too.
func invalidUuidError(s, reason string) error {
	return fmt.Errorf("%s is not a topic id: %s", strconv.Quote(s), reason)
}

// decodeUuidText decodes s into dst and returns the number of bytes written. Like Java's URL-safe
// base64 decoder, it treats padding as optional and ignores surplus bits in the last character.
func decodeUuidText(dst []byte, s string) (int, error) {
	// encoding/base64 skips line breaks, but Java rejects them.
	for i := range len(s) {
		if s[i] == '\n' || s[i] == '\r' {
			return 0, base64.CorruptInputError(i)
		}
	}

	encoding := base64.RawURLEncoding
	if strings.HasSuffix(s, "=") {
		encoding = base64.URLEncoding
	}

	var src [maxUuidTextLength]byte
	n := copy(src[:], s)
	return encoding.Decode(dst, src[:n])
}

// MarshalText implements encoding.TextMarshaler. The encoding is the same as that returned by String.
func (u Uuid) MarshalText() ([]byte, error) { return []byte(u.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. It accepts the same forms as ParseUuid.
func (u *Uuid) UnmarshalText(encoded []byte) error {
	parsed, err := ParseUuid(string(encoded))
	*u = parsed
	return err
}
