package ui

import (
	"bytes"
	"context"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"

	"kstate/model/command"
	"kstate/model/frame"
)

// waitTimeout limits how long a test waits for something that should happen at once.
const waitTimeout = time.Minute

// A runningProgram is the whole Bubble Tea program, with pipes in place of an 80x24 terminal. A test
// sends it frames and raw input, and waits for what it does:
//
//	program := startProgram(t, t.Context())
//	program.sendFrame(pausedFrame())
//	program.waitForText("Needs attention")
//	program.press("l")
//	got := program.waitForCommand()
type runningProgram struct {
	t        *testing.T
	keys     *io.PipeWriter
	out      *programOutput
	frames   chan frame.Frame
	commands chan command.Command
	ended    chan error // receives the result of Run
}

// startProgram calls Run in a new goroutine.
func startProgram(t *testing.T, ctx context.Context) *runningProgram {
	t.Helper()
	return startProgramWith(t, func(o Options) error { return Run(ctx, o) })
}

// startProgramWith is like startProgram, but calls run instead of Run.
func startProgramWith(t *testing.T, run func(Options) error) *runningProgram {
	t.Helper()
	// The input is not an os.Pipe, because Bubble Tea closes a file while it may still be reading from it.
	in, keys := io.Pipe()
	t.Cleanup(func() { keys.Close() })

	p := &runningProgram{
		t:        t,
		keys:     keys,
		out:      &programOutput{wrote: make(chan struct{}, 1)},
		frames:   make(chan frame.Frame),
		commands: make(chan command.Command, 10),
		ended:    make(chan error, 1),
	}
	options := Options{
		Frames:  p.frames,
		Submit:  func(s command.Submission) { p.commands <- s.Command },
		Zone:    time.UTC,
		In:      in,
		Out:     p.out,
		Width:   80,
		Height:  24,
		NoColor: true,
	}
	go func() { p.ended <- run(options) }()
	return p
}

// sendFrame sends a frame. When it returns, the program has taken the previous one.
func (p *runningProgram) sendFrame(f *frame.Frame) {
	p.t.Helper()
	select {
	case p.frames <- *f:
	case err := <-p.ended:
		p.t.Fatalf("the program ended before it took a frame: %v", err)
	case <-time.After(waitTimeout):
		p.t.Fatal("timed out sending a frame")
	}
}

// press writes raw terminal input.
func (p *runningProgram) press(keys string) {
	p.t.Helper()
	if _, err := io.WriteString(p.keys, keys); err != nil {
		p.t.Fatal(err)
	}
}

// waitForText waits until the program has drawn each of texts. Call it before pressing a key that
// hides them, because the program draws a frame only some time after it has taken it.
func (p *runningProgram) waitForText(texts ...string) {
	p.t.Helper()
	timeout := time.After(waitTimeout)
	for _, text := range texts {
		for !strings.Contains(p.out.text(), text) {
			select {
			case <-p.out.wrote:
			case err := <-p.ended:
				p.t.Fatalf("the program ended before it drew %q: %v", text, err)
			case <-timeout:
				p.t.Fatalf("timed out waiting for %q; the output is:\n%s", text, p.out.text())
			}
		}
	}
}

// waitForCommand returns the next command that the program sends.
func (p *runningProgram) waitForCommand() command.Command {
	p.t.Helper()
	select {
	case c := <-p.commands:
		return c
	case err := <-p.ended:
		p.t.Fatalf("the program ended before it sent a command: %v", err)
	case <-time.After(waitTimeout):
		p.t.Fatal("timed out waiting for a command")
	}
	return nil
}

// waitForExit returns the result of Run.
func (p *runningProgram) waitForExit() error {
	p.t.Helper()
	select {
	case err := <-p.ended:
		return err
	case <-time.After(waitTimeout):
		p.t.Fatal("timed out waiting for the program to end")
	}
	return nil
}

// A programOutput collects what the program writes to its terminal.
type programOutput struct {
	mu    sync.Mutex
	buf   bytes.Buffer
	wrote chan struct{} // holds a value after each write
}

func (o *programOutput) Write(data []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	select {
	case o.wrote <- struct{}{}:
	default:
	}
	return o.buf.Write(data)
}

// text returns all output so far, without escape sequences.
func (o *programOutput) text() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return ansi.Strip(o.buf.String())
}
