package timeline

import (
	"context"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/query"
	"kstate/model"
)

// Options of a timeline. All but Start are required.
type Options struct {
	Frames   <-chan model.Frame // of the present
	Do       func(model.Command)
	Commands <-chan model.Command // of the operator
	Show     func(model.Frame)

	Breakpoints *debugger.Breakpoints
	Config      func() state.Config                   // the settings that znodes don't show
	Migration   func(*state.Cluster) *model.Migration // see whatif.Monitor
	Start       model.LookAt                          // where a replay opens
}

const (
	// playPace is that of the past until the operator changes it.
	playPace = 5
	// detailTimeout is how long a moment waits for its findings, so that the screen does not flicker.
	detailTimeout = 30 * time.Millisecond
)

type timeline struct {
	Options
	present model.Frame
	notices model.Notices
	seen    uint64 // the newest notice of the present

	past    *model.Frame      // nil in the present
	history model.HistoryView // that of the present, unless it has dropped the moment on the screen
	pace    model.Pace
	playing <-chan time.Time // nil if the past stands still

	asked     question
	details   details
	questions chan question
	answers   chan details
	patience  <-chan time.Time // nil unless the screen waits for details
	searching whatif.Monitor   // for breakpoints on findings
}

// Run works until ctx ends or the frames do.
func Run(ctx context.Context, opt Options) {
	t := &timeline{Options: opt, pace: playPace, questions: make(chan question, 1), answers: make(chan details)}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t.searching.Migration = opt.Migration
	go answer(ctx, t.questions, t.answers, whatif.Monitor{Migration: opt.Migration}, opt.Config)
	var commands <-chan model.Command // they wait for the first frame
	for {
		select {
		case <-ctx.Done():
			return
		case f, open := <-opt.Frames:
			if !open {
				return
			}
			t.follow(f)
			commands = opt.Commands
		case c := <-commands:
			if t.command(c) {
				t.Do(c)
				continue
			}
		case <-t.playing:
			t.play()
		case d := <-t.answers:
			if d.serial == t.asked.serial {
				if t.details = d; d.complete {
					t.patience = nil
				}
			}
		case <-t.patience:
			t.patience = nil
		}
		if t.patience == nil {
			t.Show(t.frame())
		}
	}
}

func (t *timeline) say(l model.Level, text string) { t.notices.Add(time.Now().UnixMilli(), l, text) }

// follow takes a frame of the present.
func (t *timeline) follow(f model.Frame) {
	was := t.present
	t.present = f
	t.notices.Take(f.Notices, &t.seen)
	if f.Resets != was.Resets {
		t.past, t.playing = nil, nil
	}
	if t.past == nil || t.at() >= f.History.First {
		t.history = f.History
	}
	if f.Mode.Replays() {
		t.lookAt(t.Start)
		return
	}
	if f.Mode.Beside() && t.Breakpoints.List() != nil { // kstate's own controller checks its records itself
		for n := max(was.History.End(), f.History.First); n < f.History.End(); n++ {
			t.hit(query.Record{Record: f.History.Record(n), Number: n})
		}
	}
	if f.Attention != was.Attention && was.Attention != nil && t.Breakpoints.List() != nil {
		for r := range appeared(was.Attention, f.Attention) {
			r.Number = f.History.End() - 1
			t.hit(r)
		}
	}
}

// hit checks the breakpoints. Another controller can't be stopped, so there the screen stops.
func (t *timeline) hit(r query.Record) {
	stop, logged := t.Breakpoints.Hit(r)
	for _, text := range logged {
		t.say(model.Info, text)
	}
	switch {
	case stop == "":
	case !t.present.Mode.Beside():
		t.Do(model.Pause{Why: stop})
		t.say(model.Info, "stopped at "+stop)
	case t.past == nil:
		t.goTo(r.Number, stop)
		t.say(model.Info, "the screen stopped at "+stop+"; the cluster goes on")
	}
}

