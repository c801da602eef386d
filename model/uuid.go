package model

import (
	"encoding/base64"
	"fmt"
	"strconv"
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
	return u.IsZero() || u == Uuid{15: 1} || u[0]>>2 == 62
}

// uuidEncodings are the two forms that Java accepts: with and without padding. Surplus
// bits of the last character are ignored.
var uuidEncodings = [2]*base64.Encoding{base64.RawURLEncoding, base64.URLEncoding}

// ParseUuid parses the base64 form of a Uuid, with or without padding. Like Kafka's
// Uuid.fromString, it fails if s is longer than 24 characters, is not URL-safe base64, or doesn't
// decode to 16 bytes.
func ParseUuid(s string) (Uuid, error) {
	if len(s) > 24 {
		return Uuid{}, notAUuid(shorten(s), "longer than the 24 characters of a base64 UUID")
	}
	padding := 0
	if n := len(s); n > 0 && s[n-1] == '=' {
		padding = 1
	}
	var buf [18]byte
	n, err := decodeUuidText(buf[:], s, padding)
	if err != nil {
		return Uuid{}, notAUuid(s, "not base64 of the URL alphabet")
	}
	if n != len(Uuid{}) {
		return Uuid{}, notAUuid(s, fmt.Sprintf("it has %d bytes, not 16", n))
	}
	return Uuid(buf[:16]), nil
}

// notAUuid does not keep s, so that the text of a valid id needs no allocation.
func notAUuid(s, why string) error {
	return fmt.Errorf("%s is not a topic id: %s", strconv.Quote(s), why)
}

func decodeUuidText(dst []byte, s string, padding int) (int, error) {
	for i := range len(s) { // encoding/base64 ignores line ends, Java does not
		if s[i] == '\n' || s[i] == '\r' {
			return 0, base64.CorruptInputError(i)
		}
	}
	var src [24]byte
	return uuidEncodings[padding].Decode(dst, src[:copy(src[:], s)])
}

// MarshalText implements encoding.TextMarshaler. The encoding is the same as that returned by String.
func (u Uuid) MarshalText() ([]byte, error) { return []byte(u.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. It accepts the same forms as ParseUuid.
func (u *Uuid) UnmarshalText(text []byte) error {
	v, err := ParseUuid(string(text))
	*u = v
	return err
}
