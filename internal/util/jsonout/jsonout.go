package jsonout

import (
	"encoding/json"
	"io"

	"kstate/internal/util/text"
)

// A Style is a set of JSON formatting flags. They don't affect the encoded values.
type Style uint8

const (
	Compact    Style = 0      // each value on one line
	Indented   Style = 1 << 0 // by one space for each level
	EscapeHTML Style = 1 << 1 // <, > and & as \u003c and so on
)

// NewEncoder returns an encoder that writes to w in the given style, with a newline after each value.
func NewEncoder(w io.Writer, style Style) *json.Encoder {
	e := json.NewEncoder(text.JSONWriter(w))
	e.SetEscapeHTML(style&EscapeHTML != 0)
	if style&Indented != 0 {
		e.SetIndent("", " ")
	}
	return e
}
