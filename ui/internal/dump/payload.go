package dump

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"strings"
	"unicode/utf8"

	"github.com/alecthomas/chroma/v3"

	"kstate/model/command"
	"kstate/model/znode"
)

// HighlightLimit is the size in bytes of the largest text that gets syntax highlighting.
const HighlightLimit = 64 << 10

// Payloads formats znode data for display and caches the results. The zero value is ready to use.
type Payloads struct {
	cache map[string][]line // formatted lines by raw data
}

// maxCachedPayloads is the size at which the cache is emptied.
const maxCachedPayloads = 64

// Lines formats data for display. JSON is indented, other text is shown as is, and binary data
// becomes a hex dump.
func (p *Payloads) Lines(data []byte) []line {
	// Null data is shown differently from empty data, but would have the same cache key.
	if data == nil {
		return FormatData(nil)
	}
	if lines, ok := p.cache[string(data)]; ok {
		return lines
	}

	if p.cache == nil || len(p.cache) >= maxCachedPayloads {
		p.cache = map[string][]line{}
	}
	lines := FormatData(data)
	p.cache[string(data)] = lines
	return lines
}

// OfZnode formats the data of the znode at path, with any secrets masked.
func (p *Payloads) OfZnode(path string, data []byte) []line {
	return p.Lines(command.MaskedData(KafkaPath(path), data))
}

// Changed formats a line diff between a znode's old and new data, marking removed lines with "-"
// and added lines with "+".
func (p *Payloads) Changed(path string, before, after []byte) []line {
	return Diff(p.OfZnode(path, before), p.OfZnode(path, after))
}

// Diff is like Payloads.Changed, but takes data that is already formatted. Either argument may be nil.
//
// It makes a single greedy pass over both lists, so the diff isn't necessarily the shortest.
func Diff(before, after []line) []line {
	// remaining counts how often each line occurs in the unprocessed part of after.
	remaining := map[string]int{}
	for _, l := range after {
		remaining[diffKey(l)]++
	}

	var diff []line
	for len(before) > 0 || len(after) > 0 {
		// An old line that can no longer be matched was removed.
		if len(before) > 0 && remaining[diffKey(before[0])] == 0 {
			diff = append(diff, line{{removed, "-"}, {removed, before[0].Text()}})
			before = before[1:]
			continue
		}

		// Otherwise the next new line either matches the next old line or was added.
		key := diffKey(after[0])
		if len(before) > 0 && diffKey(before[0]) == key {
			diff = append(diff, append(line{{plain, " "}}, after[0]...))
			before = before[1:]
		} else {
			diff = append(diff, line{{added, "+"}, {added, after[0].Text()}})
		}
		remaining[key]--
		after = after[1:]
	}
	return diff
}

// diffKey returns the text by which Diff compares a line. It ignores a trailing comma, which a JSON
// field gains or loses just by becoming or ceasing to be the last one.
func diffKey(l line) string { return strings.TrimSuffix(l.Text(), ",") }

// Signed formats a znode's data as a diff that consists entirely of additions or entirely of
// removals. Each line starts with the given sign, such as "+".
func (p *Payloads) Signed(path string, data []byte, sign span) []line {
	var diff []line
	for _, l := range p.OfZnode(path, data) {
		diff = append(diff, line{sign, {sign.Style, l.Text()}})
	}
	return diff
}

// FormatData is like Payloads.Lines, but doesn't cache the result.
func FormatData(data []byte) []line {
	switch {
	case data == nil:
		return []line{{{faint, "null"}}}
	case len(data) == 0:
		return []line{{{faint, "empty"}}}
	case json.Valid(data) && !isDeeplyNested(data):
		return Highlight(JSONLexer, indentJSON(data))
	case isText(data):
		// The text may be malformed JSON, in which case the lexer highlights the errors.
		return Highlight(JSONLexer, string(data))
	}
	return Highlight(hexLexer, hex.Dump(data))
}

// isDeeplyNested reports whether indentation could make JSON many times as large.
func isDeeplyNested(data []byte) bool {
	const maxDepth = 32

	depth := 0
	for _, b := range data {
		switch b {
		case '[', '{':
			depth++
		case ']', '}':
			depth = max(0, depth-1)
		}
		if depth > maxDepth {
			return true
		}
	}
	return false
}

// isText reports whether data is UTF-8 with no characters below the space other than line breaks and tabs.
func isText(data []byte) bool {
	isControl := func(r rune) bool { return r < ' ' && r != '\n' && r != '\t' && r != '\r' }
	return utf8.Valid(data) && !bytes.ContainsFunc(data, isControl)
}

// indentJSON indents valid JSON. A nested list or object that holds only simple values, such as
// [1, 2, 3], stays on one line.
func indentJSON(data []byte) string {
	var indented bytes.Buffer
	json.Indent(&indented, bytes.TrimSpace(data), "", "  ")

	// json.Indent puts every value in its own row. Join the rows of a container when it closes,
	// unless it is the outermost one or another container has opened since.
	var rows []string
	start := 0 // the row in which the latest container opened
	canJoin := false
	for row := range strings.SplitSeq(indented.String(), "\n") {
		text := strings.TrimLeft(row, " ")
		opens := strings.HasSuffix(text, "[") || strings.HasSuffix(text, "{")
		closes := strings.HasPrefix(text, "]") || strings.HasPrefix(text, "}")

		switch {
		case opens:
			start = len(rows)
			canJoin = start > 0
		case closes && canJoin:
			row = rows[start] + joinUnindented(rows[start+1:]) + text
			rows = rows[:start]
			canJoin = false
		}
		rows = append(rows, row)
	}
	return strings.Join(rows, "\n")
}

// joinUnindented removes the rows' indentation in place and joins them with spaces.
func joinUnindented(rows []string) string {
	for i, row := range rows {
		rows[i] = strings.TrimLeft(row, " ")
	}
	return strings.Join(rows, " ")
}

// Highlight splits text into lines and highlights its syntax using the given lexer. Text longer than
// HighlightLimit is left plain.
func Highlight(lexer chroma.Lexer, text string) []line {
	if len(text) > HighlightLimit {
		return plainLines(text)
	}
	tokens, err := lexer.Tokenise(text)
	if err != nil {
		return plainLines(text)
	}

	var lines []line
	var current line
	for token := range tokens {
		// A token can span several lines.
		for i, part := range strings.Split(token.Value, "\n") {
			if i > 0 {
				lines = append(lines, current)
				current = nil
			}
			if part != "" {
				current = append(current, span{tokenStyle(token.Type), part})
			}
		}
	}
	if current != nil {
		lines = append(lines, current)
	}
	return lines
}

// plainLines splits text into unstyled lines.
func plainLines(text string) []line {
	var lines []line
	for s := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		lines = append(lines, line{{plain, s}})
	}
	return lines
}

func tokenStyle(t chroma.TokenType) style {
	switch {
	case t == chroma.NameTag: // the key of a JSON field
		return jsonName
	case t == chroma.NameLabel: // the offset in a hex dump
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
	if znode.ParsePath(path).Kind != znode.UnknownKind {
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
