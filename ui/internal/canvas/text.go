package canvas

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

// Ellipsis marks the place where text was cut off.
const Ellipsis = "…"

// These characters are drawn in place of those that aren't safe to print.
const (
	firstControlPicture = '\u2400' // ␀; the pictures of the other codes below ' ' follow in order
	deletePicture       = "\u2421" // ␡
	replacementChar     = "\uFFFD"
)

const asciiDelete = 0x7f

// Unicode's box drawing characters, block elements and geometric shapes form one range.
const (
	firstDrawingRune = 0x2500
	lastDrawingRune  = 0x25ff
)

// asciiGlyphs holds every ASCII character at the index of its code. A cell of ASCII text refers to
// a slice of this string, so it needs no memory of its own.
const asciiGlyphs = "\x00\x01\x02\x03\x04\x05\x06\x07\x08\t\n\x0b\x0c\r\x0e\x0f" +
	"\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\x1b\x1c\x1d\x1e\x1f" +
	" !\"#$%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[\\]^_`abcdefghijklmnopqrstuvwxyz{|}~\x7f"

// firstGlyph returns the text to draw for the first character (grapheme cluster) of s, its width in
// cells, and the number of bytes that the character takes up in s. A character that would move the
// cursor, be invisible or differ in width between terminals is replaced by a visible one that is
// one cell wide. s must not be empty.
func firstGlyph(s string) (glyph string, width, size int) {
	// Most text is ASCII, which needs no Unicode tables. But if a non-ASCII byte follows a printable
	// character, it could start a combining mark that belongs to the same cluster.
	if b := s[0]; b < utf8.RuneSelf {
		switch {
		case b < ' ':
			return string(firstControlPicture + rune(b)), 1, 1
		case b == asciiDelete:
			return deletePicture, 1, 1
		case len(s) == 1 || s[1] < utf8.RuneSelf:
			return asciiGlyphs[b : b+1], 1, 1
		}
	}

	// Drawing characters and kstate's other symbols count as one cell, even if the environment
	// variable RUNEWIDTH_EASTASIAN would make them two.
	r, size := utf8.DecodeRuneInString(s)
	isDrawing := r >= firstDrawingRune && r <= lastDrawingRune
	if isDrawing || asciiBySymbol[s[:size]] != "" {
		return s[:size], 1, size
	}

	// Some terminals measure a cluster as a whole, while others add up its runes as wcwidth does.
	// The width is certain only if both methods agree.
	cluster, width := ansi.FirstGraphemeCluster(s, ansi.GraphemeWidth)
	size = max(len(cluster), 1)
	widthIsCertain := width == ansi.StringWidthWc(cluster) && (width == 1 || width == 2)
	if isUnprintable(cluster) || joinsNeighbour(cluster) || !widthIsCertain {
		return replacementChar, 1, size
	}
	return cluster, width, size
}

// unprintableCategories are the Unicode categories of control, format, private-use and surrogate
// characters, and of line and paragraph separators.
var unprintableCategories = []*unicode.RangeTable{
	unicode.Cc, unicode.Cf, unicode.Co, unicode.Cs, unicode.Zl, unicode.Zp,
}

// isUnprintable reports whether a cluster is empty, is invalid UTF-8 or has an unprintable rune.
func isUnprintable(cluster string) bool {
	for _, r := range cluster {
		if r == utf8.RuneError || unicode.In(r, unprintableCategories...) {
			return true
		}
	}
	return cluster == ""
}

// joinsNeighbour reports whether a cluster would merge with the character before or after it. It
// finds out by putting a letter on each side.
func joinsNeighbour(cluster string) bool {
	withPrevious, _ := ansi.FirstGraphemeCluster("a"+cluster, ansi.GraphemeWidth)
	withNext, _ := ansi.FirstGraphemeCluster(cluster+"a", ansi.GraphemeWidth)
	return withPrevious != "a" || withNext != cluster
}

// Clean makes s safe to print and truncate by replacing control characters, invisible characters
// and characters whose width varies between terminals.
func Clean(s string) string {
	for i := range len(s) {
		if s[i] < ' ' || s[i] >= asciiDelete {
			return cleanSlow(s)
		}
	}
	return s
}

// cleanSlow implements Clean for text that has anything other than printable ASCII.
func cleanSlow(s string) string {
	var b strings.Builder
	for len(s) > 0 {
		glyph, _, size := firstGlyph(s)
		b.WriteString(glyph)
		s = s[size:]
	}
	return b.String()
}

// Width returns the display width of s in cells.
func Width(s string) int {
	total := 0
	for len(s) > 0 {
		_, width, size := firstGlyph(s)
		total += width
		s = s[size:]
	}
	return total
}

// CutRight returns the longest prefix of s that fits in n columns.
func CutRight(s string, n int) string {
	end := 0
	for end < len(s) {
		_, width, size := firstGlyph(s[end:])
		n -= width
		if n < 0 {
			break
		}
		end += size
	}
	return s[:end]
}

// CutLeft returns s without its first n columns.
func CutLeft(s string, n int) string {
	for n > 0 && len(s) > 0 {
		_, width, size := firstGlyph(s)
		n -= width
		s = s[size:]
	}
	return s
}

// ShortMiddle shortens s to n columns, if necessary, by replacing its middle with an ellipsis.
func ShortMiddle(s string, n int) string {
	width := Width(s)
	if width <= n {
		return s
	}

	head := CutRight(s, n/2)
	tailWidth := n - Width(head) - 1 // the ellipsis takes one column
	return head + Ellipsis + CutLeft(s, width-tailWidth)
}

// Pad appends spaces to make s w columns wide. If s is already that wide or wider, it appends a single space.
func Pad(s string, w int) string {
	if n := Width(s); n < w {
		return s + strings.Repeat(" ", w-n)
	}
	return s + " "
}
