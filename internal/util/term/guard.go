package term

import (
	"bufio"
	"bytes"
	"io"
	"log"
	"os"
	"strings"
	"sync"
)

// maxCapturedBytes is the most output that a Guard stores for Release to print.
const maxCapturedBytes = 64 << 10

// CapturedLines is the most lines of captured output that may wait for the dashboard to show them.
const CapturedLines = 64

// A Guard captures stray output, such as log messages, so that it doesn't corrupt the dashboard.
type Guard struct {
	terminal *os.File      // the original standard output
	stderr   *os.File      // the original standard error
	restore  func() error  // undoes the redirection and ends the captured stream
	done     chan struct{} // closed when there is no more output to read

	mu           sync.Mutex
	captured     bytes.Buffer
	droppedLines int // lines that did not fit into captured
}

// Terminal returns the file that the dashboard should draw on.
func (g *Guard) Terminal() *os.File { return g.terminal }

// Done returns a channel that is closed when there is no more output to capture. If it is closed
// before Release is called, the parent process has exited.
func (g *Guard) Done() <-chan struct{} { return g.done }

// guardLog returns a Guard that captures only the standard logger's output.
func guardLog(show chan<- string) *Guard {
	g := &Guard{terminal: os.Stdout, stderr: os.Stderr, done: make(chan struct{})}
	r, w := io.Pipe()
	log.SetOutput(w)
	g.restore = func() error {
		log.SetOutput(os.Stderr)
		return w.Close()
	}
	go g.capture(r, show)
	return g
}

// capture reads lines from r until it ends. It stores each non-empty line for Release, and also
// sends it to show unless the send would block.
func (g *Guard) capture(r io.Reader, show chan<- string) {
	defer close(g.done)
	lines := bufio.NewReader(r)
	for {
		line, err := lines.ReadString('\n')
		line = strings.TrimRight(line, "\r\n")
		if line != "" {
			g.store(line)
			select {
			case show <- line:
			default:
			}
		}
		if err != nil {
			return
		}
	}
}

func (g *Guard) store(line string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.captured.Len()+len(line) > maxCapturedBytes {
		g.droppedLines++
		return
	}
	g.captured.WriteString(line + "\n")
}

// Release stops capturing output and writes the captured lines to standard error.
func (g *Guard) Release() {
	if err := g.restore(); err != nil {
		log.Printf("restore the standard output: %v", err)
	}
	<-g.done

	g.mu.Lock()
	defer g.mu.Unlock()
	g.stderr.Write(g.captured.Bytes())
	if g.droppedLines > 0 {
		log.Printf("%d more lines of output were dropped while the dashboard was open", g.droppedLines)
	}
}
