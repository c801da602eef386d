package term

import (
	"cmp"
	"fmt"
	"image/color"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
)

// A Style describes the role of a piece of text, which determines how it is displayed. Colour is
// never the only way that meaning is conveyed.
type Style uint8

// The styles.
const (
	Plain Style = iota
	Faint
	Strong
	Heading
	Good
	Warn
	Bad
	Removed // something that is down, gone or replaced by a change
	// Command is a shell command. On a terminal it gets a line of its own, which is never broken, so
	// that it can be copied.
	Command
	styleCount
)

// Span is a piece of text in one style.
type Span struct {
	Style Style
	Text  string
}

// Of returns a Span with the given text in style s.
func (s Style) Of(text string) Span { return Span{s, text} }

// Sprintf formats its arguments like fmt.Sprintf and returns the result as a Span in style s.
func (s Style) Sprintf(format string, args ...any) Span { return Span{s, fmt.Sprintf(format, args...)} }

// Each returns a Span in style s for each of texts.
func (s Style) Each(texts ...string) []Span {
	out := make([]Span, len(texts))
	for i, text := range texts {
		out[i] = s.Of(text)
	}
	return out
}

// Sign returns the Unicode symbol that conveys the style's meaning without colour, such as "✓" for Good.
func (s Style) Sign() string { return s.sign().unicode }

// A symbol is a Unicode character with an ASCII fallback.
type symbol struct{ unicode, ascii string }

func (s Style) sign() symbol {
	switch s {
	case Good:
		return symbol{"✓", "+"}
	case Warn:
		return symbol{"!", "!"}
	case Bad:
		return symbol{"✗", "x"}
	}
	return symbol{"·", "."}
}

// Inks holds a palette's colours for either a dark or a light background.
type Inks struct{ Good, Warn, Bad, Accent, Next color.Color }

// An ink is a colour in the terminal's 256-colour palette.
type ink = ansi.IndexedColor

// palettes holds the colours of each palette, by name.
var palettes = map[string]struct{ dark, light Inks }{
	// On a dark background, the default palette uses the basic colours, which users configure to be
	// readable there. Basic yellow and cyan aren't readable on white.
	"normal": {
		dark:  Inks{Good: ansi.Green, Warn: ansi.Yellow, Bad: ansi.Red, Accent: ansi.Cyan, Next: ansi.Magenta},
		light: Inks{Good: ink(28), Warn: ink(94), Bad: ink(160), Accent: ink(24), Next: ink(90)},
	},
	"red-green": {
		dark:  Inks{Good: ink(75), Warn: ink(228), Bad: ink(208), Accent: ink(153), Next: ink(141)},
		light: Inks{Good: ink(27), Warn: ink(53), Bad: ink(130), Accent: ink(24), Next: ink(21)},
	},
	"blue-yellow": {
		dark:  Inks{Good: ink(44), Warn: ink(218), Bad: ink(203), Accent: ink(152), Next: ink(51)},
		light: Inks{Good: ink(23), Warn: ink(89), Bad: ink(160), Accent: ink(238), Next: ink(24)},
	},
}

// InksOf returns the named palette's colours for a light or dark background. An empty name selects
// the default palette.
func InksOf(palette string, light bool) Inks {
	inks := palettes[cmp.Or(palette, "normal")]
	if light {
		return inks.light
	}
	return inks.dark
}

// anyBackground is the default palette with a yellow and a cyan that are readable on both black and
// white. A plain command doesn't query the terminal for its background. The reply would come on
// standard input, and reading it would swallow whatever the operator has typed or pasted ahead.
var anyBackground = Inks{Good: ansi.Green, Warn: ink(136), Bad: ansi.Red, Accent: ink(31)}

// styleEscapes returns the escape sequence that starts each style. The sequences are empty if the
// terminal has no colours.
func styleEscapes(colors colorprofile.Profile) (escapes [styleCount]string) {
	if colors < colorprofile.ANSI {
		return escapes
	}
	inks := anyBackground
	if colors == colorprofile.ANSI { // only the 16 basic colours are available
		inks = palettes["normal"].dark
	}

	return [styleCount]string{
		Faint:   ansi.NewStyle().Faint().String(),
		Strong:  ansi.NewStyle().Bold().String(),
		Heading: ansi.NewStyle().Bold().ForegroundColor(inks.Accent).String(),
		Good:    ansi.NewStyle().ForegroundColor(inks.Good).String(),
		Warn:    ansi.NewStyle().ForegroundColor(inks.Warn).String(),
		Bad:     ansi.NewStyle().Bold().ForegroundColor(inks.Bad).String(),
		Removed: ansi.NewStyle().ForegroundColor(inks.Bad).String(),
		Command: ansi.NewStyle().ForegroundColor(inks.Accent).String(),
	}
}
