package znode

import (
	"strconv"
	"strings"

	"kstate/internal/util/text"
)

// A DecodeCategory classifies a DecodeError.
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

// A DecodeError describes why a znode's data can't be decoded under Kafka's rules.
type DecodeError struct {
	Path     string         // the znode's path
	Field    string         // the offending field, e.g. "partitions.0[1]"; empty for the whole payload
	Value    string         // the offending value, truncated if long; empty for a missing field
	Category DecodeCategory // the kind of error
	Reason   string         // a human-readable explanation
	Ignored  bool           // Kafka's controller logs a warning and treats the znode as empty
	Endpoint EndpointError  // set only for certain malformed endpoints in a broker's registration
}

// An EndpointError says how a broker endpoint is malformed. These errors have their own type
// because Kafka throws a different exception for them than for the rest of their DecodeCategory.
type EndpointError uint8

const (
	NoEndpoint    EndpointError = iota + 1 // the endpoint is not of the form LISTENER://host:port
	BlankListener                          // the listener name is blank
)

// Error returns a message with the path, field, value and reason. Control characters are escaped.
func (e *DecodeError) Error() string { return "znode " + text.Printable(e.Path) + ": " + e.Problem() }

// Problem returns the error message without the znode's path. It masks values that may be secrets.
// For example:
//
//	field isr[0] is "1": it is a string, not an int (wrong_type)
func (e *DecodeError) Problem() string {
	value := e.Value
	if mustMaskValue(e.Path, e.Field) {
		value = "***"
	}

	var b strings.Builder
	if e.Field != "" {
		b.WriteString("field ")
		b.WriteString(text.Printable(e.Field))
		b.WriteByte(' ')
	}

	switch {
	case e.Category == MissingField:
		b.WriteString("is missing")
	case e.Category == NullPayload:
		b.WriteString("has no data (null)")
	case e.Field == "":
		b.WriteString("payload is ")
		b.WriteString(quotePayload(value))
	default:
		b.WriteString("is ")
		b.WriteString(text.Printable(value))
	}

	if e.Reason != "" {
		b.WriteString(": ")
		b.WriteString(text.Printable(e.Reason))
	}
	b.WriteString(" (")
	b.WriteString(string(e.Category))
	b.WriteByte(')')
	return b.String()
}

// maxShownFieldBytes is the maximum length of the field name in a DecodeError.
const maxShownFieldBytes = 160

// quotePayload quotes a payload so that the reader can see if it is empty or ends in spaces. A
// printable payload that starts like a JSON string, object or array is left as it is.
func quotePayload(s string) string {
	looksLikeJSON := s != "" && (s[0] == '"' || s[0] == '{' || s[0] == '[')
	if looksLikeJSON && text.Printable(s) == s {
		return s
	}
	return strconv.Quote(s)
}
