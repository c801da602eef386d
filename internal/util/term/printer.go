package term

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/term"

	"kstate/model"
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

// A Printer writes human-readable output. On a terminal, it uses colours and symbols and wraps long
// lines. Elsewhere, it writes plain, unwrapped lines. Control characters are escaped so that names
// and payloads can't inject terminal commands.
type Printer struct {
	out      *bufio.Writer      // remembers the first write error
	terminal *Terminal          // nil for a file or a pipe
	escapes  [styleCount]string // the escape sequence that starts each style; empty without colours
}

// NewPrinter returns a Printer that writes to w, detecting whether w is a terminal.
func NewPrinter(w io.Writer) *Printer {
	p := &Printer{out: bufio.NewWriterSize(w, 64<<10), terminal: terminalOf(w)}
	if p.terminal != nil {
		p.escapes = styleEscapes(p.terminal.Colors)
	}
	return p
}

// Flush writes any buffered output and returns the first write error, if any.
func (p *Printer) Flush() error { return p.out.Flush() }

// Err returns the first write error, if any. Callers can check it to stop a long output early.
func (p *Printer) Err() error {
	_, err := p.out.Write(nil)
	return err
}

// OnTerminal reports whether the output is a terminal. If it isn't, callers must not truncate lists
// that scripts expect in full.
func (p *Printer) OnTerminal() bool { return p.terminal != nil }

// Sign returns the symbol for style s followed by a space, or an empty Span if the output is not a terminal.
func (p *Printer) Sign(s Style) Span {
	if p.terminal == nil {
		return Span{}
	}
	return s.Of(p.symbol(s.sign()) + " ")
}

// Arrow returns the arrow to print between an old and a new value. It is "→" on a Unicode terminal
// and "->" elsewhere.
func (p *Printer) Arrow() string { return p.symbol(symbol{"→", "->"}) }

func (p *Printer) symbol(s symbol) string {
	if p.terminal == nil || p.terminal.ASCII {
		return s.ascii
	}
	return s.unicode
}

// hangingIndent is the extra indent of a wrapped line's continuation lines, in columns.
const hangingIndent = 2

// Line prints text on one line, or an empty line if there is no text. If the line wraps, its
// continuation lines are indented slightly more than the first.
func (p *Printer) Line(text ...Span) {
	indent := 0
	if len(text) > 0 {
		indent = leadingSpaces(text[0].Text)
	}
	p.wrap(nil, escaped(text), indent+hangingIndent)
}

// Item prints label followed by text. If the text wraps, its continuation lines are indented past the label.
func (p *Printer) Item(label Span, text ...Span) {
	escapedLabel := escaped([]Span{label})
	p.wrap(escapedLabel, escaped(text), widthOf(escapedLabel))
}

// Verdict prints a command's conclusion, prefixed on a terminal with the symbol for style s.
func (p *Printer) Verdict(s Style, text ...Span) { p.Item(p.Sign(s), text...) }

// Section starts a new section by printing an empty line and a heading.
func (p *Printer) Section(format string, args ...any) {
	p.Line()
	p.Line(Heading.Sprintf(format, args...))
}

// More prints a note that n entries were omitted from the preceding list. It prints nothing if n is 0.
func (p *Printer) More(n int) {
	if n > 0 {
		p.Line(Faint.Of("  " + MoreText(n)))
	}
}

// MoreText returns the note that [Printer.More] prints for n omitted entries.
func MoreText(n int) string { return fmt.Sprintf("... and %d more: %s", n, ShowsAll) }

// ShowsAll tells the user how to see a truncated list in full.
const ShowsAll = "--limit 0 shows all"

// Fields prints one line of tab-separated fields. The line is never wrapped, because scripts rely
// on its format.
func (p *Printer) Fields(fields ...Span) {
	for i, f := range fields {
		if i > 0 {
			p.out.WriteByte('\t')
		}
		p.write(f.Style.Of(model.Printable(f.Text)))
	}
	p.out.WriteByte('\n')
}

// Prompt prints text without a newline, leaving the cursor in place for the user's reply.
func (p *Printer) Prompt(text ...Span) { p.write(escaped(text)...) }

// write prints each span in its style. The text must already be escaped.
func (p *Printer) write(text ...Span) {
	for _, s := range text {
		if start := p.escapes[s.Style]; start != "" && strings.TrimSpace(s.Text) != "" {
			p.out.WriteString(start + s.Text + ansi.ResetStyle)
		} else {
			p.out.WriteString(s.Text)
		}
	}
}

// escaped returns a copy of text in which control characters are escaped.
func escaped(text []Span) []Span {
	out := make([]Span, len(text))
	for i, s := range text {
		out[i] = Span{s.Style, model.Printable(s.Text)}
	}
	return out
}

// widthOf returns the number of columns that text takes on a terminal.
func widthOf(text []Span) (n int) {
	for _, s := range text {
		n += ansi.StringWidth(s.Text)
	}
	return n
}
