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

// KeyNames spells out the arrow keys if the terminal has only ASCII, where ">" and "v" would name other keys.
func (c *Canvas) KeyNames(keys string) string {
	if c.ASCII {
		return spelledArrows.Replace(keys)
	}
	return keys
}

// ToASCII replaces our symbols in a text whose width does not matter.
func ToASCII(text string) string {
	var b strings.Builder
	for _, r := range spelledArrows.Replace(Clean(text)) {
		b.WriteString(cmp.Or(asciiOf[string(r)], string(r)))
	}
	return b.String()
}
