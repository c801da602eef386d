package dump

import (
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/alecthomas/chroma/v2/lexers"
)

func TestJSONIsColouredAsByChromasOwnLexer(t *testing.T) {
	for _, text := range []string{
		indentJSON([]byte(`{"version":3,"partitions":{"0":[1,2],"1":[]},"a":{},"b":[{"c":null},true,-1.5e3],"d\"":"x\\"}`)),
		`{"leader":1,"isr":[1,2`, `{"leader":1 "isr"]}`, `{leader: 'one'}`, "17", "two\nlines", `"text" 007`,
	} {
		if got, want := Highlight(JSONLexer, text), Highlight(lexers.Get("json"), text); !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %v\nwant %v", text, got, want)
		}
	}
}

func TestTheColoursOfADump(t *testing.T) {
	var got []span
	for _, s := range Highlight(hexLexer, hex.Dump([]byte("\x00|a")))[0] {
		if s.Style != plain {
			got = append(got, s)
		}
	}
	if want := []span{{faint, "00000000"}, {jsonNumber, "00"}, {jsonNumber, "7c"}, {jsonNumber, "61"}, {jsonText, ".|a"}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
