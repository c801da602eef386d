package shell

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

const (
	// activeInDoubleQuotes lists the characters that end double quotes, or that cmd or PowerShell
	// expands within them.
	activeInDoubleQuotes = "$`%!\"“”„"
	// activeInSingleQuotes lists the characters that end single quotes in PowerShell or are special
	// to cmd, which doesn't treat single quotes as quotes.
	activeInSingleQuotes = "'‘’‚‛&|<>^%!\r\n"
)

// quoteWindows puts ordinary text in double quotes, which mean the same in cmd and PowerShell. For
// other text, no form works in both. That text is quoted for PowerShell, without any character that
// would make cmd run something.
func quoteWindows(word string) string {
	escapesQuote := strings.HasSuffix(word, `\`)
	isOrdinary := !strings.ContainsAny(word, activeInDoubleQuotes) && !strings.ContainsFunc(word, unicode.IsControl)
	if isOrdinary && !escapesQuote {
		return `"` + word + `"`
	}
	if !strings.ContainsAny(word, activeInSingleQuotes) {
		return "'" + word + "'"
	}

	// Build a PowerShell expression with character codes, so that $a&b becomes ('$a'+[char]38+'b').
	// The apostrophe must be replaced first, because each replacement adds two.
	for _, r := range activeInSingleQuotes {
		word = strings.ReplaceAll(word, string(r), fmt.Sprintf("'+[char]%d+'", r))
	}
	return "('" + word + "')"
}

var (
	// windowsWord matches a word, in which spaces must be quoted, such as --file="a b".
	windowsWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|[^ ])+`)
	// windowsPart matches a quoted part of a word: "text", 'text' with or without an adjacent
	// parenthesis, or a character code such as +[char]38+.
	windowsPart = regexp.MustCompile(`"([^"]*)"|\(?'([^']*)'\)?|\+\[char\](\d+)\+`)
)

// splitWindows splits line into words and undoes quoteWindows.
func splitWindows(line string) (words []string) {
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
