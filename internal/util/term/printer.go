package term

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/text"
)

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

// Line prints spans on one line, or an empty line if there are none. If the line wraps, its
// continuation lines are indented slightly more than the first.
func (p *Printer) Line(spans ...Span) {
	indent := 0
	if len(spans) > 0 {
		indent = leadingSpaces(spans[0].Text)
	}
	p.wrap(nil, escaped(spans), indent+hangingIndent)
}

// Item prints label followed by spans. If they wrap, their continuation lines are indented past the label.
func (p *Printer) Item(label Span, spans ...Span) {
	escapedLabel := escaped([]Span{label})
	p.wrap(escapedLabel, escaped(spans), widthOf(escapedLabel))
}

// Verdict prints a command's conclusion, prefixed on a terminal with the symbol for style s.
func (p *Printer) Verdict(s Style, spans ...Span) { p.Item(p.Sign(s), spans...) }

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
		p.write(f.Style.Of(text.Printable(f.Text)))
	}
	p.out.WriteByte('\n')
}

// Prompt prints spans without a newline, leaving the cursor in place for the user's reply.
func (p *Printer) Prompt(spans ...Span) { p.write(escaped(spans)...) }

// write prints each span in its style. The text must already be escaped.
func (p *Printer) write(spans ...Span) {
	for _, s := range spans {
		if start := p.escapes[s.Style]; start != "" && strings.TrimSpace(s.Text) != "" {
			p.out.WriteString(start + s.Text + ansi.ResetStyle)
		} else {
			p.out.WriteString(s.Text)
		}
	}
}

// escaped returns a copy of text in which control characters are escaped.
func escaped(spans []Span) []Span {
	out := make([]Span, len(spans))
	for i, s := range spans {
		out[i] = Span{s.Style, text.Printable(s.Text)}
	}
	return out
}

// widthOf returns the number of columns that spans take on a terminal.
func widthOf(spans []Span) (n int) {
	for _, s := range spans {
		n += ansi.StringWidth(s.Text)
	}
	return n
}
