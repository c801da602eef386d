package shell

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

const (
	// activeInDoubleQuotes are expanded there by cmd or PowerShell, or end the quotes.
	activeInDoubleQuotes = "$`%!\"“”„"
	// activeInSingleQuotes end them in PowerShell, or act in cmd, to which single quotes mean nothing.
	activeInSingleQuotes = "'‘’‚‛&|<>^%!\r\n"
)

// quoteWindows uses double quotes, which mean the same in cmd and PowerShell for ordinary text. For other text, no
// form works in both. It is then written for PowerShell, without any character that would make cmd run something.
func quoteWindows(word string) string {
	escapesQuote := strings.HasSuffix(word, `\`)
	isOrdinary := !strings.ContainsAny(word, activeInDoubleQuotes) && !strings.ContainsFunc(word, unicode.IsControl)
	if isOrdinary && !escapesQuote {
		return `"` + word + `"`
	}
	if !strings.ContainsAny(word, activeInSingleQuotes) {
		return "'" + word + "'"
	}
	for _, r := range activeInSingleQuotes { // the apostrophe comes first, because each replacement adds two
		word = strings.ReplaceAll(word, string(r), fmt.Sprintf("'+[char]%d+'", r))
	}
	return "('" + word + "')"
}

var (
	windowsWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|[^ ])+`)
	windowsPart = regexp.MustCompile(`"([^"]*)"|\(?'([^']*)'\)?|\+\[char\](\d+)\+`)
)

func splitWindows(line string) (words []string) {
	unquote := func(part string) string {
		groups := windowsPart.FindStringSubmatch(part)
		if code, err := strconv.Atoi(groups[3]); err == nil {
			return string(rune(code))
		}
		return groups[1] + groups[2]
	}
	for _, word := range windowsWord.FindAllString(line, -1) {
		words = append(words, windowsPart.ReplaceAllStringFunc(word, unquote))
	}
	return words
}
