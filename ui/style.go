package ui

import (
	"strings"

	"charm.land/lipgloss/v2"

	"kstate/internal/term"
)

// style is the meaning of a cell. A theme says how it looks. No meaning is told by colour alone.
type style uint8

const (
	plain style = iota
	faint
	strong
	heading // titles of views
	border  // of dialogs and between views
	good
	warn
	bad
	badge    // the mode in the first row
	alarm    // the modes that can write, STALE
	current  // the current tab
	keyName  // a key in the footer and the help
	lastEdge // the last transition
	nextEdge // the next transition
	moving   // the mark that travels along an edge
	jsonName
	jsonText
	jsonNumber
	jsonWord
	added
	removed
	field // an input field
	styleCount

	// selected is added to the style of a selected row.
	selected style = 0x80
)

const resetSequence = "\x1b[m"

// theme has the escape sequence of each style.
type theme [256]string

func newTheme(palette string, light bool) *theme {
	c, s := term.InksOf(palette, light), lipgloss.NewStyle()
	dim, bold := s.Faint(true), s.Bold(true)
	if light {
		dim = s.Foreground(lipgloss.ANSIColor(242))
	}
	var t theme
	for st, look := range map[style]lipgloss.Style{
		plain: s, faint: dim, strong: bold, heading: bold.Foreground(c.Accent), border: dim,
		good: s.Foreground(c.Good), warn: s.Foreground(c.Warn), bad: bold.Foreground(c.Bad),
		badge: bold.Reverse(true), alarm: bold.Reverse(true).Foreground(c.Bad),
		current: bold.Reverse(true).Foreground(c.Accent), keyName: bold.Foreground(c.Accent),
		lastEdge: bold.Foreground(c.Warn), nextEdge: bold.Foreground(c.Next), moving: bold.Reverse(true).Foreground(c.Warn),
		jsonName: s.Foreground(c.Accent), jsonText: s.Foreground(c.Good), jsonNumber: s.Foreground(c.Warn), jsonWord: s.Foreground(c.Next),
		added: s.Foreground(c.Good), removed: s.Foreground(c.Bad), field: s.Underline(true),
	} {
		t[st], t[st|selected] = opening(look), opening(s.Reverse(true)) // one bar, whatever the cells' colours
	}
	return &t
}

// asciiOf replaces kstate's own symbols on terminals that have only ASCII.
var asciiOf = func() map[string]string {
	m := map[string]string{}
	for to, from := range map[string]string{"O": "◇", "X": "◆", "-": "▱─╌◌", "|": "│", "+": "┌┐└┘╭╮╯╰├┤┬┴✓", "#": "▇━┃┓┛┏┗┝┥┰┸≠▰", "=": "═║╗╝╔╚╞╡╥╨",
		">": "►→»▸", "<": "◄←", "v": "▼↓▾", "^": "▲↑", "x": "✗", "*": "●", "o": "○", ".": "·░", "~": "…"} {
		for _, r := range from {
			m[string(r)] = to
		}
	}
	return m
}()

// opening is the escape sequence that starts a style.
func opening(look lipgloss.Style) string {
	before, _, _ := strings.Cut(look.Render("x"), "x")
	return before
}
