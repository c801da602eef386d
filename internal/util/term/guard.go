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

// keptOutput is the most output, in bytes, that is kept and written at the end.
const keptOutput = 64 << 10

// CapturedLines is the most lines of other output that wait to be shown.
const CapturedLines = 64

// A Guard captures stray output, such as log messages, so that it doesn't corrupt the dashboard.
type Guard struct {
	terminal *os.File // for the screen
	stderr   *os.File // where the kept output is written at the end
	restore  func() error
	done     chan struct{} // closed when there is no more output to read

	mu      sync.Mutex
	kept    bytes.Buffer
	dropped int // lines that did not fit into kept
}

// Terminal returns the file that the dashboard should draw on.
func (g *Guard) Terminal() *os.File { return g.terminal }

// Done returns a channel that is closed when there is no more output to capture. If it is closed
// before Release is called, the parent process has exited.
func (g *Guard) Done() <-chan struct{} { return g.done }

// guardLog keeps only what is logged off the screen.
func guardLog(show chan<- string) *Guard {
	g := &Guard{terminal: os.Stdout, stderr: os.Stderr, done: make(chan struct{})}
	r, w := io.Pipe()
	log.SetOutput(w)
	g.restore = func() error {
		log.SetOutput(os.Stderr)
		return w.Close()
	}
	go g.read(r, show)
	return g
}

// read reads other output until its writers are gone. It keeps every line, also those
// that the screen has no time to show.
func (g *Guard) read(r io.Reader, show chan<- string) {
	defer close(g.done)
	lines := bufio.NewReader(r)
	for {
		s, err := lines.ReadString('\n')
		if s = strings.TrimRight(s, "\r\n"); s != "" {
			g.keep(s)
			select {
			case show <- s:
			default:
			}
		}
		if err != nil {
			return
		}
	}
}

func (g *Guard) keep(s string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.kept.Len()+len(s) > keptOutput {
		g.dropped++
		return
	}
	g.kept.WriteString(s + "\n")
}

// Release stops capturing output and writes the captured lines to standard error.
func (g *Guard) Release() {
	if err := g.restore(); err != nil {
		log.Printf("restore the standard output: %v", err)
	}
	<-g.done
	g.mu.Lock()
	defer g.mu.Unlock()
	g.stderr.Write(g.kept.Bytes())
	if g.dropped > 0 {
		log.Printf("%d more lines of output were dropped while the dashboard was open", g.dropped)
	}
}
