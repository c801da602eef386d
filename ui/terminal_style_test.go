package ui

import (
	"image/color"
	"math"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/term"
	"kstate/model/frame"
)

// These tests check that the dashboard is legible on terminals without Unicode or with a white background.

func TestEachSymbolHasASCIIReplacement(t *testing.T) {
	for _, f := range []*frame.Frame{brokerDownFrame(), deletionFrame(), scenarioFrame()} {
		// These keys open each tab, the log's entries and the help.
		for _, key := range "1234567890v?" {
			s := newScreen(f, 160, 70)
			s.canvas.ASCII = true

			output := s.pressKeys(string(key)).draw()

			if strings.ContainsFunc(output, func(r rune) bool { return r > '~' }) {
				t.Errorf("after %c: want only ASCII in:\n%s", key, output)
			}

			// A symbol without a replacement becomes "?" in the output. s.text keeps the symbols.
			if got, want := strings.Count(output, "?"), strings.Count(s.text(), "?"); got != want {
				t.Errorf("after %c: got %d question marks, want %d:\n%s", key, got, want, output)
			}
		}
	}
}

func TestASCIISpellsOutArrowKeys(t *testing.T) {
	s := newScreen(pausedFrame(), 160, 50)
	s.canvas.ASCII = true

	stepView := ansi.Strip(s.pressKeys("4").draw())
	checkContains(t, "Step", stepView, "<- -> step", "up/down topics")

	help := ansi.Strip(s.pressKeys("?").draw())
	checkContains(t, "the help", help, "-> l   step forward", "<- -> page", "up/down scroll")
}

func TestColoursAreReadableOnWhite(t *testing.T) {
	const (
		lightBackground = true
		minContrast     = 4.5 // what WCAG requires of text
	)
	for _, palette := range Palettes {
		inks := term.InksOf(palette, lightBackground)
		for _, ink := range []color.Color{inks.Good, inks.Warn, inks.Bad, inks.Accent, inks.Next} {
			if got := contrastWithWhite(ink); got < minContrast {
				t.Errorf("palette %s: colour %v has contrast %.1f, want at least %.1f", palette, ink, got, minContrast)
			}
		}
	}
}

// contrastWithWhite returns the contrast ratio that WCAG defines, from 1 for white to about 21 for black.
func contrastWithWhite(c color.Color) float64 {
	linear := func(sRGB uint32) float64 { return math.Pow((float64(sRGB)/0xffff+0.055)/1.055, 2.4) }
	r, g, b, _ := c.RGBA()
	luminance := 0.2126*linear(r) + 0.7152*linear(g) + 0.0722*linear(b)
	return 1.05 / (luminance + 0.05)
}