// command carries out a command, or tells that it is one for the present.
func (t *timeline) command(c model.Command) (pass bool) {
	switch c := c.(type) {
	case model.Travel:
		t.playing = nil
		t.travel(c)
	case model.LookAt:
		t.playing = nil
		t.lookAt(c)
	case model.SetBreakpoint:
		if err := t.Breakpoints.Set(c); err != nil {
			t.say(model.Error, err.Error())
		}
	case model.Inspect:
		t.asked.inspect = c.Subject
		t.ask()
		return true
	case model.Explain:
		t.asked.explain = c.Subject
		t.ask()
		return true
	default:
		if t.past == nil {
			return true
		}
		t.commandInPast(c)
	}
	return false
}

func (t *timeline) commandInPast(c model.Command) {
	switch c := c.(type) {
	case model.Pause:
		t.playing = nil
	case model.Continue:
		t.play()
	case model.StepBy: // the screen had not shown the past yet
		t.command(model.Travel{Grain: c.Grain})
	case model.ChangePace:
		t.pace = t.pace.Changed(c)
		t.say(model.Info, "pace of the past: "+t.pace.String())
	default:
		t.say(model.Warn, "nothing was done, because this is the past; L goes on from here on a copy")
	}
}

// at is the record before which the screen is.
func (t *timeline) at() int {
	if t.past == nil {
		return t.history.End()
	}
	return t.past.Past.Record
}

// end is the last place to go to.
func (t *timeline) end(h model.HistoryView) int {
	if t.present.Mode.Replays() {
		return h.End() - 1
	}
	return h.End()
}

func (t *timeline) lookAt(c model.LookAt) {
	if c.Time != 0 && !t.present.Mode.Beside() && c.Record < t.end(t.history) {
		c.Record-- // the znodes before the next record already have what causes it
	}
	if t.goTo(c.Record, ""); c.Time != 0 && t.past != nil && t.at() < t.end(t.history) {
		t.past = new(*t.past)
		t.past.Now = c.Time
		t.ask()
	}
}

// goTo shows the moment before a record, or the present.
func (t *timeline) goTo(n int, why string) {
	h := t.history
	if n = min(max(n, h.First), t.end(h)); n == h.End() {
		t.past, t.playing, t.patience, t.history = nil, nil, nil, t.present.History
		return
	}
	f := FrameAt(&t.present, h, n)
	if f == nil {
		t.say(model.Warn, "this history has no moments to look back at")
		return
	}
	if n != t.at() {
		t.details = details{}
	}
	t.past, f.StopReason = f, why
	t.ask()
}

// FrameAt is the frame of the moment before a record, without findings; nil if there are no moments.
func FrameAt(present *model.Frame, h model.HistoryView, n int) *model.Frame {
	m, differs := h.Moment(n)
	if m == nil {
		return nil
	}
	const notAStep = 1 << 62 // no StepBy for a position in the past may reach a controller
	r, settings := h.Record(n), m.Settings
	if settings == nil {
		settings = present.Settings
	}
	return &model.Frame{Mode: present.Mode, ReadOnly: present.ReadOnly, Source: present.Source, Settings: settings, Resets: present.Resets, Doubts: present.Doubts,
		Now: r.At, Run: model.Paused, Position: notAStep + uint64(n), Connection: model.Connection{Connected: true}, Past: &model.Past{Record: n, Differs: differs, NoZnodes: m.Znodes == nil},
		View: m.View, Controller: m.Controller, Brokers: m.Brokers, Event: m.Event, Queue: m.Queue, QueueLen: m.QueueLen, Open: m.Open, Channels: m.Channels,
		At: r.Step, Origin: r.Origin, Edges: h.Edges(n), History: h}
}

func (t *timeline) frame() model.Frame {
	f := t.present
	if t.past != nil {
		past, d := *t.past.Past, &t.details
		past.Behind, past.Present = t.end(f.History)-past.Record, new(f)
		f = *t.past
		f.Past, f.History, f.Pace, f.Journal, f.Scenario = &past, t.history, t.pace, t.present.Journal, t.present.Scenario
		f.Attention, f.Inspection, f.Explanation, f.StepZnodes = d.attention, d.inspection, d.explanation, d.stepZnodes
		if t.playing != nil {
			f.Run = model.Running
		}
	}
	f.Notices, f.Breakpoints = t.notices, t.Breakpoints.List()
	return f
}
