package text

import (
	"fmt"
	"io"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// PrintableJSON returns JSON equivalent to b that a terminal can display safely. It escapes the
// unprintable characters that encoding/json leaves alone, such as control characters above 0x7e and
// text direction overrides like \u202e. If there is nothing to escape, it returns b itself.
func PrintableJSON(b []byte) []byte {
	const asciiDelete = 0x7f // the lowest unprintable character that encoding/json leaves alone

	var escaped []byte
	copied := 0 // escaped holds the output for b[:copied]
	for pos := 0; pos < len(b); {
		if b[pos] < asciiDelete {
			pos++
			continue
		}

		r, size := utf8.DecodeRune(b[pos:])
		if !strconv.IsPrint(r) {
			escaped = append(escaped, b[copied:pos]...)
			// A JSON escape holds one UTF-16 code unit, so a character above U+FFFF needs two.
			for _, unit := range utf16.AppendRune(nil, r) {
				escaped = fmt.Appendf(escaped, `\u%04x`, unit)
			}
			copied = pos + size
		}
		pos += size
	}

	if escaped == nil {
		return b
	}
	return append(escaped, b[copied:]...)
}

// JSONWriter returns a writer that applies PrintableJSON to its input and writes the result to w.
// Each Write must contain only whole characters, as writes from a json.Encoder do.
func JSONWriter(w io.Writer) io.Writer { return printableJSONWriter{w} }

type printableJSONWriter struct{ w io.Writer }

func (p printableJSONWriter) Write(b []byte) (int, error) {
	if _, err := p.w.Write(PrintableJSON(b)); err != nil {
		return 0, err
	}
	return len(b), nil
}
