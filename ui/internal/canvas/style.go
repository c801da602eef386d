package canvas

import (
	"strings"

	"charm.land/lipgloss/v2"

	"kstate/internal/term"
)

// Style is the meaning of a cell. A theme says how it looks. No meaning is told by colour alone.
type Style uint8

const (
	Plain Style = iota
	Faint
	Strong
	Heading // titles of views
	Border  // of dialogs and between views
	Good
	Warn
	Bad
	Badge    // the mode in the first row
	Alarm    // the modes that can write, STALE
	Current  // the current tab
	KeyName  // a key in the footer and the help
	LastEdge // the last transition
	NextEdge // the next transition
	Moving   // the mark that travels along an edge
	JSONName
	JSONText
	JSONNumber
	JSONWord
	Added
	Removed
	Field // an input field
	styleCount

	// selected is added to the style of a selected row.
	Selected Style = 0x80
)

const ResetSequence = "\x1b[m"

// Theme has the escape sequence of each style.
type Theme [256]string

func NewTheme(palette string, light bool) *Theme {
	c, s := term.InksOf(palette, light), lipgloss.NewStyle()
	dim, bold := s.Faint(true), s.Bold(true)
	if light {
		dim = s.Foreground(lipgloss.ANSIColor(242))
	}
	var t Theme
	for st, look := range map[Style]lipgloss.Style{
		Plain: s, Faint: dim, Strong: bold, Heading: bold.Foreground(c.Accent), Border: dim,
		Good: s.Foreground(c.Good), Warn: s.Foreground(c.Warn), Bad: bold.Foreground(c.Bad),
		Badge: bold.Reverse(true), Alarm: bold.Reverse(true).Foreground(c.Bad),
		Current: bold.Reverse(true).Foreground(c.Accent), KeyName: bold.Foreground(c.Accent),
		LastEdge: bold.Foreground(c.Warn), NextEdge: bold.Foreground(c.Next), Moving: bold.Reverse(true).Foreground(c.Warn),
		JSONName: s.Foreground(c.Accent), JSONText: s.Foreground(c.Good), JSONNumber: s.Foreground(c.Warn), JSONWord: s.Foreground(c.Next),
		Added: s.Foreground(c.Good), Removed: s.Foreground(c.Bad), Field: s.Underline(true),
	} {
		t[st], t[st|Selected] = opening(look), opening(s.Reverse(true)) // one bar, whatever the cells' colours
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
