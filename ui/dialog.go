package ui

import (
	"slices"

	"charm.land/bubbles/v2/key"
	tea "charm.land/bubbletea/v2"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// A dialog is drawn on top of the views and has keyboard focus until it closes. It can open another
// dialog on top of itself.
type dialog interface {
	title() string
	// size is the space that it would like to have inside, in cells.
	size(d *dashboard) (w, h int)
	draw(a area, d *dashboard)
	press(d *dashboard, k tea.KeyPressMsg) outcome
	// keys are shown in the lower border.
	keys(d *dashboard) []key.Help
}

// A frameWatcher is a dialog that reacts to new frames. While it is the top dialog, its follow
// method is called after each frame and keypress, and may send commands.
type frameWatcher interface{ follow(d *dashboard) }

// wholeScreen is the size of a dialog that has no border, and leaves nothing of the views.
const wholeScreen = -1

// pasted is implemented by dialogs that accept pasted text.
type pasted interface{ paste(text string) }

// An outcome is the result of a keypress in a dialog. It can close dialogs, send a command or open
// another dialog.
type outcome struct {
	close   int
	command model.Command
	open    dialog
	then    action // anything else, at the end
	quit    bool

	// stillValid reports whether the cluster is still as it was when the outcome was offered. It may be nil.
	stillValid func(*dashboard) bool

	confirmed bool // the operator has answered the command's guard
	steps     bool // the operator steps through the command's work
}

// leastBackdrop is the narrowest margin of a dialog in which the views stay. A narrower one would show stray letters.
const leastBackdrop = 16

// drawDialog draws a dialog over the screen. The status row, which says what cluster this is, stays.
func drawDialog(screen area, d *dashboard, g dialog) {
	d.canvas.ForgetTargets() // no click reaches what is behind it
	a, top, foot := screen.Sub(0, 2, screen.W, screen.H-3), screen.Sub(0, 0, screen.W, 1), screen.Below(screen.H-1)
	countdown := d.countdown()
	countdownWidth := canvas.Width(countdown.Text)
	if w, h := g.size(d); w == wholeScreen {
		for _, part := range []area{top, a, foot} {
			part.Clear()
		}
		top.PutLine(0, line{{heading, " kstate  "}, {strong, g.title()}})
		top.Put(max(0, top.W-countdownWidth), 0, countdown.Style, countdown.Text)
		if g == d.dialogs.top() {
			drawKeyRow(foot.Sub(1, 0, foot.W-2, 1), d.dialogKeys(g))
		}
		if n := d.notices.current(); n.text != "" {
			a.Put(1, a.H-1, n.style(), n.text)
			a.H--
		}
		d.front = a
	} else {
		w = max(w, canvas.Width(g.title())+2+countdownWidth, keysWidth(d.dialogKeys(g))+2)
		w, h = min(w+frameWidth, a.W), min(h+2, a.H)
		x, y := (a.W-w)/2, (a.H-h)/2
		top.Dim()
		a.Dim()
		if x < leastBackdrop {
			a.Sub(0, y, a.W, h).Clear()
		}
		a.Sub(x-1, y, w+2, h).Clear() // words that touch the border are hard to read
		d.front = a.Sub(x, y, w, h).Frame(g.title(), keysLegend(d.dialogKeys(g)))
		a.Put(x+max(2, w-2-countdownWidth), y, countdown.Style, countdown.Text)
	}
	g.draw(d.front, d)
}

// dialogKeys returns the keys of a dialog, named as the terminal can show them.
func (d *dashboard) dialogKeys(g dialog) []key.Help {
	keys := slices.Clone(g.keys(d))
	for i := range keys {
		keys[i].Key = d.canvas.KeyNames(keys[i].Key)
	}
	return keys
}

// drawKeyRow shows the first keys, as many as fit, and the last one on the right.
func drawKeyRow(a area, keys []key.Help) {
	last := keys[len(keys)-1]
	room, x := a.W-helpWidthOf(last), 0
	for _, k := range keys[:len(keys)-1] {
		if x+helpWidthOf(k)+keyGap > room {
			break
		}
		x = drawKey(a, x, k)
	}
	drawKey(a, room, last)
}

// cancelKey closes a dialog without doing anything.
var cancelKey = key.Help{Key: "esc", Desc: "cancel"}

// closeKey closes a dialog that has nothing to cancel.
var closeKey = key.Help{Key: "esc", Desc: "close"}
