package jsonout

import (
	"encoding/json"
	"io"

	"kstate/model"
)

// Style is a set of choices about the look of JSON. None changes its meaning.
type Style uint8

const (
	Compact    Style = 0      // each value on one line
	Indented   Style = 1 << 0 // by one space for each level
	EscapeHTML Style = 1 << 1 // <, > and & as \u003c and so on
)

// NewEncoder returns an encoder that writes to w, and ends each value with a newline.
func NewEncoder(w io.Writer, style Style) *json.Encoder {
	e := json.NewEncoder(model.JSONWriter(w))
	e.SetEscapeHTML(style&EscapeHTML != 0)
	if style&Indented != 0 {
		e.SetIndent("", " ")
	}
	return e
}
