package ui

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kstate/model"
)

// These tests run the whole program over pipes. They wait for what it does, never for time to
// pass.

const waitTimeout = time.Minute

// programOutput remembers what the program writes. After each write, wrote holds a value.
type programOutput struct {
	mu    sync.Mutex
	buf   bytes.Buffer
	wrote chan struct{}
}

func (o *programOutput) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	select {
	case o.wrote <- struct{}{}:
	default:
	}
	return o.buf.Write(p)
}

func (o *programOutput) text() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return ansi.Strip(o.buf.String())
}

// runningProgram is a program that is being tested.
type runningProgram struct {
	t        *testing.T
	keys     *io.PipeWriter
	out      *programOutput
	frames   chan model.Frame
	commands chan model.Command
	ended    chan error
}

func startProgram(t *testing.T, ctx context.Context) *runningProgram {
	t.Helper()
	return startProgramWith(t, func(o Options) error { return Run(ctx, o) })
}

func startProgramWith(t *testing.T, run func(Options) error) *runningProgram {
	t.Helper()
	// No file: the end of Bubble Tea closes one while its reader may be at it.
	in, keys := io.Pipe()
	t.Cleanup(func() { keys.Close() })
	r := &runningProgram{t: t, keys: keys, out: &programOutput{wrote: make(chan struct{}, 1)}, frames: make(chan model.Frame), commands: make(chan model.Command, 10), ended: make(chan error, 1)}
	o := Options{Frames: r.frames, Do: func(c model.Command) { r.commands <- c }, Zone: time.UTC, In: in, Out: r.out, Width: 80, Height: 24, NoColor: true}
	go func() { r.ended <- run(o) }()
	return r
}

// sendFrame sends a frame. When it returns, the program has taken the previous one.
func (r *runningProgram) sendFrame(f *model.Frame) {
	r.t.Helper()
	select {
	case r.frames <- *f:
	case err := <-r.ended:
		r.t.Fatalf("the program ended: %v", err)
	case <-time.After(waitTimeout):
		r.t.Fatal("the program takes no frame")
	}
}

// waitForText returns when the program has drawn all of texts. It draws some time after it takes a
// frame, and what a key covers or ends before then is never drawn.
func (r *runningProgram) waitForText(texts ...string) {
	r.t.Helper()
	late := time.After(waitTimeout)
	for _, text := range texts {
		for !strings.Contains(r.out.text(), text) {
			select {
			case <-r.out.wrote:
			case err := <-r.ended:
				r.t.Fatalf("the program ended before it drew %q: %v", text, err)
			case <-late:
				r.t.Fatalf("%q was not drawn:\n%s", text, r.out.text())
			}
		}
	}
}

func (r *runningProgram) press(keys string) {
	r.t.Helper()
	if _, err := io.WriteString(r.keys, keys); err != nil {
		r.t.Fatal(err)
	}
}

func (r *runningProgram) waitForCommand() model.Command {
	r.t.Helper()
	select {
	case c := <-r.commands:
		return c
	case err := <-r.ended:
		r.t.Fatalf("the program ended: %v", err)
	case <-time.After(waitTimeout):
		r.t.Fatal("no command came")
	}
	return nil
}

func (r *runningProgram) waitForExit() error {
	r.t.Helper()
	select {
	case err := <-r.ended:
		return err
	case <-time.After(waitTimeout):
		r.t.Fatal("the program does not end")
	}
	return nil
}

func TestRunDrawsAndGivesCommands(t *testing.T) {
	r := startProgram(t, context.Background())
	r.sendFrame(pausedFrame())
	r.waitForText("Needs attention", "NonExistent")
	r.press("l")
	if c := r.waitForCommand(); c != (model.StepBy{Grain: model.EffectGrain, Position: 4711}) {
		t.Errorf("l gives %#v", c)
	}
	r.press("\x1b[200~K1\r\x1b[201~") // a paste
	r.press("\x1b[<0;20;1M")          // a click on the second tab
	r.waitForText("MIN ISR")
	r.press("Dy")
	if c := r.waitForCommand(); c != (model.DeleteTopic{Topic: "clicks"}) {
		t.Errorf("D gives %#v", c)
	}
	r.press("q")
	if err := r.waitForExit(); err != nil {
		t.Errorf("q ends with %v", err)
	}
}

func TestLineFeedIsEnter(t *testing.T) {
	r := startProgram(t, t.Context())
	r.sendFrame(pausedFrame())
	r.waitForText("Needs attention")
	r.press("2/orders\nDy")
	if c := r.waitForCommand(); c != (model.DeleteTopic{Topic: "orders"}) {
		t.Errorf("the keys give %#v", c)
	}
}

func TestRunEndsWithTheFrames(t *testing.T) {
	r := startProgram(t, context.Background())
	r.sendFrame(labFrame())
	close(r.frames)
	if err := r.waitForExit(); err != nil {
		t.Errorf("ended with %v", err)
	}
}

func TestRunEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	r := startProgram(t, ctx)
	r.sendFrame(labFrame())
	because := errors.New("the lab is gone")
	cancel(because)
	if err := r.waitForExit(); !errors.Is(err, because) {
		t.Errorf("ended with %v, want %v", err, because)
	}
}

// Many keys at once are drawn once.
func TestKeysDoNotWaitForTheScreen(t *testing.T) {
	p := newProgram(t.Context(), Options{Do: func(model.Command) {}}, nil)
	p.resize(80, 24)
	p.setFrame(labFrame())
	before := p.View().Content
	p.lastDrawn = time.Now().Add(time.Hour) // just now, however slow this test is
	for _, r := range "2/orders" {
		p.Update(tea.KeyPressMsg{Code: r, Text: string(r)})
		if p.View().Content != before {
			t.Fatalf("the screen is drawn for %q", r)
		}
	}
	p.Update(redrawMsg{})
	if text := ansi.Strip(p.View().Content); !strings.Contains(text, "orders") || p.View().Content == before {
		t.Errorf("the last key is not on the screen:\n%s", text)
	}
}
