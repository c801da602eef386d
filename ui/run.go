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

// ErrHangup means that the terminal was closed.
var ErrHangup = errors.New("the terminal hung up")

// Palettes are the values of Options.Palette: the usual one, and those for eyes that confuse these
// colours.
var Palettes = []string{"normal", "red-green", "blue-yellow"}

// Options are what Run needs. Frames and Do are required, see doc.go.
type Options struct {
	Frames <-chan model.Frame  // immutable snapshots of the cluster; the newest is drawn
	Do     func(model.Command) // receives the operator's commands; must not block

	NoColor    bool           // also set by NO_COLOR in the environment
	Palette    string         // one of Palettes; empty for the first
	Background string         // dark or light; if empty, the terminal is asked
	ASCII      bool           // draw with ASCII characters only; if false, the terminal is asked
	NoMouse    bool           // leave the mouse to the terminal
	NoMotion   bool           // the graphs show each state at once, without marks that travel
	Zone       *time.Location // for the times on the screen; nil: local time

	// ClusterFlags reach the live cluster, and are added to the commands that the dashboard suggests. Each begins
	// with a space. If empty, a command gets only the frame's address.
	ClusterFlags string

	// Transcript, if set, replaces the screen: Run plays the three demos, writes them here as text, and returns.
	// The frames must be those of a lab, which the demos reset.
	Transcript io.Writer

	// In and Out are for tests. Without them kstate uses its own terminal. Width and
	// Height are the size of Out.
	In            io.Reader
	Out           io.Writer
	Width, Height int
}

