package dialogtest

import (
	"cmp"
	"strings"
	"time"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/keytest"
)

// A Screen stands in for the dashboard. It holds the open dialogs, and records what they ask for.
type Screen struct {
	Env      dialog.Env
	Commands []command.Command // the commands and requests that were sent, oldest first
	Steps    bool              // the operator has chosen to step through a command

	open    []dialog.Dialog // bottom first
	receipt *dialog.Receipt // of the newest command
	canvas  canvas.Canvas
}

// EnvOf returns the environment of a dialog over f, on an 80x24 terminal with nothing selected.
func EnvOf(f *frame.Frame) dialog.Env { return dialog.Env{Frame: f, W: 80, H: 24, Zone: time.UTC} }

// Open returns a screen with the dialog that newDialog makes.
func Open(env dialog.Env, newDialog dialog.Opener) *Screen {
	return Begin(env, dialog.Outcome{Open: newDialog(env)})
}

// Begin returns a screen that has carried out o.
func Begin(env dialog.Env, o dialog.Outcome) *Screen {
	s := &Screen{Env: env}
	s.apply(o)
	return s
}

// Top returns the dialog that gets the keys, or nil if none is open.
func (s *Screen) Top() dialog.Dialog {
	if len(s.open) == 0 {
		return nil
	}
	return s.open[len(s.open)-1]
}

// Press presses keys such as "y", "enter" or "ctrl+u", and returns s. Like the dashboard, it draws the
// dialog before each key.
func (s *Screen) Press(keys ...string) *Screen {
	for _, key := range keys {
		s.Draw()
		s.PressWithoutDrawing(key)
	}
	return s
}

// PressWithoutDrawing presses a key before the dialog has been redrawn. It does nothing if none is open.
func (s *Screen) PressWithoutDrawing(key string) {
	if top := s.Top(); top != nil {
		s.apply(top.Press(s.Env, keytest.Press(key)))
	}
}

// Type types each character of text, and returns s.
func (s *Screen) Type(text string) *Screen { return s.Press(strings.Split(text, "")...) }

// Retype replaces the text of the focused field, and returns s.
func (s *Screen) Retype(text string) *Screen { return s.Press("ctrl+u").Type(text) }

// Paste pastes text into the top dialog.
func (s *Screen) Paste(text string) {
	s.Top().(dialog.PasteTarget).Paste(text)
	s.follow()
}

// KeyRepeatInterval is the time between the repeats of a key that is held down, on a slow keyboard.
const KeyRepeatInterval = 75 * time.Millisecond

// LetGoOfKey lets enough time pass that the next key doesn't count as a repeat of a key that is held
// down. It is meant for the fake clock of synctest, on which all other keys arrive at the same instant.
func LetGoOfKey() { time.Sleep(time.Second) }

// SetFrame shows f to the top dialog, and returns s. It doesn't draw the dialog.
func (s *Screen) SetFrame(f *frame.Frame) *Screen {
	s.Env.Frame = f
	s.follow()
	return s
}

// Resize sets the terminal's size, and returns s.
func (s *Screen) Resize(w, h int) *Screen {
	s.Env.W = w
	s.Env.H = h
	return s
}

// Draw draws the top dialog in the room that the dashboard would give it, and returns all cells. The
// first row has the dialog's title, and the last one its keys.
func (s *Screen) Draw() canvas.Area {
	const rowsAroundDialog, borderRows = 3, 2

	s.canvas.Reset(s.Env.W, s.Env.H)
	all := s.canvas.All()
	top := s.Top()
	if top == nil {
		return all
	}

	body := all.Sub(0, 1, all.W, all.H-rowsAroundDialog)
	if w, h := top.Size(s.Env); w != dialog.WholeScreen {
		body = body.Sub(0, 0, min(w, body.W-canvas.FrameWidth), min(h, body.H-borderRows))
	}
	all.Put(0, 0, canvas.Plain, top.Title())
	top.Draw(body, s.Env)
	all.Put(0, all.H-1, canvas.Plain, s.Legend())
	return all
}

// Text draws the top dialog, and returns it without styles.
func (s *Screen) Text() string {
	s.Draw()
	return s.canvas.Text()
}

// Legend returns the top dialog's keys, as in " y delete  esc cancel ".
func (s *Screen) Legend() string {
	var legend strings.Builder
	for _, k := range s.Top().Keys(s.Env) {
		legend.WriteString(" " + k.Key + " " + k.Desc + " ")
	}
	return legend.String()
}

// LastCommand returns the newest command or request, or nil if none was sent.
func (s *Screen) LastCommand() command.Command {
	if len(s.Commands) == 0 {
		return nil
	}
	return s.Commands[len(s.Commands)-1]
}

// LastRequest returns the ID of the newest command or request.
func (s *Screen) LastRequest() command.RequestID { return command.RequestID(len(s.Commands)) }

// apply carries out the parts of an outcome that concern dialogs and commands.
func (s *Screen) apply(o dialog.Outcome) {
	if o.StillValid != nil && !o.StillValid() {
		o = dialog.Outcome{Close: o.Close}
	}

	s.open = s.open[:max(0, len(s.open)-o.Close)]
	s.send(o)
	if o.Open != nil {
		s.open = append(s.open, o.Open)
	}
	if newDialog, ok := o.Then.(dialog.Opener); ok {
		s.open = append(s.open, newDialog(s.Env))
	}
	s.follow()
}

func (s *Screen) send(o dialog.Outcome) {
	c := cmp.Or(o.Command, o.Request)
	if c == nil {
		return
	}

	s.Commands = append(s.Commands, c)
	s.Steps = s.Steps || o.Steps
	s.receipt = cmp.Or(o.Receipt, &dialog.Receipt{})
	s.receipt.Request = s.LastRequest()
}

func (s *Screen) follow() {
	watcher, ok := s.Top().(dialog.FrameWatcher)
	if !ok {
		return
	}

	if o := watcher.Follow(s.Env); o.Close > 0 {
		s.apply(o)
	} else {
		s.send(o)
	}
}
