package jsonout

import (
	"strings"
	"testing"
)

// Every style escapes the right-to-left override, which would garble a terminal. Only EscapeHTML escapes "<".
func TestStyles(t *testing.T) {
	value := []string{"<\u202e"}
	tests := []struct {
		name  string
		style Style
		want  string
	}{
		{"compact", Compact, `["<\u202e"]` + "\n"},
		{"indented", Indented, "[\n " + `"<\u202e"` + "\n]\n"},
		{"HTML escaped", Indented | EscapeHTML, "[\n " + `"\u003c\u202e"` + "\n]\n"},
	}
	for _, tt := range tests {
		var out strings.Builder
		err := NewEncoder(&out, tt.style).Encode(value)
		if got := out.String(); err != nil || got != tt.want {
			t.Errorf("%s: got %q, %v; want %q", tt.name, got, err, tt.want)
		}
	}
}
