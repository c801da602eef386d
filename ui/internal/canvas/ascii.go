package canvas

import (
	"cmp"
	"strings"
)

// symbolsByASCII lists the non-ASCII symbols that kstate draws. They are grouped by the character
// that replaces them on an ASCII-only terminal.
var symbolsByASCII = map[string]string{
	"-": "▱─╌◌",
	"|": "│├┤",
	"+": "┌┐└┘┬┴✓",
	"'": "╯╰",
	"_": "▁▂",
	"#": "▆█▇━┃┓┛┏┗┝┥┰┸▰",
	"!": "≠",
	"=": "▃▄▅═║╗╝╔╚╞╡╥╨",
	">": "►→»▸",
	"<": "◄←",
	"v": "▼↓▾",
	"^": "▲↑",
	"x": "✗",
	"X": "◆",
	"O": "◇",
	"*": "●",
	"o": "○",
	".": "·░╭╮",
	"~": "…",
}

// asciiBySymbol is the inverse of symbolsByASCII: it maps each symbol to its replacement.
var asciiBySymbol = func() map[string]string {
	m := map[string]string{}
	for ascii, symbols := range symbolsByASCII {
		for _, symbol := range symbols {
			m[string(symbol)] = ascii
		}
	}
	return m
}()

// withASCIIArrows turns "leader 1 → 2" into "leader 1-->2", which has the same width. Replacing
// just the arrow would give "leader 1 > 2", which reads as a comparison.
func withASCIIArrows(text string) string { return strings.ReplaceAll(text, " → ", "-->") }

// spelledArrows replaces arrow symbols with words or with arrows of two characters.
var spelledArrows = strings.NewReplacer(
	"↑↓", "up/down",
	"↑ ↓", "up/down",
	"↑", "up",
	"↓", "down",
	"←", "<-",
	"→", "->",
)

// KeyNames formats key names for display. On an ASCII-only terminal, it replaces arrow symbols with
// words. The usual ASCII substitutes, such as ">" and "v", would be mistaken for other keys.
func (c *Canvas) KeyNames(keys string) string {
	if c.ASCII {
		return spelledArrows.Replace(keys)
	}
	return keys
}

// ToASCII replaces the symbols that kstate uses with ASCII equivalents. It spells out arrows, so
// the result may be wider than the input.
func ToASCII(text string) string {
	var b strings.Builder
	for _, r := range spelledArrows.Replace(Clean(text)) {
		b.WriteString(cmp.Or(asciiBySymbol[string(r)], string(r)))
	}
	return b.String()
}
