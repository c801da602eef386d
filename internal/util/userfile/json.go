package userfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

	"kstate/internal/util/limit"
)

// NewJSONDecoder is like [json.NewDecoder] but rejects values that are larger than limit.Line or
// nested more deeply than limit.JSONDepth. A caller that reads token by token can still process a
// document of any size.
func NewJSONDecoder(r io.Reader) *json.Decoder {
	in := &jsonInput{in: r}
	in.decoder = json.NewDecoder(in)
	return in.decoder
}

// LocateJSONError adds the line and column within text to a JSON syntax error. It returns other
// errors unchanged. If the offending character is not ASCII, the result names it and doesn't wrap err.
func LocateJSONError(text []byte, err error) error {
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	if !ok {
		return err
	}

	// Offset counts the offending byte too.
	end := min(int(syntax.Offset), len(text))
	before := text[:max(0, end-1)]
	line, column := locate(before)

	// The decoder reports only the first byte of a character, which reads as an unrelated letter.
	if char, size := utf8.DecodeRune(text[len(before):]); size > 1 {
		err = misplacedCharacter(char)
	}

	return fmt.Errorf("line %d is not valid JSON at column %d: %w", line, column, err)
}

// locate returns the line and column, counted from 1, of the character that follows the text before.
func locate(before []byte) (line, column int) {
	lineStart := bytes.LastIndexByte(before, '\n') + 1
	return 1 + bytes.Count(before, []byte("\n")), 1 + utf8.RuneCount(before[lineStart:])
}

// misplacedCharacter returns the error for a non-ASCII character outside a JSON string. Such
// characters usually come with a paste from a web page or a chat.
func misplacedCharacter(char rune) error {
	if unicode.Is(unicode.Quotation_Mark, char) {
		return fmt.Errorf(`there is a typographic quotation mark (%c): write " instead`, char)
	}
	return fmt.Errorf("JSON cannot have %q there", char)
}

// A jsonInput is the reader underneath a json.Decoder. It enforces the limits on the size and the
// nesting of values before the decoder sees the data.
type jsonInput struct {
	in        io.Reader
	decoder   *json.Decoder
	delivered int64 // the bytes passed to the decoder so far
	err       error // returned once the data before it has been delivered

	// The state of trackDepth.
	depth          int64 // the number of open arrays and objects
	inString       bool
	afterBackslash bool // within a string
}

func (j *jsonInput) Read(p []byte) (n int, err error) {
	// The decoder buffers a value until it is complete, so its backlog is the size of that value.
	if j.err == nil {
		backlog := j.delivered - j.decoder.InputOffset()
		j.err = limit.Line.Check(backlog)
	}

	// Fill at least half of p. The decoder rescans white space after each read, so short reads
	// would take quadratic time.
	for j.err == nil && n < (len(p)+1)/2 {
		read, readErr := j.in.Read(p[n:])
		accepted, depthErr := j.trackDepth(p[n : n+read])
		n += accepted
		j.err = cmp.Or(depthErr, readErr)
	}

	if n == 0 {
		return 0, j.err
	}
	j.delivered += int64(n)
	return n, nil
}

// trackDepth updates the nesting depth for data. It returns len(data), or an error and the number
// of bytes before the bracket that exceeds limit.JSONDepth.
func (j *jsonInput) trackDepth(data []byte) (int, error) {
	for i, b := range data {
		switch {
		case j.afterBackslash:
			j.afterBackslash = false
		case b == '"':
			j.inString = !j.inString
		case j.inString:
			j.afterBackslash = b == '\\'
		case b == ']' || b == '}':
			j.depth--
		case b == '[' || b == '{':
			j.depth++
			if j.depth > limit.JSONDepth.Max {
				return i, limit.JSONDepth.Check(j.depth)
			}
		}
	}
	return len(data), nil
}
