package jsonout

import (
	"strings"
	"testing"
)

func TestStyles(t *testing.T) {
	for style, want := range map[Style]string{
		Compact:               `["<\u202e"]` + "\n",
		Indented:              "[\n " + `"<\u202e"` + "\n]\n",
		Indented | EscapeHTML: "[\n " + `"\u003c\u202e"` + "\n]\n",
	} {
		var b strings.Builder
		if err := NewEncoder(&b, style).Encode([]string{"<\u202e"}); err != nil || b.String() != want {
			t.Errorf("style %d: have %q (%v), want %q", style, b.String(), err, want)
		}
	}
}
