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

	"kstate/internal/util/term"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// ErrHangup is returned by Run if the terminal is closed while the dashboard is running.
var ErrHangup = errors.New("the terminal hung up")

// Palettes lists the valid values of Options.Palette. The first is the default, and the others are
// designed for red-green and blue-yellow colour blindness.
var Palettes = []string{"normal", "red-green", "blue-yellow"}

// Options configures Run. Frames and Do are required, and the package documentation gives the rules
// for using them.
type Options struct {
	// Frames delivers immutable snapshots of the cluster. The dashboard shows the most recent one,
	// and Run returns when the channel is closed.
	Frames <-chan model.Frame
	// Do is called with each command from the dashboard. It must not block.
	Do func(model.Command)

	NoColor    bool           // disable colour, as the NO_COLOR environment variable also does
	Palette    string         // one of Palettes; empty means the default
	Background string         // "dark" or "light"; if empty, Run queries the terminal
	ASCII      bool           // draw only ASCII characters; if false, Run tests the terminal's symbol support
	NoMouse    bool           // don't capture mouse events
	NoMotion   bool           // don't animate transitions in the state diagrams
	Zone       *time.Location // time zone for displayed times; nil means local time

	// ClusterFlags holds the command-line flags for connecting to the live cluster, which the dashboard
	// appends to the kstate commands that it suggests. Each flag must be preceded by a space. If ClusterFlags
	// is empty, the commands get only a --zookeeper flag with the frame's address.
	ClusterFlags string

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

// program adapts the dashboard to the Bubble Tea UI framework by implementing tea.Model.
type program struct {
	*dashboard
	options Options

	// The sources of messages, other than the terminal.
	done       <-chan struct{} // closed when Run ends
	frames     <-chan model.Frame
	captured   <-chan string // lines that other code has written to standard output or error
	searchDone chan struct{} // signals that a list has been filtered or sorted in the background

	tty          io.Writer // the output, if it is a terminal
	awaitsCursor bool      // the terminal hasn't replied to symbolQuery yet

	lastDrawn       time.Time
	redrawScheduled bool // drawing is put off until the next redrawMsg
	motionScheduled bool // a motionMsg is on its way

	syncs syncRequests // used only by tests that drive a real terminal
}

func newProgram(ctx context.Context, o Options, captured <-chan string) *program {
	p := &program{
		options:    o,
		done:       ctx.Done(),
		frames:     o.Frames,
		captured:   captured,
		searchDone: make(chan struct{}, 1),
	}
	p.dashboard = newDashboard(o.Do, o.Zone, p.signalSearchDone)

	p.terminal = terminalControl{mouseCaptured: !o.NoMouse}
	p.canvas.ASCII = o.ASCII
	p.canvas.Theme = canvas.NewTheme(o.Palette, o.Background == "light")
	p.motion.enabled = !o.NoMotion
	p.notices.neverExpire = term.Scripted
	p.flags = words.ClusterFlags(o.ClusterFlags)
	return p
}

// signalSearchDone wakes nextFrame without blocking. It is called from a search's goroutine.
func (p *program) signalSearchDone() {
	select {
	case p.searchDone <- struct{}{}:
	default: // a signal is already pending
	}
}

// The dashboard's own Bubble Tea message types.
type (
	frameMsg        model.Frame
	framesEndMsg    struct{} // Options.Frames was closed
	capturedLineMsg string
	searchDoneMsg   struct{}
	redrawMsg       struct{} // a redraw that was put off is due
	motionMsg       struct{} // an animation is due for its next picture
)

// minRedrawInterval is the shortest time between two redraws caused by keys. A terminal may send
// thousands of keys at once, for example in a paste, and redrawing for each would hold up a Ctrl-C.
const minRedrawInterval = time.Second / redrawsPerSecond

// Init queries the terminal's capabilities and starts waiting for frames and captured output.
func (p *program) Init() tea.Cmd {
	p.querySymbols()

	// Ask for the background colour only if it is needed. A VT100 would print the query as text.
	needsBackground := p.options.Background == "" && !p.options.NoColor
	if !needsBackground || term.OnlyASCII() {
		return tea.Batch(p.nextFrame, p.nextCapturedLine)
	}
	return tea.Batch(p.nextFrame, p.nextCapturedLine, tea.RequestBackgroundColor)
}

// nextFrame is a tea.Cmd that waits for the next frame, or for a background search to end.
func (p *program) nextFrame() tea.Msg {
	select {
	case f, ok := <-p.frames:
		if !ok {
			return framesEndMsg{}
		}
		return frameMsg(f)
	case <-p.searchDone:
		return searchDoneMsg{}
	case <-p.done:
		return nil
	}
}

// nextCapturedLine is a tea.Cmd that waits for the next line of captured output.
func (p *program) nextCapturedLine() tea.Msg {
	select {
	case s := <-p.captured:
		return capturedLineMsg(s)
	case <-p.done:
		return nil
	}
}

// Update handles a Bubble Tea message and schedules the next tick of any running animation.
func (p *program) Update(m tea.Msg) (tea.Model, tea.Cmd) {
	p.motion.advance(time.Now())
	cmd := p.handle(m)

	if p.motion.isActive() && !p.motionScheduled {
		p.motionScheduled = true
		tick := tea.Tick(minRedrawInterval, func(time.Time) tea.Msg { return motionMsg{} })
		cmd = tea.Batch(cmd, tick)
	}
	return p, cmd
}

// handle applies a message to the dashboard, and returns what Bubble Tea should do next.
func (p *program) handle(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	// Messages from the channels. A tea.Cmd delivers only one, so it is returned again for the next.
	case frameMsg:
		f := model.Frame(m)
		p.setFrame(&f)
		return p.nextFrame
	case searchDoneMsg:
		// A list picks up its search result only when the frame pointer changes, so set a copy.
		f := *p.frame
		p.setFrame(&f)
		return p.nextFrame
	case framesEndMsg:
		return tea.Quit
	case capturedLineMsg:
		p.notify(model.Warn, "output: "+string(m))
		return p.nextCapturedLine

	// Timers.
	case motionMsg:
		p.motionScheduled = false
		p.dirty = true
	case redrawMsg:
		p.redrawScheduled = false

	// Reports from the terminal.
	case tea.WindowSizeMsg:
		p.resize(m.Width, m.Height)
	case tea.BackgroundColorMsg:
		p.canvas.Theme = canvas.NewTheme(p.options.Palette, !m.IsDark())
		p.dirty = true
	case tea.CursorPositionMsg:
		p.checkSymbols(m)

	// The operator's input.
	case tea.KeyPressMsg:
		p.handleKeyMsg(m)
	case tea.PasteMsg:
		p.paste(m.Content)
	case tea.MouseClickMsg:
		if m.Button == tea.MouseLeft {
			p.click(m.X, m.Y)
		}
	case tea.MouseWheelMsg:
		if m.Button == tea.MouseWheelUp || m.Button == tea.MouseWheelDown {
			p.wheel(m.X, m.Y, m.Button == tea.MouseWheelUp)
			p.throttleRedraw()
		}
	}
	return p.terminal.takeRequests()
}

