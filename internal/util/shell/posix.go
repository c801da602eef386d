package shell

import "strings"

func quotePOSIX(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

func splitPOSIX(line string) (words []string) {
	var word []byte
	var quoted, escaped, begun bool
	for _, b := range []byte(line + " ") {
		switch {
		case escaped, quoted && b != '\'':
			word = append(word, b)
			escaped = false
		case b == '\'':
			quoted = !quoted
			begun = true
		case b == '\\':
			escaped = true
			begun = true
		case b != ' ':
			word = append(word, b)
			begun = true
		case begun:
			words = append(words, string(word))
			word = nil
			begun = false
		}
	}
	return words
}
