package timeline

import (
	"cmp"
	"context"
	"time"

	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/query"
	"kstate/model"
)

// Options configures Run. All fields except Start and Brokers are required.
type Options struct {
	Frames   <-chan model.Frame // of the present
	Do       func(model.Command)
	Commands <-chan model.Command // of the operator
	Show     func(model.Frame)

	Breakpoints *debugger.Breakpoints
	Snapshot    func() analysis.Snapshot // of the present; any goroutine may call it
	Start       model.LookAt             // where a replay opens
	// Brokers is nil if they can't be asked. The caller runs it, and adds its answers to Snapshot.
	Brokers *analysis.Poller
}

const (
	// playPace is that of the past until the operator changes it.
	playPace = 5
	// detailTimeout is how long a moment waits for its findings or its forecast, so that the screen does not flicker.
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

	// The present keeps its own worker while the screen looks back: breakpoints wait for its findings,
	// and it knows since when they are there.
	presentWorker, pastWorker *analysis.Worker
	subjects                  analysis.Subjects
	timeouts                  <-chan time.Time // nil unless the screen waits for the answers about a moment
	searching                 analysis.Auditor // for breakpoints on findings
}

// Run runs the timeline until ctx is done or opt.Frames is closed.
func Run(ctx context.Context, opt Options) {
	t := &timeline{Options: opt, pace: playPace}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	t.presentWorker, t.pastWorker = analysis.Start(ctx, opt.snapshot), analysis.Start(ctx, opt.snapshot)
	t.explainInitialBreakpoints()
	var commands <-chan model.Command // they wait for the first frame
	var answers <-chan struct{}       // so do those of the brokers
	for {
		select {
		case <-ctx.Done():
			return
		case f, open := <-opt.Frames:
			if !open {
				return
			}
			t.setPresent(f)
			if commands = opt.Commands; opt.Brokers != nil {
				answers = opt.Brokers.Changed()
			}
		case <-answers:
			t.takeAnswers()
		case c := <-commands:
			if t.command(c) {
				t.Do(c)
				continue
			}
		case <-t.playing:
			t.play()
		case <-t.presentWorker.Changed():
			t.attachAnswers()
			if t.past == nil && t.present.Forecast != nil {
				t.timeouts = nil
			}
		case <-t.pastWorker.Changed():
			if _, complete := t.pastWorker.Answers(); complete {
				t.timeouts = nil
			}
		case <-t.timeouts:
			t.timeouts = nil
		}
		if t.timeouts == nil {
			t.Show(t.frame())
		}
	}
}

func (t *timeline) say(l model.Level, text string) { t.notices.Add(time.Now().UnixMilli(), l, text) }

// explainInitialBreakpoints shows hints about the breakpoints that were loaded from flags and
// files. For example, it warns if a breakpoint consists of just a method name, because that name
// will be matched as plain text.
func (t *timeline) explainInitialBreakpoints() {
	for _, b := range t.Breakpoints.List() {
		if method := query.MethodNamed(b.When, t.Breakpoints.Methods()); method != "" && !b.Off {
			t.say(model.Warn, "text breakpoint; did you mean method="+method+"?")
		} else if note := query.StopNote(b.When); note != "" {
			t.say(model.Info, note)
		}
	}
}

// setPresent handles a new live frame.
func (t *timeline) setPresent(f model.Frame) {
	was := t.present
	f.Attention = was.Attention // until attachAnswers has compared it with the next
	if t.Brokers != nil {
		t.Brokers.See(&f)
		f.Asking = cmp.Or(was.Asking, new(t.Brokers.Status()))
	}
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
			t.hit(query.RecordAt(&f.History, n))
		}
	}
	t.submitPresent()
	isNewStop := f.Run == model.Paused && f.At != nil && f.Position != was.Position
	if isNewStop && t.past == nil && t.timeouts == nil && t.present.Forecast == nil {
		t.timeouts = time.After(detailTimeout)
	}
}

// takeAnswers updates the broker polling status and resubmits the present for analysis with the
// brokers' latest responses.
func (t *timeline) takeAnswers() {
	was, is := t.present.Asking, t.Brokers.Status()
	if is.Problem != "" && is.Problem != was.Problem && t.present.Mode != model.LabMode { // there, the operator has caused it
		t.say(model.Warn, is.Problem)
	}
	t.present.Asking = &is
	t.submitPresent()
}

func (t *timeline) askBrokers(on bool) {
	switch {
	case t.Brokers == nil:
		t.say(model.Warn, "brokers can't be queried here")
		return
	case on:
		t.say(model.Info, "now querying brokers (read-only)")
	default:
		t.say(model.Info, "stopped querying brokers")
	}
	t.Brokers.Switch(on)
}

// submitPresent submits the latest live frame for analysis. While the dashboard shows the past, it
// requests only findings, not inspections or explanations.
func (t *timeline) submitPresent() {
	if t.present.Mode.Replays() {
		return
	}
	subjects := t.subjects
	if t.past != nil {
		subjects = analysis.Subjects{}
	}
	t.presentWorker.Submit(new(t.present), subjects)
	t.attachAnswers()
}

// submit requests a new analysis from the workers. It is called when the dashboard moves to a
// different point in time or the operator's selection changes.
func (t *timeline) submit() {
	if t.past != nil {
		t.pastWorker.Submit(t.past, t.subjects)
		if t.timeouts == nil {
			t.timeouts = time.After(detailTimeout)
		}
	}
	t.submitPresent()
}

