package ui

import (
	"cmp"
	"image/color"
	"strings"

	"charm.land/lipgloss/v2"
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
	alarm    // READ-ONLY, STALE
	current  // the current tab
	keyName  // a key in the footer and the help
	lastEdge // the last transition
	nextEdge // the next transition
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

// inks are the colours of a theme.
type inks struct{ good, warn, bad, accent, next color.Color }

// ink is one of the 256 colours of a terminal.
type ink = lipgloss.ANSIColor

// palettes has the inks for a dark and for a light background. The usual ones for a dark one are basic
// colours, which people set up to be readable there; their yellow and cyan are not on white.
var palettes = map[string][2]inks{
	"normal":      {{lipgloss.Green, lipgloss.Yellow, lipgloss.Red, lipgloss.Cyan, lipgloss.Magenta}, {ink(28), ink(94), ink(160), ink(24), ink(90)}},
	"red-green":   {{ink(75), ink(228), ink(208), ink(153), ink(141)}, {ink(27), ink(53), ink(130), ink(24), ink(21)}},
	"blue-yellow": {{ink(44), ink(218), ink(203), ink(152), ink(51)}, {ink(23), ink(89), ink(160), ink(238), ink(24)}},
}

// Palettes are the values of Options.Palette: the usual one, and those for eyes that confuse these
// colours.
var Palettes = []string{"normal", "red-green", "blue-yellow"}

// theme has the escape sequence of each style.
type theme [256]string

func newTheme(palette string, light bool) *theme {
	pair := palettes[cmp.Or(palette, Palettes[0])]
	c, s := pair[0], lipgloss.NewStyle()
	dim, bold := s.Faint(true), s.Bold(true)
	if light {
		c, dim = pair[1], s.Foreground(ink(242))
	}
	var t theme
	for st, look := range map[style]lipgloss.Style{
		plain: s, faint: dim, strong: bold, heading: bold.Foreground(c.accent), border: dim,
		good: s.Foreground(c.good), warn: s.Foreground(c.warn), bad: bold.Foreground(c.bad),
		badge: bold.Reverse(true), alarm: bold.Reverse(true).Foreground(c.bad),
		current: bold.Underline(true), keyName: bold.Foreground(c.accent),
		lastEdge: bold.Foreground(c.warn), nextEdge: bold.Foreground(c.next),
		jsonName: s.Foreground(c.accent), jsonText: s.Foreground(c.good), jsonNumber: s.Foreground(c.warn), jsonWord: s.Foreground(c.next),
		added: s.Foreground(c.good), removed: s.Foreground(c.bad), field: s.Underline(true),
	} {
		t[st], t[st|selected] = opening(look), opening(s.Reverse(true)) // one bar, whatever the cells' colours
	}
	return &t
}

// asciiOf replaces kstate's own symbols on terminals that have only ASCII.
var asciiOf = func() map[string]string {
	m := map[string]string{}
	for to, from := range map[string]string{"-": "─╌◌", "|": "│", "+": "┌┐└┘╭╮╯╰├┤┬┴✓", "#": "━┃┓┛┏┗┝┥┰┸≠", "=": "═║╗╝╔╚╞╡╥╨",
		">": "►→»▸", "<": "◄←", "v": "▼↓▾", "^": "▲↑", "x": "✗", "*": "●", "o": "○", ".": "·", "~": "…"} {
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
