package dump

import (
	"strings"
	"testing"
)

func TestPayloads(t *testing.T) {
	for _, c := range []struct{ data, want string }{
		{`{"version":1,"isr":[1, 2],"partitions":{"0":[1,2],"1":[]},"s":"a\"]{,:"}`, "{\n  \"version\": 1,\n  \"isr\": [1, 2],\n  \"partitions\": {\n    \"0\": [1, 2],\n    \"1\": []\n  },\n  \"s\": \"a\\\"]{,:\"\n}"},
		{`{}`, "{}"},
		{` [ {"a" : 1 } , [ ] ] `, "[\n  {\"a\": 1},\n  []\n]"},
		{`12`, "12"},
		{`not json`, "not json"},
		{``, "empty"},
		{"\x00\xff", "00000000  00 ff                                             |..|"},
	} {
		var p Payloads
		var rows []string
		for _, l := range p.Lines([]byte(c.data)) {
			rows = append(rows, l.Text())
		}
		if got := strings.Join(rows, "\n"); got != c.want {
			t.Errorf("%q is shown as\n%s\nwant\n%s", c.data, got, c.want)
		}
	}
	var p Payloads
	if got := p.Lines(nil)[0].Text(); got != "null" {
		t.Errorf("null data is shown as %q", got)
	}
	if st := p.Lines([]byte(`{"a":1}`))[1][1]; st.Style != jsonName || st.Text != `"a"` {
		t.Errorf("a name is not coloured: %+v", st)
	}
}

// A payload that is too large for colours is still shown.
func TestLargePayload(t *testing.T) {
	var p Payloads
	data := []byte(`{"partitions":{"0":[1]` + strings.Repeat(`,"1":[1,2,3]`, HighlightLimit/10) + `}}`)
	if n := len(p.Lines(data)); n < HighlightLimit/10 {
		t.Errorf("%d lines", n)
	}
}

// Malformed JSON is shown as it is, without a panic.
func FuzzPayload(f *testing.F) {
	for _, s := range []string{`{"a":[1,{"b":"\\"}]}`, `[`, `"`, `{"a":"\u00`, "\x1b[31m", `[[[[]]]]`, `"\"`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		var p Payloads
		p.Lines(data)
	})
}
