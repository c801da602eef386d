package shell

import (
	"fmt"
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
