package userfile

import (
	"bytes"
	"errors"
	"strings"
	"unicode"
)

// Bytes that can't be decoded are no error by themselves, since they may be in a comment or a prompt.
// Only a parser knows which text matters.

var (
	errUndecoded = errors.New("it has a character in another encoding: save the file as UTF-8")
	errAppended  = errors.New("it is in UTF-16, but ends with text in another encoding: " +
		"type that text again, and save the whole file as UTF-8")
)

// CheckValue returns an error if a value has bytes that could not be decoded. Call it for the values
// that are used.
func CheckValue(value string) error {
	if strings.Contains(value, replacement) {
		return errUndecoded
	}
	return nil
}

// BeginsWithForeignWord reports whether a line has a letter that isn't ASCII before its first visible ASCII
// character. No variable, setting or line of a Kafka tool begins that way, and neither does a prompt such as "❯".
// So a parser can't account for that text, which may be prose as well as a line that it needs.
func BeginsWithForeignWord(line string) bool {
	for _, r := range line {
		switch {
		case unicode.IsSpace(r):
		case r <= unicode.MaxASCII:
			return false
		case unicode.IsLetter(r):
			return true
		}
	}
	return false
}

// minAppendedRunes is the length from which endsInAppendedASCII takes a run for ASCII. In real Chinese, about
// one character in three is two bytes of ASCII, so shorter runs occur by chance.
const minAppendedRunes = 8

// endsInAppendedASCII reports whether ASCII was appended to a text that has been decoded from UTF-16. Each two
// bytes of it, line endings included, then read as one character of the last line, and most of these are Chinese.
func endsInAppendedASCII(text []byte) bool {
	isASCIIText := func(b rune) bool { return b <= unicode.MaxASCII && (unicode.IsPrint(b) || unicode.IsSpace(b)) }

	run := 0
	lastLine := text[bytes.LastIndexByte(text, '\n')+1:]
	for _, r := range string(lastLine) {
		switch {
		case !isASCIIText(r>>8) || !isASCIIText(r&0xff):
			run = 0
		case unicode.Is(unicode.Han, r): // most kana are such pairs too, so they show nothing
			run++
		}
		if run == minAppendedRunes {
			return true
		}
	}
	return false
}
