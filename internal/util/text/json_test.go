package text

import (
	"encoding/json"
	"strings"
	"testing"
)

// JSON output often goes to a terminal. A name in it must not be able to reverse the text's direction
// or send a command, and must still decode to the same string.
func TestJSONWriterEscapesUnprintableCharacters(t *testing.T) {
	tests := []struct{ name, text, want string }{
		{"right-to-left override", "a\u202eb", `"a\u202eb"`},
		{"control sequence", "\u009b31m", `"\u009b31m"`},
		{"delete", "x\x7f", `"x\u007f"`},
		{"invisible characters", "\u2066\U000e0001", `"\u2066\udb40\udc01"`},
		{"printable characters", "Käse 😀 ─", `"Käse 😀 ─"`},
		{"empty", "", `""`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var out strings.Builder
			if err := json.NewEncoder(JSONWriter(&out)).Encode(tt.text); err != nil {
				t.Fatal(err)
			}
			if got := out.String(); got != tt.want+"\n" {
				t.Errorf("output: got %q, want the line %q", got, tt.want)
			}

			var decoded string
			if err := json.Unmarshal([]byte(out.String()), &decoded); err != nil {
				t.Fatal(err)
			}
			if decoded != tt.text {
				t.Errorf("the output decodes to %q, want %q", decoded, tt.text)
			}
		})
	}
}
