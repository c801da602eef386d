package userfile

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Decoding never fails because of a file's encoding, since the bad bytes may be in a comment or a
// prompt. Only a parser knows which text matters, so it makes the checks in this file.

var (
	errUndecoded   = errors.New("it has a character in another encoding: save the file as UTF-8")
	errForeignLine = errors.New("it seems to be in another encoding than the rest: save the whole file as UTF-8")
)

// CheckValue returns an error if a value has bytes that could not be decoded. Call it for the values
// that are used.
func CheckValue(value string) error {
	if strings.Contains(value, replacement) {
		return errUndecoded
	}
	return nil
}

// minForeignRunes is the length from which CheckLastLine rejects a line. A shorter one, such as a
// greeting, has no room for a setting.
const minForeignRunes = 8

// CheckLastLine returns an error if the text after the last line ending is a long word without any
// ASCII. That is how everything reads that was appended to a file in UTF-16 in another encoding. Call
// it in a parser that skips the lines that it doesn't know.
func CheckLastLine(text string) error {
	line := text[strings.LastIndexByte(text, '\n')+1:]
	hasASCII := strings.ContainsFunc(line, func(r rune) bool { return r < utf8.RuneSelf })
	if hasASCII || utf8.RuneCountInString(line) < minForeignRunes || !strings.ContainsFunc(line, unicode.IsLetter) {
		return nil
	}
	return errForeignLine
}
