package dump

import (
	"encoding/hex"
	"reflect"
	"testing"

	"github.com/alecthomas/chroma/v3/lexers"
)

// This package has its own JSON lexer, because importing chroma's lexers would slow the start of
// every command. The two must colour text alike, even if it is malformed.
func TestJSONLexerMatchesChroma(t *testing.T) {
	const everyToken = `{"version":3,"partitions":{"0":[1,2],"1":[]},"a":{},"b":[{"c":null},true,-1.5e3],"d\"":"x\\"}`
	texts := []string{
		indentJSON([]byte(everyToken)),
		`{"leader":1,"isr":[1,2`,
		`{"leader":1 "isr"]}`,
		`{leader: 'one'}`,
		"17",
		"two\nlines",
		`"text" 007`,
	}
	for _, text := range texts {
		got := Highlight(JSONLexer, text)
		want := Highlight(lexers.Get("json"), text)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("Highlight(%q):\n got %v\nwant %v", text, got, want)
		}
	}
}

func TestHexLexerColoursOffsetBytesAndText(t *testing.T) {
	// The data includes "|", which also delimits the dump's text column.
	firstLine := Highlight(hexLexer, hex.Dump([]byte("\x00|a")))[0]

	var got []span
	for _, s := range firstLine {
		if s.Style != plain {
			got = append(got, s)
		}
	}
	want := []span{{faint, "00000000"}, {jsonNumber, "00"}, {jsonNumber, "7c"}, {jsonNumber, "61"}, {jsonText, ".|a"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got coloured spans %v, want %v", got, want)
	}
}
