package ui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/colorprofile"

	"kstate/internal/util/shell"
	"kstate/internal/util/term"
	"kstate/model/command"
	"kstate/model/frame"
)

// ErrHangup is returned by Run if the terminal is closed while the dashboard is running.
var ErrHangup = errors.New("the terminal hung up")

// Palettes lists the valid values of Options.Palette. The first is the default, and the others are
// designed for red-green and blue-yellow colour blindness.
var Palettes = []string{"normal", "red-green", "blue-yellow"}

// Options configures Run. Frames and Submit are required, and the package documentation gives the rules
// for using them.
type Options struct {
	// Frames delivers immutable snapshots of the cluster. The dashboard shows the most recent one,
	// and Run returns when the channel is closed.
	Frames <-chan frame.Frame
	// Submit is called with each command from the dashboard. It must not block.
	Submit func(command.Submission)

	NoColor    bool           // disable colour, as the NO_COLOR environment variable also does
	Palette    string         // one of Palettes; empty means the default
	Background string         // "dark" or "light"; if empty, Run queries the terminal
	ASCII      bool           // draw only ASCII characters; if false, Run tests the terminal's symbol support
	NoMouse    bool           // don't capture mouse events
	NoMotion   bool           // don't animate transitions in the state diagrams
	Zone       *time.Location // time zone for displayed times; nil means local time

	// ClusterFlags holds the command-line flags for connecting to the live cluster, which the dashboard
	// appends to the kstate commands that it suggests. If it is nil, the commands get only a --zookeeper flag
	// with the frame's address.
	ClusterFlags shell.Args

	// Transcript, if not nil, makes Run play the three guided demos non-interactively and write
	// them to Transcript as plain text instead of showing the dashboard. Frames must come from a
	// lab (kstate's simulated cluster), which the demos reset.
	Transcript io.Writer

	// In and Out replace the process's terminal, for use in tests. Width and Height give the size
	// of Out in cells.
	In            io.Reader
	Out           io.Writer
	Width, Height int
}

// Run displays the dashboard and blocks until it exits. It returns nil if the operator quits or o.Frames is
// closed, ErrHangup if the terminal is closed, and [context.Cause] of ctx if ctx is done.
//
// Unless o.Out is set, Run captures anything else that the process writes to standard output or
// standard error. It shows this output as notices in the dashboard and writes it to standard error
// before returning. On non-Unix systems, only the standard logger is captured.
func Run(ctx context.Context, o Options) (err error) {
	if o.Transcript != nil {
		return printDemos(ctx, o)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	// On the process's own terminal, divert all other output, which would corrupt the screen.
	out := o.Out
	captured := make(chan string, term.CapturedLines)
	var parentGone <-chan struct{}
	if out == nil {
		guard, err := term.GuardOutput(captured)
		if err != nil {
			return fmt.Errorf("keep other output off the screen: %w", err)
		}
		defer guard.Release()
		out = guard.Terminal()
		parentGone = guard.Done()
	}

	hangup := make(chan os.Signal, 1)
	term.NotifyHangup(hangup)
	defer signal.Stop(hangup)
	go cancelWhenTerminalIsLost(ctx, cancel, hangup, parentGone)

	program := newProgram(ctx, o, captured)
	if term.IsTerminal(out) {
		program.tty = out
	}
	if term.Unattended() {
		program.terminal.forbidSuspend()
	}
	_, err = tea.NewProgram(program, o.teaOptions(ctx, out)...).Run()

	// Cancel before the guard is released, because releasing it looks like the parent's death.
	cause := context.Cause(ctx)
	cancel(nil)

	if cause != nil {
		return cause
	}
	if err != nil && !errors.Is(err, tea.ErrInterrupted) {
		return fmt.Errorf("terminal: %w", err)
	}
	return nil
}

// cancelWhenTerminalIsLost waits until the terminal hangs up or the parent process (see RunInChild)
// dies, and then cancels ctx with that cause. It also returns once ctx is done.
func cancelWhenTerminalIsLost(
	ctx context.Context, cancel context.CancelCauseFunc, hangup <-chan os.Signal, parentGone <-chan struct{},
) {
	select {
	case <-hangup:
		cancel(ErrHangup)
	case <-parentGone:
		term.IgnoreBackground()
		cancel(errors.New("the parent process was killed"))
	case <-ctx.Done():
	}
}

// RunInChild re-executes the current program as a child process, which may then call Run, and waits
// for it to exit. A process that crashes or is killed can't restore the terminal, so the parent
// does this before the shell resumes.
//
// If ended is true, the child has finished and the caller should exit. If the child exited
// normally, code is its exit code. Otherwise err describes how it crashed or was killed, and names
// the crash report file if there is one.
//
// If ended is false, the caller must do the work itself, either because this process is already the
// child or because no child could be started. On non-Unix systems, ended is always false.
func RunInChild() (code int, ended bool, err error) { return term.RunInChild() }

// redrawsPerSecond is how often Bubble Tea checks for something to draw. It does so even while nothing
// changes, and these wakeups are most of the cost of an idle screen.
const redrawsPerSecond = 15

// teaOptions returns the Bubble Tea options for a program that draws to out.
func (o *Options) teaOptions(ctx context.Context, out io.Writer) []tea.ProgramOption {
	options := []tea.ProgramOption{tea.WithContext(ctx), tea.WithOutput(out), tea.WithFPS(redrawsPerSecond)}
	if o.In != nil {
		options = append(options, tea.WithInput(o.In))
	}

	// The ASCII profile has no colours but keeps reverse video, which marks the selected row. For an
	// unknown terminal, Bubble Tea would otherwise drop both.
	isUnknownTerminal := term.IsTerminal(out) && colorprofile.Env(os.Environ()) == colorprofile.NoTTY
	if o.NoColor || isUnknownTerminal {
		options = append(options, tea.WithColorProfile(colorprofile.ASCII))
	}

	if o.Width > 0 && o.Height > 0 {
		options = append(options, tea.WithWindowSize(o.Width, o.Height))
	}
	return options
}
