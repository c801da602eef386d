package clitest

import (
	"fmt"

	"kstate/internal/testkit/wait"
)

// EscapeKey is Escape as a complete sequence. A bare Escape that is read together with the next key means Alt.
const EscapeKey = "\x1b[27u"

// syncAnswer is what the dashboard says of itself in the window title, after F12.
type syncAnswer struct {
	dialogs int
	idle    bool
}

// sync waits until the dashboard has handled all keys so far, and gives an answer that meets a condition.
func (p *Pane) sync(what string, holds func(syncAnswer) bool) (a syncAnswer) {
	p.T.Helper()
	p.syncs++
	p.Keys("F12")
	wait.For(p.T, what, func() bool {
		var handled int
		title := p.Tmux("display-message", "-p", "#{pane_title}")
		_, err := fmt.Sscanf(title, "sync=%d dialogs=%d idle=%t", &handled, &a.dialogs, &a.idle)
		return err == nil && handled == p.syncs && holds(a)
	})
	return a
}

func (p *Pane) keysHandled() syncAnswer {
	p.T.Helper()
	return p.sync("the keys are handled", func(syncAnswer) bool { return true })
}

// Idle waits until the terminal shows these words, all keys are handled, and the controller is paused or has
// no work. It returns the screen. It needs a mode in which kstate is the controller.
func (p *Pane) Idle(words ...string) (screen string) {
	p.T.Helper()
	shows := func(text string) bool {
		screen = text
		return Holding(words...)(text)
	}
	p.Await(Timeout, fmt.Sprintf("%q", words), shows)
	p.sync("kstate is idle", func(a syncAnswer) bool { return a.idle })
	p.keysHandled() // a title may be written before its screen, but not before the previous one
	p.Await(Timeout, fmt.Sprintf("%q when idle", words), shows)
	return screen
}

// LeaveDialogs presses Escape until no dialog is open. One more would also leave the view below them.
func (p *Pane) LeaveDialogs() {
	p.T.Helper()
	wait.For(p.T, "no dialog is open", func() bool {
		if p.keysHandled().dialogs == 0 {
			return true
		}
		p.Keys(EscapeKey)
		return false
	})
}