// attachAnswers attaches the worker's results to the live frame and checks new findings against the
// breakpoints.
func (t *timeline) attachAnswers() {
	was := t.present.Attention
	answers, _ := t.presentWorker.Answers()
	answers.Attach(&t.present)
	if is := answers.Attention; is != was && was != nil && t.Breakpoints.List() != nil {
		for r := range appeared(was, is) {
			r.Number = t.present.History.End() - 1
			t.hit(r)
		}
	}
}

// preview passes the analysis worker for the displayed point in time to the callback. If no znodes
// were recorded for that time, it shows a warning instead.
func (t *timeline) preview(ask func(*analysis.Worker)) {
	switch {
	case t.past == nil:
		ask(t.presentWorker)
	case t.past.Past.NoZnodes:
		t.say(model.Warn, "there is no preview: "+analysis.ErrNoZnodes.Error())
	default:
		t.playing = nil
		ask(t.pastWorker)
	}
}

// hit checks r against the breakpoints and pauses the controller if one triggers. If kstate is only
// observing the controller and so can't pause it, the dashboard stops at r instead.
func (t *timeline) hit(r query.Record) {
	stop, logged := t.Breakpoints.Hit(r)
	for _, text := range logged {
		t.say(model.Info, text)
	}
	switch {
	case stop == "":
	case !t.present.Mode.Beside():
		t.Do(model.Pause{Why: stop, AtBreakpoint: true})
		t.say(model.Info, "stopped at "+stop)
	case t.past == nil:
		t.goTo(r.Number, stop)
		t.say(model.Info, "the dashboard stopped at "+stop+"; the cluster keeps running")
	}
}

// command handles c, or returns true if the caller should forward c to the live session.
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
		} else if note := query.StopNote(c.When); note != "" && !c.Remove {
			t.say(model.Info, note)
		}
	case model.Continue:
		if t.past == nil { // the screen may not have shown the present yet
			return c.Seen == nil || c.Seen.Past == nil
		}
		t.play()
	case model.KeepPaused:
		return true
	case model.AskBrokers:
		t.askBrokers(c.On)
	case model.Inspect:
		t.subjects.Inspect = c
		t.submit()
	case model.Explain:
		t.subjects.Explain = c.Subject
		t.submit()
	case model.PreviewElection:
		t.preview(func(w *analysis.Worker) { w.Preview(c) })
	case model.PreviewLeaders:
		t.preview(func(w *analysis.Worker) { w.PreviewLeaders(c) })
	case model.PreviewStep:
		t.presentWorker.PreviewStep(c)
	case model.PreviewDrop:
		t.presentWorker.PreviewDrop(c)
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
	case model.StepBy: // the screen had not shown the past yet
		t.command(model.Travel{Grain: c.Grain})
	case model.ChangePace:
		t.pace = t.pace.Changed(c)
		t.say(model.Info, "replay speed: "+t.pace.String())
	default:
		t.say(model.Warn, "nothing was done because you are viewing the history; press L to continue from here on a copy")
	}
}

// at returns the dashboard's position in the history as a record number. The dashboard shows the
// state just before that record.
func (t *timeline) at() int {
	if t.past == nil {
		return t.history.End()
	}
	return t.past.Past.Record
}

// end returns the latest position in h that the operator can move to.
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
		t.submit()
	}
}

// goTo makes the dashboard show the state just before record n, along with the given reason for stopping
// there. If the history is live and n is at or past its end, the dashboard returns to the present.
func (t *timeline) goTo(n int, why string) {
	h := t.history
	if n = min(max(n, h.First), t.end(h)); n == h.End() {
		t.past, t.playing, t.timeouts, t.history = nil, nil, nil, t.present.History
		t.submit()
		return
	}
	f := FrameAt(&t.present, h, n)
	if f == nil {
		t.say(model.Warn, "history is disabled; enable it with --history-size")
		return
	}
	t.past, f.StopReason = f, why
	t.submit()
}

// FrameAt returns a frame that shows the state just before record n of h. The frame has no
// findings. FrameAt returns nil if h stores no snapshots (see model.Moment).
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
	view := m.View
	if present.Mode.Beside() {
		view = h.WithDeletions(view, n)
	}
	return &model.Frame{Mode: present.Mode, ReadOnly: present.ReadOnly, Source: present.Source, Context: present.Context, ForkOf: present.ForkOf, Address: present.Address,
		Settings: settings, Resets: present.Resets, Doubts: present.Doubts, Summary: present.Summary,
		Now: r.At, Run: model.Paused, Position: notAStep + uint64(n), Connection: model.Connection{Connected: true}, Past: &model.Past{Record: n, Differs: differs, NoZnodes: m.Znodes == nil},
		View: view, Controller: m.Controller, Brokers: m.Brokers, Event: m.Event, Queue: m.Queue, QueueLen: m.QueueLen, Open: m.Open, Channels: m.Channels,
		At: r.Step, Origin: r.Origin, Edges: h.Edges(n), History: h}
}

func (t *timeline) frame() model.Frame {
	f := t.present
	if t.past != nil {
		past := *t.past.Past
		past.Behind, past.Present = t.end(f.History)-past.Record, new(f)
		f = *t.past
		f.Past, f.History, f.Pace, f.Journal, f.Scenario = &past, t.history, t.pace, t.present.Journal, t.present.Scenario
		answers, _ := t.pastWorker.Answers()
		answers.Attach(&f)
		if t.playing != nil {
			f.Run = model.Running
		}
	}
	f.Notices, f.Breakpoints = t.notices, t.Breakpoints.List()
	f.Methods = t.Breakpoints.Methods()
	return f
}
