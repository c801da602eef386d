package term

import (
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/progress"
)

// A StatusLine shows a command's progress while the command is printing nothing. The line is erased
// before any output is written through a writer from [StatusLine.Share].
type StatusLine struct {
	terminal io.Writer

	mu         sync.Mutex
	quietSince time.Time // when the command last printed something or the user answered a prompt
	midLine    bool      // other output, such as a prompt, has left the cursor within a line
	drawn      bool      // the status line is on the screen
	closed     bool
}

// showAfter is how long a command must have printed nothing before the status line appears.
const showAfter = time.Second

// NewStatusLine returns a StatusLine that draws on stderr. It returns nil if stderr is not a
// terminal. It also returns nil if stdout is a pipe, because the program reading from the pipe may
// be drawing on the same terminal.
func NewStatusLine(stdout, stderr io.Writer) *StatusLine {
	if terminalOf(stderr) == nil || isPipe(stdout) {
		return nil
	}
	return &StatusLine{terminal: stderr, quietSince: time.Now()}
}

func isPipe(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&(os.ModeNamedPipe|os.ModeSocket) != 0
}

// Show draws s, or erases the line if busy is false or other output was written recently. It is
// meant to be used as the Show callback of a progress.Board.
func (l *StatusLine) Show(s progress.Status, busy bool) {
	l.mu.Lock()
	defer l.mu.Unlock()

	quiet := time.Since(l.quietSince)
	if !busy || l.closed || l.midLine || quiet < showAfter {
		l.erase()
		return
	}

	p := NewPrinter(l.terminal)
	p.drawBar(min(s.Done, s.Total), s.Total, statusText(s, quiet, p.terminal.Width))
	p.Flush() // the command's own output will run into any write error too
	l.drawn = true
}

// statusText formats s for a terminal of the given width, which is 0 if unknown. To make the text
// fit, it first drops the elapsed time and then shortens the description. It keeps the count.
func statusText(s progress.Status, quiet time.Duration, width int) string {
	text := fmt.Sprintf("%s (%d s; Ctrl-C quits)", s, quiet/time.Second)
	maxWidth := width - 1 // drawBar leaves the last column free
	if width == 0 || ansi.StringWidth(text) <= maxWidth {
		return text
	}

	if excess := ansi.StringWidth(s.String()) - maxWidth; excess > 0 {
		s.What = ansi.Truncate(s.What, max(ansi.StringWidth(s.What)-excess, 0), "...")
	}
	return s.String()
}

// erase removes the status line from the screen. The caller must hold l.mu.
func (l *StatusLine) erase() {
	if l.drawn {
		p := NewPrinter(l.terminal)
		p.eraseBar()
		p.Flush()
		l.drawn = false
	}
}

// Answered tells the status line that the user has pressed Enter at a prompt, which moves the
// cursor to a new line. The status line can't detect this itself, because the terminal echoes the
// newline directly. Answered does nothing if l is nil.
func (l *StatusLine) Answered() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.quietSince = time.Now()
	l.midLine = false
}

// Close erases the line and stops it from being drawn again. It does nothing if l is nil.
func (l *StatusLine) Close() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.closed = true
	l.erase()
}

// Share returns a writer that erases the status line before each write to w. If w is not a
// terminal, it returns w unchanged.
func (l *StatusLine) Share(w io.Writer) io.Writer {
	if t, ok := w.(*Terminal); ok {
		shared := *t
		shared.Writer = &erasingWriter{line: l, w: t.Writer}
		return &shared
	}
	if f, ok := w.(descriptor); ok && IsTerminal(w) {
		return erasingFile{&erasingWriter{line: l, w: w}, f}
	}
	return w
}

// An erasingWriter erases a status line before each write.
type erasingWriter struct {
	line *StatusLine
	w    io.Writer
}

// An erasingFile is an erasingWriter that exposes the file descriptor, so that IsTerminal still
// recognizes it.
type erasingFile struct {
	*erasingWriter
	descriptor
}

func (e *erasingWriter) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}

	l := e.line
	l.mu.Lock()
	defer l.mu.Unlock()
	l.erase()
	l.quietSince = time.Now()
	l.midLine = p[len(p)-1] != '\n'
	return e.w.Write(p)
}
