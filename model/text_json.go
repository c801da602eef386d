package model

import (
	"fmt"
	"io"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"
)

// PrintableJSON returns JSON equivalent to b that a terminal can display safely. It escapes the
// unprintable characters that encoding/json leaves alone, such as control characters above 0x7e and
// text direction overrides like \u202e.
func PrintableJSON(b []byte) []byte {
	var out []byte
	from := 0
	for at := 0; at < len(b); {
		if b[at] < 0x7f {
			at++
			continue
		}
		r, size := utf8.DecodeRune(b[at:])
		if !strconv.IsPrint(r) {
			out = append(out, b[from:at]...)
			for _, unit := range utf16.AppendRune(nil, r) {
				out = fmt.Appendf(out, `\u%04x`, unit)
			}
			from = at + size
		}
		at += size
	}
	if from == 0 {
		return b
	}
	return append(out, b[from:]...)
}

// JSONWriter returns a writer that applies PrintableJSON to its input and writes the result to w.
// Each Write must contain only whole characters, as writes from a json.Encoder do.
func JSONWriter(w io.Writer) io.Writer { return jsonPrinter{w} }

type jsonPrinter struct{ w io.Writer }

func (p jsonPrinter) Write(b []byte) (int, error) {
	if _, err := p.w.Write(PrintableJSON(b)); err != nil {
		return 0, err
	}
	return len(b), nil
}
