package shell

import "strings"

// quotePOSIX puts word in single quotes. A single quote within word has to be escaped outside them.
func quotePOSIX(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

// splitPOSIX splits line at unquoted spaces. It understands only single quotes and backslashes.
func splitPOSIX(line string) (words []string) {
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
