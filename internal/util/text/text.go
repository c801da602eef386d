package text

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Printable returns s with unprintable characters, including newlines, escaped so that a terminal
// can display it safely. Use it for names and znode data, which may contain any bytes.
func Printable(s string) string {
	// Every line of output passes through here, and nearly all of it is printable ASCII, so skip
	// over that without decoding runes.
	asciiLen := 0
	for asciiLen < len(s) && s[asciiLen] >= ' ' && s[asciiLen] <= '~' {
		asciiLen++
	}
	if !strings.ContainsFunc(s[asciiLen:], isUnprintableRune) {
		return s
	}

	var b strings.Builder
	for len(s) > 0 {
		r, size := utf8.DecodeRuneInString(s)
		char := s[:size]
		if isUnprintableRune(r) {
			// Use Go's escape sequence, without the surrounding quotes.
			quoted := strconv.Quote(char)
			char = quoted[1 : len(quoted)-1]
		}
		b.WriteString(char)
		s = s[size:]
	}
	return b.String()
}

// isUnprintableRune reports whether r is unprintable or stands for invalid UTF-8.
func isUnprintableRune(r rune) bool { return r == utf8.RuneError || !strconv.IsPrint(r) }

// Plural returns n followed by the given noun, adding an "s" unless n is 1, as in "1 partition" and
// "2 partitions".
func Plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Pluralf formats args with the singular format if n is 1, and with the plural format otherwise. It
// keeps both forms of a sentence whole, so that a search for the output finds it:
//
//	Pluralf(len(ids), "%s is down", "%s are down", names)
//
// A form that skips an argument selects the others by index, as in "%[2]s".
func Pluralf(n int, singular, plural string, args ...any) string {
	if n == 1 {
		return fmt.Sprintf(singular, args...)
	}
	return fmt.Sprintf(plural, args...)
}

// Itoa is like strconv.Itoa, but also takes the integer types of IDs, epochs and offsets.
func Itoa[N int | int32 | int64 | uint64](n N) string { return strconv.FormatInt(int64(n), 10) }

// FirstOf joins the first n elements of list with separator and appends a count of any others, as
// in "a, b and 3 more".
func FirstOf[T any](list []T, n int, separator string) string {
	var b strings.Builder
	for i, x := range list[:min(n, len(list))] {
		if i > 0 {
			b.WriteString(separator)
		}
		fmt.Fprint(&b, x)
	}

	if omitted := len(list) - n; omitted > 0 {
		fmt.Fprintf(&b, " and %d more", omitted)
	}
	return b.String()
}

// ByteSize formats n as a human-readable size in decimal units, such as "1.5 MB".
func ByteSize(n int64) string {
	if n < 1000 {
		return fmt.Sprintf("%d B", n)
	}

	// From this size up, rounding to one decimal would print "1000.0", so the next unit is used.
	const roundsTo1000 = 999.95
	const unitPrefixes = "kMGTPE"

	size := float64(n) / 1000
	unit := 0
	for size >= roundsTo1000 {
		size /= 1000
		unit++
	}
	return fmt.Sprintf("%.1f %cB", size, unitPrefixes[unit])
}

// maxShownValueBytes is the maximum length of a value in an error message.
const maxShownValueBytes = 80

// ShortenForError truncates a value for use in an error message.
func ShortenForError(s string) string { return Truncate(s, maxShownValueBytes) }

// Truncate returns s if it fits in maxBytes. Otherwise it cuts s at a character boundary
// and appends an ellipsis, so that the result fits.
func Truncate(s string, maxBytes int) string {
	if len(s) <= maxBytes {
		return s
	}

	end := maxBytes - len("…")
	for end > 0 && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + "…"
}
