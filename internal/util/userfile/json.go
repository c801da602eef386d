package userfile

import (
	"bytes"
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
	before := text[:max(0, min(int(syntax.Offset), len(text))-1)] // Offset includes the offending byte
	line := 1 + bytes.Count(before, []byte("\n"))
	column := 1 + utf8.RuneCount(before[bytes.LastIndexByte(before, '\n')+1:])

	// The decoder reports only the first byte of a character, which reads as an unrelated letter.
	if char, size := utf8.DecodeRune(text[len(before):]); size > 1 {
		err = misplacedCharacter(char)
	}

	return fmt.Errorf("line %d is not valid JSON at column %d: %w", line, column, err)
}

// misplacedCharacter returns the error for a non-ASCII character outside a JSON string. Such
// characters usually come with a paste from a web page or a chat.
func misplacedCharacter(char rune) error {
	if unicode.Is(unicode.Quotation_Mark, char) {
		return fmt.Errorf(`there is a typographic quotation mark (%c): write " instead`, char)
	}
	return fmt.Errorf("JSON cannot have %q there", char)
}

type jsonInput struct {
	in      io.Reader
	decoder *json.Decoder
	n       int64

	depth             int64
	inString, escaped bool
	err               error
}

func (j *jsonInput) Read(p []byte) (n int, err error) {
	if j.err == nil {
		j.err = limit.Line.Check(j.n - j.decoder.InputOffset())
	}
	// The decoder scans white space anew after each read, so short reads would take quadratic time.
	for j.err == nil && n < (len(p)+1)/2 {
		var more int
		more, j.err = j.in.Read(p[n:])
		n += j.follow(p[n : n+more])
	}
	if j.n += int64(n); n > 0 {
		return n, nil
	}
	return 0, j.err
}

// follow returns how much of the data is within limit.JSONDepth.
func (j *jsonInput) follow(data []byte) int {
	for i, b := range data {
		switch {
		case j.escaped:
			j.escaped = false
		case b == '"':
			j.inString = !j.inString
		case j.inString:
			j.escaped = b == '\\'
		case b == ']' || b == '}':
			j.depth--
		case b == '[' || b == '{':
			if j.depth++; j.depth > limit.JSONDepth.Max {
				j.err = limit.JSONDepth.Check(j.depth)
				return i
			}
		}
	}
	return len(data)
}
