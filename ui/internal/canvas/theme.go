package canvas

import (
	"strings"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/term"
)

// ResetSequence is the escape sequence that turns all styling off.
const ResetSequence = "\x1b[m"

// These colours do not depend on the terminal's colour scheme.
const (
	darkRed lipgloss.ANSIColor = 124
	white   lipgloss.ANSIColor = 231
	grey    lipgloss.ANSIColor = 242
)

// A shade holds the colours of a shaded cell.
type shade struct{ background, text, faintText lipgloss.ANSIColor }

var (
	shadeOnDark  = shade{background: 237, text: white, faintText: 248}
	shadeOnLight = shade{background: 254, text: 16, faintText: grey}
)

// A Theme maps each Style to the escape sequence that turns it on.
type Theme [256]string

// NewTheme returns a theme that uses the named palette from package term. If light is true, the
// colours suit a light background.
func NewTheme(palette string, light bool) *Theme {
	ink := term.InksOf(palette, light)

	normal := lipgloss.NewStyle()
	bold := normal.Bold(true)
	inverse := normal.Reverse(true) // never bold, which PuTTY would draw as grey text

	// An alarm uses reverse video so that it also stands out without colours. A terminal's own red
	// is often too dark a background for black text, so it is replaced with white on a fixed red.
	alarm := inverse.Foreground(ink.Bad)
	if ink.Bad == ansi.Red {
		alarm = inverse.Foreground(darkRed).Background(white)
	}

	dim := normal.Faint(true)
	if light {
		dim = normal.Foreground(grey)
	}

	looks := [styleCount]lipgloss.Style{
		Plain:      normal,
		Faint:      dim,
		Strong:     bold,
		Heading:    bold.Foreground(ink.Accent),
		Border:     dim,
		Good:       normal.Foreground(ink.Good),
		Warn:       normal.Foreground(ink.Warn),
		Bad:        bold.Foreground(ink.Bad),
		Badge:      inverse,
		Alarm:      alarm,
		Current:    inverse.Foreground(ink.Accent),
		KeyName:    bold.Foreground(ink.Accent),
		LastEdge:   bold.Foreground(ink.Warn),
		NextEdge:   bold.Foreground(ink.Next),
		Moving:     inverse.Foreground(ink.Warn),
		JSONName:   normal.Foreground(ink.Accent),
		JSONText:   normal.Foreground(ink.Good),
		JSONNumber: normal.Foreground(ink.Warn),
		JSONWord:   normal.Foreground(ink.Next),
		Added:      normal.Foreground(ink.Good),
		Removed:    normal.Foreground(ink.Bad),
		Field:      normal.Underline(true),
	}

	var theme Theme
	for style := range styleCount {
		theme[style] = startSequence(looks[style])
		theme[style|Shaded] = startSequence(shaded(looks[style], light))

		// A selected row is one uniform bar, whatever the styles of its cells.
		theme[style|Selected] = startSequence(inverse)
		theme[style|Shaded|Selected] = startSequence(inverse)
	}
	return &theme
}

// shaded adds a background to a look. Text without a colour gets one, so that it stays readable if
// the terminal's own background has been misjudged.
func shaded(look lipgloss.Style, light bool) lipgloss.Style {
	colours := shadeOnDark
	if light {
		colours = shadeOnLight
	}

	switch {
	case look.GetFaint():
		look = look.Foreground(colours.faintText)
	case look.GetForeground() == (lipgloss.NoColor{}):
		look = look.Foreground(colours.text)
	}
	return look.Faint(false).Background(colours.background)
}

// startSequence returns the escape sequence that turns on a lipgloss style. It renders a placeholder
// and keeps what comes before it.
func startSequence(look lipgloss.Style) string {
	before, _, _ := strings.Cut(look.Render("x"), "x")
	return before
}
