package shelltest

import (
	"regexp"
	"runtime"
	"strconv"
)

// Split splits a command line into words and removes the quoting of the current platform's shells.
func Split(line string) []string {
	if runtime.GOOS == "windows" {
		return SplitWindows(line)
	}
	return SplitPOSIX(line)
}

// SplitPOSIX splits line at unquoted spaces. It understands only single quotes and backslashes.
func SplitPOSIX(line string) (words []string) {
	const (
		betweenWords = iota
		inWord
		inQuotes
		afterBackslash
	)
	state := betweenWords
	var word []byte

	for _, b := range []byte(line + " ") { // the added space ends the last word
		switch {
		case state == afterBackslash:
			word = append(word, b)
			state = inWord
		case state == inQuotes && b == '\'':
			state = inWord
		case state == inQuotes:
			word = append(word, b)
		case b == '\'':
			state = inQuotes
		case b == '\\':
			state = afterBackslash
		case b != ' ':
			word = append(word, b)
			state = inWord
		case state == inWord: // a space ends the word
			words = append(words, string(word))
			word = nil
			state = betweenWords
		}
	}
	return words
}

var (
	// windowsWord matches a word, in which spaces must be quoted, such as --file="a b".
	windowsWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|[^ ])+`)
	// windowsPart matches a quoted part of a word: "text", 'text' with or without an adjacent
	// parenthesis, or a character code such as +[char]38+.
	windowsPart = regexp.MustCompile(`"([^"]*)"|\(?'([^']*)'\)?|\+\[char\](\d+)\+`)
)

// SplitWindows splits line into words and removes the quoting that kstate uses on Windows.
func SplitWindows(line string) (words []string) {
	for _, word := range windowsWord.FindAllString(line, -1) {
		words = append(words, windowsPart.ReplaceAllStringFunc(word, unquoteWindowsPart))
	}
	return words
}

// unquoteWindowsPart returns the text that a match of windowsPart stands for.
func unquoteWindowsPart(part string) string {
	groups := windowsPart.FindStringSubmatch(part)
	doubleQuoted, singleQuoted, charCode := groups[1], groups[2], groups[3]
	if code, err := strconv.Atoi(charCode); err == nil {
		return string(rune(code))
	}
	return doubleQuoted + singleQuoted // at least one of them is empty
}
