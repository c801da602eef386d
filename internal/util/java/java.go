package java

import (
	"math"
	"regexp"
	"strconv"
	"strings"
)

// Trim removes leading and trailing spaces and control characters, like Java's String.trim.
// strings.TrimSpace would also remove no-break spaces, which come with values that are copied from
// a web page and make brokers fail.
func Trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool { return r <= ' ' })
}

const (
	decimal     = `([0-9]+\.?[0-9]*|\.[0-9]+)([eE][+-]?[0-9]+)?`                     // 12, 1.5 or .5e-3
	hexadecimal = `0[xX]([0-9a-fA-F]+\.?[0-9a-fA-F]*|\.[0-9a-fA-F]+)[pP][+-]?[0-9]+` // 0x1.8p3
)

// double matches a number as Java writes it, with an optional type suffix as in 1.5f.
var double = regexp.MustCompile(`^[+-]?(NaN|Infinity|(` + decimal + `|` + hexadecimal + `)[fFdD]?)$`)

// ParseDouble parses a number like Java's Double.parseDouble. It allows surrounding spaces and a
// type suffix, and returns infinity for a number that is too large. It rejects the spellings that
// only Go accepts, such as "inf", "nan" and "1_000".
func ParseDouble(s string) (n float64, ok bool) {
	s = Trim(s)
	if !double.MatchString(s) {
		return 0, false
	}
	if strings.HasSuffix(s, "NaN") {
		return math.NaN(), true // Go allows no sign before it
	}

	// A hexadecimal number ends in a decimal exponent, so a final f or d is always the suffix.
	s = strings.TrimRight(s, "fFdD")
	n, _ = strconv.ParseFloat(s, 64) // out of range, n is infinite
	return n, true
}
