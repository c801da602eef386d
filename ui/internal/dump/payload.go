package dump

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/chroma/v2"

	"kstate/model"
)

// HighlightLimit is the most bytes of a payload that get colours.
const HighlightLimit = 64 << 10

// Payloads formats znode data for display and caches the results. The zero value is ready to use.
type Payloads struct {
	known map[string][]line
}

const payloadsKept = 64

// Lines formats data for display. JSON is indented, other text is shown as is, and binary data
// becomes a hex dump.
func (p *Payloads) Lines(data []byte) []line {
	if data == nil {
		return LayOut(nil) // its key would be that of an empty payload
	}
	if out, ok := p.known[string(data)]; ok {
		return out
	}
	if p.known == nil || len(p.known) >= payloadsKept {
		p.known = map[string][]line{}
	}
	out := LayOut(data)
	p.known[string(data)] = out
	return out
}

// OfZnode formats the data of the znode at path, with any secrets masked.
func (p *Payloads) OfZnode(path string, data []byte) []line {
	return p.Lines(model.MaskedData(KafkaPath(path), data))
}

// Changed formats a line diff between a znode's old and new data, marking removed lines with "-"
// and added lines with "+".
func (p *Payloads) Changed(path string, old, new []byte) []line {
	return Diff(p.OfZnode(path, old), p.OfZnode(path, new))
}

// Diff is like Payloads.Changed, but takes data that is already formatted. Either argument may be nil.
func Diff(before, after []line) (out []line) {
	key := func(l line) string { return strings.TrimSuffix(l.Text(), ",") } // the last field has no comma
	ahead := map[string]int{}                                               // the lines of after that are still to come
	for _, l := range after {
		ahead[key(l)]++
	}
	for len(before)+len(after) > 0 {
		if len(before) > 0 && ahead[key(before[0])] == 0 {
			out, before = append(out, line{{removed, "-"}, {removed, before[0].Text()}}), before[1:]
			continue
		}
		if len(before) > 0 && key(before[0]) == key(after[0]) {
			out, before = append(out, append(line{{plain, " "}}, after[0]...)), before[1:]
		} else {
			out = append(out, line{{added, "+"}, {added, after[0].Text()}})
		}
		ahead[key(after[0])]--
		after = after[1:]
	}
	return out
}

// Signed formats a znode's data as a diff that consists entirely of additions or entirely of
// removals. Each line starts with the given sign, such as "+".
func (p *Payloads) Signed(path string, data []byte, sign span) (out []line) {
	for _, l := range p.OfZnode(path, data) {
		out = append(out, line{sign, {sign.Style, l.Text()}})
	}
	return out
}

// LayOut is like Payloads.Lines, but doesn't cache the result.
func LayOut(data []byte) []line {
	switch {
	case data == nil:
		return []line{{{faint, "null"}}}
	case len(data) == 0:
		return []line{{{faint, "empty"}}}
	case json.Valid(data) && !isDeeplyNested(data):
		return Colour(JSONLexer, indentJSON(data))
	case isText(data):
		return Colour(JSONLexer, string(data))
	}
	return Colour(hexLexer, hex.Dump(data))
}

// isDeeplyNested reports whether indentation could make JSON many times as large.
func isDeeplyNested(data []byte) bool {
	const maxLevels = 32
	depth := 0
	for _, b := range data {
		switch b {
		case '[', '{':
			depth++
		case ']', '}':
			depth = max(0, depth-1)
		}
		if depth > maxLevels {
			return true
		}
	}
	return false
}

func isText(data []byte) bool {
	return utf8.Valid(data) && !bytes.ContainsFunc(data, func(r rune) bool { return r < ' ' && r != '\n' && r != '\t' && r != '\r' })
}

// indentJSON indents valid JSON, but keeps short lists such as [1, 2, 3] on one line.
func indentJSON(data []byte) string {
	var indented bytes.Buffer
	json.Indent(&indented, bytes.TrimSpace(data), "", "  ")
	var out []string
	open := 0 // line of the innermost open list or object if it has only plain values so far, or 0
	for row := range strings.SplitSeq(indented.String(), "\n") {
		text := strings.TrimLeft(row, " ")
		switch {
		case strings.HasSuffix(text, "[") || strings.HasSuffix(text, "{"):
			open = len(out)
		case open > 0 && (text[0] == ']' || text[0] == '}'):
			for i, value := range out[open+1:] {
				out[open+1+i] = strings.TrimLeft(value, " ")
			}
			row = out[open] + strings.Join(out[open+1:], " ") + text
			out, open = out[:open], 0
		case text[0] == ']' || text[0] == '}':
			open = 0
		}
		out = append(out, row)
	}
	return strings.Join(out, "\n")
}

// Colour splits text into lines and highlights its syntax using the given lexer. Text longer than
// HighlightLimit is left plain.
func Colour(lexer chroma.Lexer, text string) []line {
	if len(text) > HighlightLimit {
		return plainLines(text)
	}
	tokens, err := lexer.Tokenise(nil, text)
	if err != nil {
		return plainLines(text)
	}
	var out []line
	var row line
	for t := tokens(); t != chroma.EOF; t = tokens() {
		st := tokenStyle(t.Type)
		for i, part := range strings.Split(t.Value, "\n") {
			if i > 0 {
				out, row = append(out, row), nil
			}
			if part != "" {
				row = append(row, span{st, part})
			}
		}
	}
	if row != nil {
		out = append(out, row)
	}
	return out
}

func plainLines(text string) []line {
	var out []line
	for s := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		out = append(out, line{{plain, s}})
	}
	return out
}

func tokenStyle(t chroma.TokenType) style {
	switch {
	case t == chroma.NameTag:
		return jsonName
	case t == chroma.NameLabel:
		return faint
	case t.InSubCategory(chroma.LiteralString):
		return jsonText
	case t.InSubCategory(chroma.LiteralNumber):
		return jsonNumber
	case t.InCategory(chroma.Keyword):
		return jsonWord
	case t == chroma.Error:
		return bad
	}
	return plain
}

// KafkaPath returns a znode path without its chroot prefix. If it can't tell where the chroot ends,
// it returns the path unchanged.
func KafkaPath(path string) string {
	if model.ParsePath(path).Kind != model.UnknownZnode {
		return path
	}
	for _, root := range []string{"/brokers/", "/admin/", "/config/"} {
		if i := strings.Index(path, root); i > 0 {
			return path[i:]
		}
	}
	return path
}

// Verbatim formats data without indentation or highlighting. Text is shown as is, and binary data
// in hexadecimal.
func Verbatim(data []byte) []line {
	if isText(data) {
		return plainLines(string(data))
	}
	return plainLines(hex.EncodeToString(data))
}

// Former returns an "old → " span to put in front of a changed value. The arrow must have a space
// on each side to be rendered properly on ASCII-only terminals.
func Former(value string) span { return span{faint, value + " → "} }
