package term

import (
	"cmp"
	"fmt"
	"image/color"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"

	"kstate/model"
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
	Removed // what is down or gone, or replaced by a change
	// Command is for a shell. On a terminal it gets a line of its own, which is never broken, so that it
	// can be copied.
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

// StyleOf returns the style for messages of severity s.
func StyleOf(s model.Severity) Style {
	switch s {
	case model.SeverityError:
		return Bad
	case model.SeverityWarning:
		return Warn
	}
	return Faint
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

// palettes has the inks for a dark and for a light background. The usual ones for a dark one are basic
// colours, which people set up to be readable there; their yellow and cyan are not on white.
var palettes = map[string][2]Inks{
	"normal":      {{ansi.Green, ansi.Yellow, ansi.Red, ansi.Cyan, ansi.Magenta}, {ink(28), ink(94), ink(160), ink(24), ink(90)}},
	"red-green":   {{ink(75), ink(228), ink(208), ink(153), ink(141)}, {ink(27), ink(53), ink(130), ink(24), ink(21)}},
	"blue-yellow": {{ink(44), ink(218), ink(203), ink(152), ink(51)}, {ink(23), ink(89), ink(160), ink(238), ink(24)}},
}

// InksOf returns the named palette's colours for a light or dark background. An empty name selects
// the default palette.
func InksOf(palette string, light bool) Inks {
	pair := palettes[cmp.Or(palette, "normal")]
	if light {
		return pair[1]
	}
	return pair[0]
}

// anyBackground is the usual palette with a yellow and a cyan that can be read on black and on white.
// A plain command does not ask the terminal for its background: the answer comes on standard input, and
// reading it would swallow what the operator has typed or pasted ahead.
var anyBackground = Inks{Good: ansi.Green, Warn: ink(136), Bad: ansi.Red, Accent: ink(31)}

// openings are the escape sequences that start each style. They are empty without colours.
func openings(colors colorprofile.Profile) (out [styleCount]string) {
	if colors < colorprofile.ANSI {
		return out
	}
	c := anyBackground
	if colors == colorprofile.ANSI {
		c = InksOf("", false)
	}
	look := ansi.NewStyle
	for style, s := range map[Style]ansi.Style{
		Faint: look().Faint(), Strong: look().Bold(), Heading: look().Bold().ForegroundColor(c.Accent),
		Good: look().ForegroundColor(c.Good), Warn: look().ForegroundColor(c.Warn), Bad: look().Bold().ForegroundColor(c.Bad),
		Removed: look().ForegroundColor(c.Bad), Command: look().ForegroundColor(c.Accent),
	} {
		out[style] = s.String()
	}
	return out
}
