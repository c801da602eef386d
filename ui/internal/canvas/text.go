package canvas

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
)

const (
	controlPictures = '\u2400' // the block of visible pictures of control characters
	deletePicture   = "\u2421"
	replacement     = "\uFFFD"
	Ellipsis        = "…"
)

// asciiGlyphs has all one-byte strings, so that a cell of ASCII text needs no memory of
// its own.
const asciiGlyphs = "\x00\x01\x02\x03\x04\x05\x06\x07\x08\t\n\x0b\x0c\r\x0e\x0f\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\x1b\x1c\x1d\x1e\x1f" +
	" !\"#$%&'()*+,-./0123456789:;<=>?@ABCDEFGHIJKLMNOPQRSTUVWXYZ[\\]^_`abcdefghijklmnopqrstuvwxyz{|}~\x7f"

// glyph returns the first character of a text, its width in cells and its size in bytes.
// Whatever would move the cursor, be invisible, or differ in width between terminals is
// replaced by a visible character of one cell.
func glyph(s string) (text string, width, size int) {
	if b := s[0]; b < utf8.RuneSelf {
		if (len(s) == 1 || s[1] < utf8.RuneSelf) && b >= ' ' && b != 0x7f {
			return asciiGlyphs[b : b+1], 1, 1
		}
		if b < ' ' {
			return string(controlPictures + rune(b)), 1, 1
		}
		if b == 0x7f {
			return deletePicture, 1, 1
		}
	}
	r, n := utf8.DecodeRuneInString(s)
	if r >= 0x2500 && r < 0x2600 { // box drawing, blocks and arrowheads: one cell each
		return s[:n], 1, n
	}
	if asciiOf[s[:n]] != "" { // so are our other symbols, whatever RUNEWIDTH_EASTASIAN says
		return s[:n], 1, n
	}
	cluster, width := ansi.FirstGraphemeCluster(s, ansi.GraphemeWidth)
	size = max(len(cluster), 1)
	widthIsCertain := width == ansi.StringWidthWc(cluster) && (width == 1 || width == 2)
	if hasControl(cluster) || joinsNeighbour(cluster) || !widthIsCertain {
		return replacement, 1, size
	}
	return cluster, width, size
}

// hasControl reports whether a cluster has a control, format, private or broken character.
func hasControl(cluster string) bool {
	for _, r := range cluster {
		if r == utf8.RuneError || unicode.In(r, unicode.Cc, unicode.Cf, unicode.Co, unicode.Cs, unicode.Zl, unicode.Zp) {
			return true
		}
	}
	return cluster == ""
}

// joinsNeighbour reports whether a cluster would merge with the character before or after it.
func joinsNeighbour(cluster string) bool {
	front, _ := ansi.FirstGraphemeCluster("a"+cluster, ansi.GraphemeWidth)
	whole, _ := ansi.FirstGraphemeCluster(cluster+"a", ansi.GraphemeWidth)
	return front != "a" || whole != cluster
}

// Clean makes s safe to print and truncate by replacing control characters, invisible characters
// and characters whose width varies between terminals.
func Clean(s string) string {
	for i := range len(s) {
		if s[i] < ' ' || s[i] >= 0x7f {
			return cleanSlow(s)
		}
	}
	return s
}

func cleanSlow(s string) string {
	var b strings.Builder
	for len(s) > 0 {
		g, _, n := glyph(s)
		b.WriteString(g)
		s = s[n:]
	}
	return b.String()
}

// Width returns the display width of s in cells.
func Width(s string) int {
	w := 0
	for len(s) > 0 {
		_, gw, n := glyph(s)
		w += gw
		s = s[n:]
	}
	return w
}

// CutRight returns the longest prefix of s that fits in n columns.
func CutRight(s string, n int) string {
	end := 0
	for end < len(s) {
		_, w, size := glyph(s[end:])
		n -= w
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
		_, w, size := glyph(s)
		n -= w
		s = s[size:]
	}
	return s
}

// ShortMiddle shortens s to n columns, if necessary, by replacing its middle with an ellipsis.
func ShortMiddle(s string, n int) string {
	w := Width(s)
	if w <= n {
		return s
	}
	head := CutRight(s, n/2)
	return head + Ellipsis + CutLeft(s, w-(n-Width(head)-1))
}

// Pad appends spaces to make s w columns wide. If s is already that wide or wider, it appends a single space.
func Pad(s string, w int) string {
	if n := Width(s); n < w {
		return s + strings.Repeat(" ", w-n)
	}
	return s + " "
}
