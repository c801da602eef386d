package model

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// DecodeCategory is the kind of a decoding error.
type DecodeCategory string

const (
	MissingField       DecodeCategory = "missing_field"
	UnknownField       DecodeCategory = "unknown_field"
	WrongType          DecodeCategory = "wrong_type"
	NotObject          DecodeCategory = "not_object"
	NotJSON            DecodeCategory = "not_json"
	UnsupportedVersion DecodeCategory = "unsupported_version"
	InvalidValue       DecodeCategory = "invalid_value"
	NotANumber         DecodeCategory = "not_a_number"
	OutOfRange         DecodeCategory = "out_of_range"
	NullPayload        DecodeCategory = "null_payload"
)

// DecodeError says why a znode cannot be read as Kafka reads it.
type DecodeError struct {
	Path     string         // of the znode
	Field    string         // with dots and indexes, such as partitions.0[1]; empty for the whole payload
	Value    string         // what was found there, shortened; empty for a missing field
	Category DecodeCategory // what is wrong
	Reason   string         // the same in words
	Ignored  bool           // Kafka's controller only warns, and continues as if the znode were empty
	Endpoint EndpointError
}

// EndpointError is what is wrong with an endpoint, if Kafka throws another exception for
// it than for the rest of its category.
type EndpointError uint8

const (
	NoEndpoint    EndpointError = iota + 1 // not of the form LISTENER://host:port
	BlankListener                          // no listener name
)

// Error names path, field, value and reason; control characters are quoted.
func (e *DecodeError) Error() string { return "znode " + Printable(e.Path) + ": " + e.Problem() }

// Problem says what is wrong with the znode, without its path.
func (e *DecodeError) Problem() string {
	value := e.Value
	if quotesSecrets(e.Path, e.Field) {
		value = "***"
	}
	var b strings.Builder
	if e.Field != "" {
		b.WriteString("field ")
		b.WriteString(Printable(e.Field))
		b.WriteByte(' ')
	}
	switch e.Category {
	case MissingField:
		b.WriteString("is missing")
	case NullPayload:
		b.WriteString("has no data (null)")
	default:
		if e.Field == "" {
			b.WriteString("payload is ")
			b.WriteString(quotePayload(value))
		} else {
			b.WriteString("is ")
			b.WriteString(Printable(value))
		}
	}
	if e.Reason != "" {
		b.WriteString(": ")
		b.WriteString(Printable(e.Reason))
	}
	b.WriteString(" (")
	b.WriteString(string(e.Category))
	b.WriteByte(')')
	return b.String()
}

// How many bytes of a value and of a field's name an error shows.
const (
	maxShownValue = 80
	maxShownField = 160
)

// shorten cuts a text to maxShownValue bytes.
func shorten(s string) string { return cutText(s, maxShownValue) }

// cutText cuts a text to a number of bytes, at a character.
func cutText(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	cut := limit - len("…")
	for cut > 0 && !utf8.RuneStart(s[cut]) {
		cut--
	}
	return s[:cut] + "…"
}

// quotePayload adds quotes if necessary: payloads may be empty or end in spaces.
func quotePayload(s string) string {
	if s != "" && (s[0] == '"' || s[0] == '{' || s[0] == '[') && Printable(s) == s {
		return s
	}
	return strconv.Quote(s)
}
