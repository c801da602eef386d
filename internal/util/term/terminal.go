package term

import (
	"cmp"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/term"
)

// A Terminal is a writer for a terminal, together with the terminal's capabilities. NewPrinter
// detects terminals automatically, so only tests need to create one.
type Terminal struct {
	io.Writer
	Width  int // in columns; 0 means unknown, which turns wrapping off
	Colors colorprofile.Profile
	ASCII  bool // the terminal can display only ASCII characters
}

// asciiTerminals matches values of $TERM such as "vt100".
var asciiTerminals = regexp.MustCompile(`^(vt\d+|ansi|dumb)$`)

// OnlyASCII reports whether $TERM names a terminal without Unicode support.
func OnlyASCII() bool { return asciiTerminals.MatchString(os.Getenv("TERM")) }

// hasLegacyCharset reports whether the locale names a character set other than UTF-8, as zh_CN.GBK
// does. A plain command has to rely on the locale, because it must not query the terminal (see
// anyBackground).
func hasLegacyCharset() bool {
	locale := cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_CTYPE"), os.Getenv("LANG"))
	_, charset, hasCharset := strings.Cut(strings.ToLower(locale), ".")
	return hasCharset && !strings.HasPrefix(charset, "utf")
}

// A descriptor is a value with a file descriptor, such as an *os.File.
type descriptor interface{ Fd() uintptr }

// IsTerminal reports whether w is a terminal rather than a file, a pipe or /dev/null.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(descriptor)
	return ok && term.IsTerminal(f.Fd())
}

// IsInteractive reports whether w is a terminal that can show the dashboard and keyboard input is available.
func IsInteractive(w io.Writer) bool {
	if !IsTerminal(w) || os.Getenv("TERM") == "dumb" {
		return false
	}
	if IsTerminal(os.Stdin) {
		return true
	}

	// If standard input is redirected, Bubble Tea opens the keyboard device instead.
	keyboard, err := os.Open(keyboardDevice)
	if err != nil {
		return false
	}
	keyboard.Close()
	return true
}

// terminalOf returns the terminal that w writes to. It returns nil for a file, a pipe or a terminal
// that doesn't interpret escape sequences.
func terminalOf(w io.Writer) *Terminal {
	if t, ok := w.(*Terminal); ok {
		return t
	}
	if !IsTerminal(w) || os.Getenv("TERM") == "dumb" {
		return nil
	}
	fd := w.(descriptor).Fd()
	if !enableEscapes(fd) {
		return nil
	}

	t := &Terminal{Writer: w, ASCII: OnlyASCII() || hasLegacyCharset()}
	t.Width, _, _ = term.GetSize(fd) // an error leaves the width unknown
	if os.Getenv("NO_COLOR") == "" {
		t.Colors = colorprofile.Env(os.Environ())
	}
	return t
}