// Run shows the dashboard until the operator quits or Frames is closed (nil), the
// terminal is closed (ErrHangup), or the context is done (its cause). Meanwhile, whatever
// else the process writes to its standard output or error appears as a notice, and is
// written to the standard error at the end.
func Run(ctx context.Context, o Options) (err error) {
	if o.Transcript != nil {
		return printDemos(ctx, o)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	out := o.Out
	captured := make(chan string, term.CapturedLines)
	var parentGone <-chan struct{}
	if out == nil {
		guard, err := term.GuardOutput(captured)
		if err != nil {
			return fmt.Errorf("keep other output off the screen: %w", err)
		}
		defer guard.Release()
		out, parentGone = guard.Terminal(), guard.Done()
	}
	hangup := make(chan os.Signal, 1)
	term.NotifyHangup(hangup)
	defer signal.Stop(hangup)
	go func() {
		select {
		case <-hangup:
			cancel(ErrHangup)
		case <-parentGone:
			term.IgnoreBackground()
			cancel(errors.New("the parent process was killed"))
		case <-ctx.Done():
		}
	}()

	program := newProgram(ctx, o, captured)
	if term.IsTerminal(out) {
		program.tty = out
	}
	if term.Unattended() {
		program.terminal.forbidSuspend()
	}
	p := tea.NewProgram(program, o.teaOptions(ctx, out)...)
	_, err = p.Run()
	cause := context.Cause(ctx)
	cancel(nil) // before the guard ends, which would look like the end of the parent
	if cause != nil {
		return cause
	}
	if err != nil && !errors.Is(err, tea.ErrInterrupted) {
		return fmt.Errorf("terminal: %w", err)
	}
	return nil
}

// RunInChild runs this program again, as a child process that may call Run, and returns its
// exit code. A process that crashes or is killed can't restore the terminal. So the parent
// does that, before the shell takes the terminal back. The error says how such a child has
// ended, and which file has the report of the crash.
//
// If ended is false, there was no child: this process is one, or none could be started. Then
// the caller must do the work itself.
func RunInChild() (code int, ended bool, err error) { return term.RunInChild() }

// redrawsPerSecond is how often Bubble Tea looks for something to draw. It wakes for that also while nothing moves,
// which is most of what an idle screen costs.
const redrawsPerSecond = 15

func (o *Options) teaOptions(ctx context.Context, out io.Writer) []tea.ProgramOption {
	options := []tea.ProgramOption{tea.WithContext(ctx), tea.WithOutput(out), tea.WithFPS(redrawsPerSecond)}
	if o.In != nil {
		options = append(options, tea.WithInput(o.In))
	}
	// For an unknown terminal, Bubble Tea would also drop reverse video, which marks the selected row.
	isUnknownTerminal := term.IsTerminal(out) && colorprofile.Env(os.Environ()) == colorprofile.NoTTY
	if o.NoColor || isUnknownTerminal {
		options = append(options, tea.WithColorProfile(colorprofile.ASCII))
	}
	if o.Width > 0 && o.Height > 0 {
		options = append(options, tea.WithWindowSize(o.Width, o.Height))
	}
	return options
}

// program adapts the dashboard to Bubble Tea, the UI framework: it implements tea.Model.
type program struct {
	*dashboard
	done       <-chan struct{} // closed when Run ends
	frames     <-chan model.Frame
	captured   <-chan string // lines that other code has written to standard output or error
	searchDone chan struct{} // signals that a list has been filtered or sorted in the background
	options    Options

	tty          io.Writer // the output, if it is a terminal
	awaitsCursor bool      // symbolQuery has had no reply yet

	lastDrawn       time.Time
	redrawScheduled bool // drawing is put off until the next redrawMsg
	motionScheduled bool // a motionMsg will come

	syncs syncRequests
}

func newProgram(ctx context.Context, o Options, captured <-chan string) *program {
	p := &program{done: ctx.Done(), frames: o.Frames, captured: captured, searchDone: make(chan struct{}, 1), options: o}
	p.dashboard = newDashboard(o.Do, o.Zone, func() {
		select {
		case p.searchDone <- struct{}{}:
		default:
		}
	})
	p.terminal = terminalControl{mouse: !o.NoMouse}
	p.canvas.ASCII = o.ASCII
	p.motion.on = !o.NoMotion
	p.canvas.Theme = canvas.NewTheme(o.Palette, o.Background == "light")
	p.notices.neverExpire = term.Scripted
	p.flags = words.ClusterFlags(o.ClusterFlags)
	return p
}

// Our own messages to Bubble Tea.
type (
	frameMsg        model.Frame
	framesEndMsg    struct{}
	capturedLineMsg string
	searchDoneMsg   struct{}
	redrawMsg       struct{}
	motionMsg       struct{}
)

// minRedrawInterval is the shortest time between two drawings because of keys. A terminal may send
// thousands of keys at once, for example a pasted text, and Ctrl-C comes behind them.
const minRedrawInterval = time.Second / redrawsPerSecond

// Init queries the terminal, and waits for the first frame and for other output.
func (p *program) Init() tea.Cmd {
	p.querySymbols()
	if p.options.Background != "" || p.options.NoColor || term.OnlyASCII() { // a vt100 would print the query
		return tea.Batch(p.nextFrame, p.nextCapturedLine)
	}
	return tea.Batch(p.nextFrame, p.nextCapturedLine, tea.RequestBackgroundColor)
}

// nextFrame is a tea.Cmd that waits for the next frame, or for a background search to end.
func (p *program) nextFrame() tea.Msg {
	select {
	case f, ok := <-p.frames:
		if ok {
			return frameMsg(f)
		}
		return framesEndMsg{}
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

// Update handles a message.
func (p *program) Update(m tea.Msg) (tea.Model, tea.Cmd) {
	p.motion.advance(time.Now())
	cmd := p.handle(m)
	if p.motion.isActive() && !p.motionScheduled { // the screen has a clock only while something moves
		p.motionScheduled = true
		cmd = tea.Batch(cmd, tea.Tick(minRedrawInterval, func(time.Time) tea.Msg { return motionMsg{} }))
	}
	return p, cmd
}

func (p *program) handle(m tea.Msg) tea.Cmd {
	switch m := m.(type) {
	case motionMsg:
		p.motionScheduled, p.dirty = false, true
	case frameMsg:
		f := model.Frame(m)
		p.setFrame(&f)
		return p.nextFrame
	case searchDoneMsg:
		p.setFrame(new(*p.frame)) // a list picks up its search result only when the frame pointer changes
		return p.nextFrame
	case tea.BackgroundColorMsg:
		p.canvas.Theme, p.dirty = canvas.NewTheme(p.options.Palette, !m.IsDark()), true
	case tea.CursorPositionMsg:
		p.checkSymbols(m)
	case tea.MouseClickMsg:
		if m.Button == tea.MouseLeft {
			p.click(m.X, m.Y)
		}
	case tea.MouseWheelMsg:
		if m.Button == tea.MouseWheelUp || m.Button == tea.MouseWheelDown {
			p.wheel(m.X, m.Y, m.Button == tea.MouseWheelUp)
			p.throttleRedraw()
		}
	case framesEndMsg:
		return tea.Quit
	case capturedLineMsg:
		p.notify(model.Warn, "output: "+string(m))
		return p.nextCapturedLine
	case tea.WindowSizeMsg:
		p.resize(m.Width, m.Height)
	case tea.KeyPressMsg:
		if term.Scripted && m.String() == syncKey {
			p.syncs.add(time.Now())
			break
		}
		if m.String() == "ctrl+j" { // what the terminal makes of an enter that was typed while kstate started
			m = tea.KeyPressMsg{Code: tea.KeyEnter}
		}
		p.press(m)
		p.throttleRedraw()
	case redrawMsg:
		p.redrawScheduled = false
	case tea.PasteMsg:
		p.paste(m.Content)
	}
	return p.terminal.takeRequests()
}

// throttleRedraw schedules the next redraw for later if the last one was less than minRedrawInterval ago.
func (p *program) throttleRedraw() {
	if p.isAskingToQuit() { // its y counts only once the question is drawn
		p.redrawScheduled = false
		return
	}
	if p.redrawScheduled || time.Since(p.lastDrawn) >= minRedrawInterval {
		return
	}
	p.redrawScheduled = true
	p.terminal.request(tea.Tick(minRedrawInterval, func(time.Time) tea.Msg { return redrawMsg{} }))
}

// View draws the screen if anything has changed.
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

// draw returns the screen as text with escape sequences.
func (d *dashboard) draw() string {
	if d.dirty {
		d.render()
		d.content, d.dirty = d.canvas.Encode(), false
	}
	return d.content
}

func (d *dashboard) windowTitle() string {
	if !d.hasFrame() {
		return "kstate"
	}
	return "kstate " + string(d.frame.Mode) + " " + canvas.Clean(d.frame.Source)
}
