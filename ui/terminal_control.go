package ui

import tea "charm.land/bubbletea/v2"

// terminalControl holds the dashboard's terminal settings and its pending requests to the terminal.
// It plays no part in drawing.
//
// The Bubble Tea framework owns the terminal and accepts requests only as the return value of its
// Update callback. Key handlers therefore queue their requests here, and Update collects them
// before it returns.
//
// The zero value has no pending requests, doesn't capture the mouse and allows ctrl+z.
type terminalControl struct {
	requests []tea.Cmd

	mouseCaptured    bool // clicks go to the dashboard
	suspendForbidden bool // ctrl+z must not stop the process
}

// request queues a command for Bubble Tea, such as to quit or to set the clipboard.
func (t *terminalControl) request(c tea.Cmd) { t.requests = append(t.requests, c) }

// takeRequests empties the queue, and returns its commands as one. It returns nil if there were none.
func (t *terminalControl) takeRequests() tea.Cmd {
	batch := tea.Batch(t.requests...)
	t.requests = nil
	return batch
}

// capturesMouse reports whether clicks go to the dashboard. Otherwise the terminal uses them to select text.
func (t *terminalControl) capturesMouse() bool { return t.mouseCaptured }

func (t *terminalControl) toggleMouse() { t.mouseCaptured = !t.mouseCaptured }

// forbidSuspend records that no shell could resume this process if ctrl+z stopped it.
func (t *terminalControl) forbidSuspend() { t.suspendForbidden = true }

// canSuspend reports whether ctrl+z may stop this process.
func (t *terminalControl) canSuspend() bool { return !t.suspendForbidden }
