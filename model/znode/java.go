package znode

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file mimics Java's handling of text, so that kstate accepts the same znodes as Kafka.

// parseJavaInt parses an integer like Java's Integer.parseInt if bits is 32, or like Long.parseLong
// if it is 64. Java accepts an optional sign followed by digits of any script. The problem result
// is empty on success, and otherwise OutOfRange or NotANumber.
func parseJavaInt(s string, bits int) (n int64, problem DecodeCategory) {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			s = strings.Map(toASCIIDigit, s)
			break
		}
	}

	n, err := strconv.ParseInt(s, 10, bits)
	switch {
	case err == nil:
		return n, ""
	case errors.Is(err, strconv.ErrRange):
		return 0, OutOfRange
	}
	return 0, NotANumber
}

// toASCIIDigit converts a decimal digit of any script to ASCII, and returns any other rune unchanged.
// That includes digits above U+FFFF, because Java parses numbers one 16-bit char at a time.
func toASCIIDigit(r rune) rune {
	if r < utf8.RuneSelf || r > math.MaxUint16 {
		return r
	}

	// Each of Unicode's ranges of decimal digits starts with a zero.
	for _, digits := range unicode.Nd.R16 {
		if rune(digits.Lo) <= r && r <= rune(digits.Hi) {
			return '0' + (r-rune(digits.Lo))%10
		}
	}
	return r
}