func (p *program) handleKeyMsg(k tea.KeyPressMsg) {
	if term.Scripted && k.String() == syncKey {
		p.syncs.add(time.Now())
		return
	}

	// An enter that was typed while kstate was starting arrives from the terminal as a line feed.
	if k.String() == "ctrl+j" {
		k = tea.KeyPressMsg{Code: tea.KeyEnter}
	}
	p.press(k)
	p.throttleRedraw()
}

// throttleRedraw schedules the next redraw for later if the last one was less than minRedrawInterval ago.
func (p *program) throttleRedraw() {
	// The quit question accepts an answer only once it has been drawn, so draw it right away.
	if p.isAskingToQuit() {
		p.redrawScheduled = false
		return
	}
	if p.redrawScheduled || time.Since(p.lastDrawn) >= minRedrawInterval {
		return
	}

	p.redrawScheduled = true
	p.terminal.request(tea.Tick(minRedrawInterval, func(time.Time) tea.Msg { return redrawMsg{} }))
}

// View returns the screen contents, redrawing them first if they have changed and the redraw isn't
// being throttled.
func (p *program) View() tea.View {
	if p.dirty && !p.redrawScheduled {
		p.draw()
		p.lastDrawn = time.Now()
	}

	v := tea.NewView(p.content)
	v.AltScreen = true
	if p.terminal.capturesMouse() {
		v.MouseMode = tea.MouseModeCellMotion
	}
	v.WindowTitle = p.windowTitle()
	if p.syncs.count > 0 {
		v.WindowTitle = p.syncTitle(p.syncs)
	}
	return v
}

// draw renders the screen if it is out of date, and returns it as text with escape sequences.
func (d *dashboard) draw() string {
	if d.dirty {
		d.render()
		d.content = d.canvas.Encode()
		d.dirty = false
	}
	return d.content
}

func (d *dashboard) windowTitle() string {
	if !d.hasFrame() {
		return "kstate"
	}
	return "kstate " + string(d.frame.Mode) + " " + canvas.Clean(d.frame.Source)
}
