package canvas

import (
	"cmp"
	"strings"
)

// symbolsByASCII lists kstate's own symbols under what replaces them on a terminal that has only ASCII.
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

var asciiOf = func() map[string]string {
	m := map[string]string{}
	for ascii, symbols := range symbolsByASCII {
		for _, symbol := range symbols {
			m[string(symbol)] = ascii
		}
	}
	return m
}()

// withASCIIArrows keeps "leader 1 → 2" from becoming the comparison "leader 1 > 2". The width stays the same.
func withASCIIArrows(text string) string { return strings.ReplaceAll(text, " → ", "-->") }

var spelledArrows = strings.NewReplacer("↑↓", "up/down", "↑ ↓", "up/down", "↑", "up", "↓", "down", "←", "<-", "→", "->")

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
		b.WriteString(cmp.Or(asciiOf[string(r)], string(r)))
	}
	return b.String()
}
