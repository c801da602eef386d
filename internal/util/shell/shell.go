package shell

import (
	"runtime"
	"strings"
)

const isWindows = runtime.GOOS == "windows"

// Quote puts a word into quotes for the shells of this system.
func Quote(word string) string {
	if isWindows {
		return quoteWindows(word)
	}
	return quotePOSIX(word)
}

// Word quotes a word only if it has to.
func Word(word string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_.,:/=@-"
	isExpanded := strings.HasPrefix(word, "=") || (isWindows && strings.HasPrefix(word, "@")) // by zsh, by PowerShell
	if word != "" && !isExpanded && strings.Trim(word, plain) == "" {
		return word
	}
	return Quote(word)
}

// Split undoes Quote for each word of a line.
func Split(line string) []string {
	if isWindows {
		return splitWindows(line)
	}
	return splitPOSIX(line)
}
