package clitest

import (
	"fmt"
	"time"

	"kstate/internal/testkit/wait"
)

// When a test runs the dashboard, F12 makes it write its status to the window title, such as
// "sync=3 dialogs=1 idle=true". sync counts the presses of F12. Keys are handled in order, so once the
// count is right, all earlier keys have been handled too.

// EscapeKey is Escape as a complete sequence. A bare Escape would mean Alt if the next key is read with it.
const EscapeKey = "\x1b[27u"

type dashboardStatus struct {
	openDialogs int
	idle        bool // the controller is paused or has no work
}

// awaitStatus presses F12, and waits until the dashboard replies with a status that meets a condition.
func (p *Pane) awaitStatus(what string, holds func(dashboardStatus) bool) dashboardStatus {
	p.T.Helper()
	p.statusRequests++
	p.Keys("F12")

	var status dashboardStatus
	wait.For(p.T, what, func() bool {
		var handled int
		title := p.Tmux("display-message", "-p", "#{pane_title}")
		_, err := fmt.Sscanf(title, "sync=%d dialogs=%d idle=%t", &handled, &status.openDialogs, &status.idle)
		return err == nil && handled == p.statusRequests && holds(status)
	})
	return status
}

func (p *Pane) awaitKeysHandled() dashboardStatus {
	p.T.Helper()
	return p.awaitStatus("the keys are handled", func(dashboardStatus) bool { return true })
}

// StopTyping waits until the next letter no longer counts as part of a word with the keys before it. The dashboard
// takes two commands within a second for a typed name, and then accepts no answer.
func (p *Pane) StopTyping() {
	p.T.Helper()
	p.awaitKeysHandled()
	time.Sleep(time.Second)
}

// AwaitIdle waits until the screen contains the wanted texts, all keys are handled, and the controller is
// paused or has no work. It returns the screen. It needs a mode in which kstate is the controller.
func (p *Pane) AwaitIdle(want ...string) (screen string) {
	p.T.Helper()
	p.Await(Timeout, fmt.Sprintf("%q", want), ContainsAll(want...))
	p.awaitStatus("kstate is idle", func(status dashboardStatus) bool { return status.idle })

	// A title may be written before its own screen, but not before the previous title's screen. So after
	// one more title, the idle screen has been drawn.
	p.awaitKeysHandled()

	p.Await(Timeout, fmt.Sprintf("%q when idle", want), func(text string) bool {
		screen = text
		return ContainsAll(want...)(text)
	})
	return screen
}

// LeaveDialogs presses Escape until no dialog is open. It checks before each press, because an extra one
// would also leave the view behind the dialogs.
func (p *Pane) LeaveDialogs() {
	p.T.Helper()
	wait.For(p.T, "no dialog is open", func() bool {
		if p.awaitKeysHandled().openDialogs == 0 {
			return true
		}
		p.Keys(EscapeKey)
		return false
	})
}
