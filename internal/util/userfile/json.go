package userfile

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

	"kstate/internal/util/limit"
)

// NewJSONDecoder is like [json.NewDecoder] but rejects values that are larger than limit.Line. A
// caller that reads token by token can still process a document of any size.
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

	// Offset counts the offending character too.
	end := min(int(syntax.Offset), len(text))
	char, size := utf8.DecodeLastRune(text[:end])
	line, column := locate(text[:end-size])

	if size > 1 && !IsJSONCutOff(err) {
		err = misplacedCharacter(char)
	}

	return fmt.Errorf("line %d is not valid JSON at column %d: %w", line, column, err)
}

// CheckUniqueKeys returns an error if an object in text repeats a key. Call it once text has been
// decoded into a T. Two spellings of one of T's fields, such as "topic" and "Topic", count as a repeat.
//
// Package json silently uses the last value of such a key. That happens when "},{" is lost between two
// entries of a list, and the first entry then disappears. So check every JSON file that users write.
func CheckUniqueKeys[T any](text []byte) error {
	err := jsonv2.Unmarshal(text, new(T), json.DefaultOptionsV1(),
		jsontext.AllowDuplicateNames(false), json.ReportErrorsWithLegacySemantics(false))

	repeat, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok || repeat.Err != jsontext.ErrDuplicateName {
		return err
	}
	line, column := locate(text[:repeat.ByteOffset])
	return fmt.Errorf("line %d: %.60q appears twice in one object, the second time at column %d",
		line, repeat.JSONPointer.LastToken(), column)
}

// IsJSONCutOff reports whether err means that JSON ended too early. Package json says so in three ways.
func IsJSONCutOff(err error) bool {
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return syntax.Error() == "unexpected end of JSON input"
	}
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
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

// A jsonInput is the reader underneath a json.Decoder. It enforces the limit on the size of a value.
type jsonInput struct {
	in        io.Reader
	decoder   *json.Decoder
	delivered int64 // the bytes passed to the decoder so far
	err       error // returned once the data before it has been delivered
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
		var read int
		read, j.err = j.in.Read(p[n:])
		n += read
	}

	if n == 0 {
		return 0, j.err
	}
	j.delivered += int64(n)
	return n, nil
}
