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

// Terminal is an output that a person reads. NewPrinter finds out by itself whether a file is one, so
// only tests make their own.
type Terminal struct {
	io.Writer
	Width  int // in columns; 0 if it is not known, and then nothing is wrapped
	Colors colorprofile.Profile
	ASCII  bool // it has no other characters
}

var onlyASCII = regexp.MustCompile(`^(vt\d+|ansi|dumb)$`)

// OnlyASCII tells whether TERM names a terminal that has no Unicode.
func OnlyASCII() bool { return onlyASCII.MatchString(os.Getenv("TERM")) }

// hasLegacyCharset reports whether the locale names a character set other than UTF-8, as zh_CN.GBK does. That is
// all that a plain command can go by: see anyBackground for why it does not ask the terminal.
func hasLegacyCharset() bool {
	locale := cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_CTYPE"), os.Getenv("LANG"))
	_, charset, isNamed := strings.Cut(strings.ToLower(locale), ".")
	return isNamed && !strings.HasPrefix(charset, "utf")
}

// descriptor is what a file has.
type descriptor interface{ Fd() uintptr }

// IsTerminal reports whether w is a terminal, and not a file, a pipe or /dev/null.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(descriptor)
	return ok && term.IsTerminal(f.Fd())
}

// IsInteractive reports whether w is a terminal that can show a dashboard, and there is a keyboard to read from.
func IsInteractive(w io.Writer) bool {
	if !IsTerminal(w) || os.Getenv("TERM") == "dumb" {
		return false
	}
	if IsTerminal(os.Stdin) {
		return true
	}
	keyboard, err := os.Open(keyboardDevice) // as Bubble Tea does
	if err != nil {
		return false
	}
	keyboard.Close()
	return true
}

// terminalOf is nil for a file or a pipe. A dumb terminal counts as one of those.
func terminalOf(w io.Writer) *Terminal {
	if t, ok := w.(*Terminal); ok {
		return t
	}
	if !IsTerminal(w) || os.Getenv("TERM") == "dumb" || !enableEscapes(w.(descriptor).Fd()) {
		return nil
	}
	t := &Terminal{Writer: w, ASCII: OnlyASCII() || hasLegacyCharset()}
	t.Width, _, _ = term.GetSize(w.(descriptor).Fd()) // 0 after an error
	if os.Getenv("NO_COLOR") == "" {
		t.Colors = colorprofile.Env(os.Environ())
	}
	return t
}

// Printer prints text for people. On a terminal it has colours and signs, and is wrapped. Anywhere
// else each call prints plain, whole lines. Control characters are escaped, so that no name or
// payload can steer the terminal.
type Printer struct {
	out      *bufio.Writer // keeps the first error
	terminal *Terminal     // nil for a file or a pipe
	openings [styleCount]string
}

// NewPrinter returns a printer that suits w.
func NewPrinter(w io.Writer) *Printer {
	p := &Printer{out: bufio.NewWriterSize(w, 1<<16), terminal: terminalOf(w)}
	if p.terminal != nil {
		p.openings = openings(p.terminal.Colors)
	}
	return p
}

// Flush writes what was printed, and returns the first error.
func (p *Printer) Flush() error { return p.out.Flush() }

// Err is the first error of writing, with which a long output can end early.
func (p *Printer) Err() error {
	_, err := p.out.Write(nil)
	return err
}

// OnTerminal tells whether a person reads the output. Only then may a list be cut short that a
// script gets whole.
func (p *Printer) OnTerminal() bool { return p.terminal != nil }

// Sign is the style's symbol and a space. It is empty except on a terminal.
func (p *Printer) Sign(s Style) Span {
	if p.terminal == nil {
		return Span{}
	}
	return s.Of(p.symbol(s.sign()) + " ")
}

// Arrow stands between an old and a new value.
func (p *Printer) Arrow() string { return p.symbol(symbol{"→", "->"}) }

func (p *Printer) symbol(s symbol) string {
	if p.terminal == nil || p.terminal.ASCII {
		return s.ascii
	}
	return s.unicode
}

// hang is how much further the rest of a wrapped line is indented.
const hang = 2

// Line prints a line, or without text an empty one. If it is wrapped, its rest is indented a little
// more than its beginning.
func (p *Printer) Line(text ...Span) {
	indent := 0
	if len(text) > 0 {
		indent = len(text[0].Text) - len(strings.TrimLeft(text[0].Text, " "))
	}
	p.wrap(nil, escaped(text), indent+hang)
}

// Item prints a text behind a label. If it is wrapped, its rest stays to the right of the label.
func (p *Printer) Item(label Span, text ...Span) {
	lead := escaped([]Span{label})
	p.wrap(lead, escaped(text), widthOf(lead))
}

// Verdict prints an answer behind the sign of its style.
func (p *Printer) Verdict(s Style, text ...Span) { p.Item(p.Sign(s), text...) }

// Section begins a new part with an empty line and its title.
func (p *Printer) Section(format string, args ...any) {
	p.Line()
	p.Line(Heading.Sprintf(format, args...))
}

// More ends a list of which n entries were left out. It prints nothing if there are none.
func (p *Printer) More(n int) {
	if n > 0 {
		p.Line(Faint.Of("  " + MoreText(n)))
	}
}

// MoreText is what More prints.
func MoreText(n int) string { return fmt.Sprintf("... and %d more: %s", n, ShowsAll) }

// ShowsAll tells how to get the whole of a list.
const ShowsAll = "--limit 0 shows all"

// Fields prints a line with tabs between its fields. It is never wrapped, because its form is promised.
func (p *Printer) Fields(fields ...Span) {
	for i, f := range fields {
		if i > 0 {
			p.out.WriteByte('\t')
		}
		p.write(f.Style.Of(model.Printable(f.Text)))
	}
	p.out.WriteByte('\n')
}

// Prompt prints a question, and leaves the cursor behind it.
func (p *Printer) Prompt(text ...Span) { p.write(escaped(text)...) }

// write takes texts that are escaped already.
func (p *Printer) write(text ...Span) {
	for _, s := range text {
		if opening := p.openings[s.Style]; opening != "" && strings.TrimSpace(s.Text) != "" {
			p.out.WriteString(opening + s.Text + ansi.ResetStyle)
		} else {
			p.out.WriteString(s.Text)
		}
	}
}

func escaped(text []Span) []Span {
	out := make([]Span, len(text))
	for i, s := range text {
		out[i] = Span{s.Style, model.Printable(s.Text)}
	}
	return out
}

func widthOf(text []Span) (n int) {
	for _, s := range text {
		n += ansi.StringWidth(s.Text)
	}
	return n
}
