package dump

import (
	"strings"
	"testing"
)

// joinLines returns the text of the lines, without styles.
func joinLines(lines []line) string {
	var rows []string
	for _, l := range lines {
		rows = append(rows, l.Text())
	}
	return strings.Join(rows, "\n")
}

func TestPayloads(t *testing.T) {
	tests := []struct {
		name string
		data []byte
		want string
	}{
		{
			name: "nested JSON",
			data: []byte(`{"version":1,"isr":[1, 2],"partitions":{"0":[1,2],"1":[]},"s":"a\"]{,:"}`),
			want: `{
  "version": 1,
  "isr": [1, 2],
  "partitions": {
    "0": [1, 2],
    "1": []
  },
  "s": "a\"]{,:"
}`,
		},
		{"empty object", []byte(`{}`), "{}"},
		{"extra spaces", []byte(` [ {"a" : 1 } , [ ] ] `), "[\n  {\"a\": 1},\n  []\n]"},
		{"number", []byte(`12`), "12"},
		{"plain text", []byte(`not json`), "not json"},
		{"empty data", []byte{}, "empty"},
		{"null data", nil, "null"},
		{"binary data", []byte("\x00\xff"), "00000000  00 ff                                             |..|"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var payloads Payloads
			if got := joinLines(payloads.Lines(tt.data)); got != tt.want {
				t.Errorf("Lines(%q): got\n%s\nwant\n%s", tt.data, got, tt.want)
			}
		})
	}
}

func TestPayloadColoursFieldNames(t *testing.T) {
	var payloads Payloads
	fieldLine := payloads.Lines([]byte(`{"a":1}`))[1]

	got := fieldLine[1] // the span after the indentation
	if want := (span{jsonName, `"a"`}); got != want {
		t.Errorf("got span %+v, want %+v", got, want)
	}
}

// A payload that is too large for colours is still shown.
func TestLargePayload(t *testing.T) {
	const fields = HighlightLimit / 10 // each takes more than 10 bytes
	data := []byte(`{"partitions":{"0":[1]` + strings.Repeat(`,"1":[1,2,3]`, fields) + `}}`)

	var payloads Payloads
	if got := len(payloads.Lines(data)); got < fields {
		t.Errorf("got %d lines, want at least %d", got, fields)
	}
}

// FuzzPayload checks that malformed JSON causes no panic.
func FuzzPayload(f *testing.F) {
	for _, seed := range []string{`{"a":[1,{"b":"\\"}]}`, `[`, `"`, `{"a":"\u00`, "\x1b[31m", `[[[[]]]]`, `"\"`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var payloads Payloads
		payloads.Lines(data)
	})
}
