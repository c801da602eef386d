package paste

import (
	"bufio"
	"bytes"
	"io"
	"mime/quotedprintable"
	"regexp"
	"strings"

	"kstate/internal/util/limit"
)

// This file splits a paste into lines. The paste may be the raw source of an email, which is often
// encoded as quoted-printable: "=" becomes "=3D", a tab may become "=09", and a long line is
// wrapped with a "soft break".

// mailHeadBytes is how much of a paste is searched for signs of quoted-printable encoding.
const mailHeadBytes = 64 << 10

// quotedPrintableSign matches an escape in a place where no tool prints one, such as
// "retention.ms=3D", "Isr:=20" at the end of a line, or "=09Topic:".
var quotedPrintableSign = regexp.MustCompile(`(?m)\.[a-z]+=3D|(?:Configs|Isr|isrs):=20$|=09Topic:`)

// softBreak ends a line that quoted-printable encoding has wrapped.
var softBreak = []byte("=\n")

// unicodeSpaces replaces the special spaces that browsers and chat programs use for indentation.
var unicodeSpaces = strings.NewReplacer(
	"\u00a0", " ", // no-break space
	"\u2003", " ", // em space
	"\u200b", "", // zero-width space
)

// isQuotedPrintable reports whether the input appears to be encoded. It consumes no input.
func isQuotedPrintable(in *bufio.Reader) bool {
	head, _ := in.Peek(mailHeadBytes)
	return bytes.Contains(head, []byte("=")) && quotedPrintableSign.Match(head)
}

// readLine returns the next line, decoded and without its newline, and the number of soft breaks
// that it had. It returns the last line together with io.EOF.
func readLine(in *bufio.Reader, isEncoded bool) (line string, softBreaks int, err error) {
	raw, err := readRawLine(in, isEncoded)
	if isEncoded {
		softBreaks = bytes.Count(raw, softBreak)
		raw = decodeQuotedPrintable(raw)
	}

	line = strings.TrimRight(unicodeSpaces.Replace(string(raw)), "\n")
	return line, softBreaks, err
}

// readRawLine reads up to and including the next newline, not counting the soft breaks of encoded
// input. It fails if the line is longer than limit.PastedLine.
func readRawLine(in *bufio.Reader, isEncoded bool) ([]byte, error) {
	var line []byte
	for {
		chunk, err := in.ReadSlice('\n')
		line = append(line, chunk...)
		if err := limit.PastedLine.Check(int64(len(line))); err != nil {
			return nil, err
		}

		atSoftBreak := err == nil && isEncoded && bytes.HasSuffix(line, softBreak)
		if err != bufio.ErrBufferFull && !atSoftBreak {
			return line, err
		}
	}
}

// decodeQuotedPrintable returns the decoded line, or line itself if decoding fails.
func decodeQuotedPrintable(line []byte) []byte {
	plain, err := io.ReadAll(quotedprintable.NewReader(bytes.NewReader(line)))
	if err != nil {
		return line
	}

	// A byte that isn't valid UTF-8 is most likely the no-break space of ISO 8859-1.
	return bytes.ToValidUTF8(plain, []byte(" "))
}
