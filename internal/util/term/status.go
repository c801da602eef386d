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
	quietSince time.Time
	midLine    bool // other output has left the cursor in a line, as a question does
	drawn      bool
	closed     bool
}

// patience is how long a command may be silent.
const patience = time.Second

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
	if !busy || l.closed || l.midLine || quiet < patience {
		l.erase()
		return
	}
	p := NewPrinter(l.terminal)
	p.drawBar(min(s.Done, s.Total), s.Total, statusText(s, quiet, p.terminal.Width))
	p.Flush() // the command's own output will meet the same error
	l.drawn = true
}

// statusText fits into a line of that width; 0 for any. The count is the last to give way.
func statusText(s progress.Status, quiet time.Duration, width int) string {
	text := fmt.Sprintf("%s (%d s; Ctrl-C quits)", s, quiet/time.Second)
	if width == 0 || ansi.StringWidth(text) < width {
		return text
	}
	if over := ansi.StringWidth(s.String()) - (width - 1); over > 0 {
		s.What = ansi.Truncate(s.What, max(ansi.StringWidth(s.What)-over, 0), "...")
	}
	return s.String()
}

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
		shared.Writer = &sharing{line: l, w: t.Writer}
		return &shared
	}
	if f, ok := w.(descriptor); ok && IsTerminal(w) {
		return sharedFile{&sharing{line: l, w: w}, f}
	}
	return w
}

type sharing struct {
	line *StatusLine
	w    io.Writer
}

type sharedFile struct {
	*sharing
	descriptor
}

func (s *sharing) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	l := s.line
	l.mu.Lock()
	defer l.mu.Unlock()
	l.erase()
	l.quietSince, l.midLine = time.Now(), p[len(p)-1] != '\n'
	return s.w.Write(p)
}
