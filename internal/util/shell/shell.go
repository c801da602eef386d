package shell

import (
	"runtime"
	"strings"
)

const isWindows = runtime.GOOS == "windows"

// Quote returns word quoted for the current platform's shells.
func Quote(word string) string {
	if isWindows {
		return quoteWindows(word)
	}
	return quotePOSIX(word)
}

// Word is like [Quote] but returns word unchanged if it needs no quoting.
func Word(word string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.,:/=@-"
	isPlain := word != "" && strings.Trim(word, plain) == ""

	// zsh expands a word that starts with =, and PowerShell one that starts with @.
	isExpanded := strings.HasPrefix(word, "=") || (isWindows && strings.HasPrefix(word, "@"))
	if isPlain && !isExpanded {
		return word
	}
	return Quote(word)
}

// quotePOSIX puts word in single quotes. A single quote within word has to be escaped outside them.
func quotePOSIX(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
