package logtext

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// A long message loses its middle, which is a request, a path or a list of partitions. Its start says
// what failed, and its end says why, as in "...-delete: File name too long".

// Shown keeps this much of a message's start and end.
const (
	shownHeadBytes = 400
	shownTailBytes = 200
)

var secretWords = []string{"password", "secret", "jaas", "token", "credential"}

// secretValue matches a secret setting that an exception may quote, from the secret word to the end
// of the line. An example is "jaas.config = ..." in "sasl.jaas.config = ...".
var secretValue = regexp.MustCompile(`(?i)(` + strings.Join(secretWords, "|") + `)[\w.]*["']? ?[=:].*`)

// Shown prepares a log message for display by shortening it and masking any secrets.
func Shown(text string) string {
	text = Shorten(text, shownHeadBytes, shownTailBytes)
	if !mentionsSecret(text) {
		return text
	}
	return secretValue.ReplaceAllString(text, "$1 ... (masked)")
}

// Shorten is ElideMiddle for a text that may be displayed later. If a secret starts before the tail, it
// drops the tail too, because Shown can't mask a value whose name has been removed.
func Shorten(text string, headBytes, tailBytes int) string {
	if len(text) <= headBytes+tailBytes {
		return text
	}

	if mentionsSecret(text) {
		secret := secretValue.FindStringIndex(text)
		if secret != nil && secret[0] < len(text)-tailBytes {
			return text[:runeStart(text, headBytes)] + " ..."
		}
	}
	return ElideMiddle(text, headBytes, tailBytes)
}

// ElideMiddle replaces all but the start and the end of a long text with " ... ".
func ElideMiddle(text string, headBytes, tailBytes int) string {
	if len(text) <= headBytes+tailBytes {
		return text
	}

	headEnd := runeStart(text, headBytes)
	tailStart := runeStart(text, len(text)-tailBytes)
	return text[:headEnd] + " ... " + text[tailStart:]
}

// runeStart returns the index at which the character that includes text[i] starts.
func runeStart(text string, i int) int {
	for i > 0 && !utf8.RuneStart(text[i]) {
		i--
	}
	return i
}

// mentionsSecret reports whether secretValue can match text. Without this check, that expression would take
// most of the time spent on a log that is full of warnings.
func mentionsSecret(text string) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(secretWords, func(word string) bool { return strings.Contains(lower, word) })
}
