package ui

import (
	"context"
	"io"
	"time"

	tea "charm.land/bubbletea/v2"

	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// This file connects the dashboard to Bubble Tea, which calls Init once, Update for each message, and
// View to get the screen. A tea.Cmd is a function that Bubble Tea runs in the background to wait for a message.

// program adapts the dashboard to the Bubble Tea UI framework by implementing tea.Model.
type program struct {
	*dashboard
	options Options

	// The sources of messages, other than the terminal.
	done       <-chan struct{} // closed when Run ends
	frames     <-chan frame.Frame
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
	p.dashboard = newDashboard(o.Submit, o.Zone, p.signalSearchDone)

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
	frameMsg        frame.Frame
	framesEndMsg    struct{} // Options.Frames was closed
	capturedLineMsg string
	repliesMsg      struct{} // replies to commands are waiting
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

// nextFrame is a tea.Cmd that waits for the next frame or reply, or for a background search to end.
func (p *program) nextFrame() tea.Msg {
	select {
	case f, ok := <-p.frames:
		if !ok {
			return framesEndMsg{}
		}
		return frameMsg(f)
	case <-p.replies.ready:
		return repliesMsg{}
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
		f := frame.Frame(m)
		p.setFrame(&f)
		return p.nextFrame
	case repliesMsg:
		p.receiveReplies()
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

func (d *dashboard) windowTitle() string {
	if !d.hasFrame() {
		return "kstate"
	}
	return "kstate " + string(d.frame.Mode) + " " + canvas.Clean(d.frame.Source)
}
