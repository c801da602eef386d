package app

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/util/progress"
	"kstate/model"
)

// startCopyAt starts a lab on a copy of what a frame shows, without secrets. The lab ends with ctx.
func startCopyAt(ctx context.Context, now snapshotFunc, shown *model.Frame, opt TimeOptions) labCopy {
	snap, err := now(ctx)
	if err != nil {
		return labCopy{err: err}
	}
	o, err := forkPointOf(shown, snap.Fork().Znodes)
	if err != nil {
		return labCopy{err: err}
	}
	o.given = snap.Config.Settings
	r := o.startFork(ctx, opt)
	if warning := halfDeletedWarning(snap); warning != "" && o.fork == nil {
		r.level = model.Warn
		r.greeting = warning
	}
	r.recreate = func(ctx context.Context, breakpoints []model.Breakpoint) labCopy {
		same := *shown
		same.Breakpoints = breakpoints
		return startCopyAt(ctx, func(context.Context) (*state.Snapshot, error) { return snap, nil }, &same, opt)
	}
	switch {
	case !shown.Mode.Replays():
	case snap.Znodes.Find(model.TopicsPath) == nil:
		r.finalAttention = &model.Attention{Unknown: "the znodes of its last moment were not recorded"}
	default:
		r.finalAttention = new(analysis.Auditor).At(shown.Present(), analysis.Snapshot{Snapshot: *snap})
	}
	return r
}

// halfDeletedWarning is for a copy with a new controller. Its brokers have all logs, whatever the real ones have deleted.
func halfDeletedWarning(snap *state.Snapshot) string {
	suspects := slices.Sorted(maps.Keys(state.ClusterOf(snap).HalfDeleted()))
	if len(suspects) == 0 {
		return ""
	}
	return "this is a copy, which can't show data loss from an unfinished deletion of " + model.FirstOf(suspects, 3, ", ")
}

func (o *forkPoint) startFork(ctx context.Context, opt TimeOptions) labCopy {
	r := labCopy{forkedAt: o.record, forkedView: o.shown.View, breakpoints: o.shown.Breakpoints}
	r.level, r.greeting = o.greeting()
	l, err := o.start(ctx, opt)
	if err != nil {
		return labCopy{err: err}
	}
	context.AfterFunc(ctx, func() { _ = l.Close() }) // it has no recording that could fail
	if o.fork == nil {
		if !l.awaitTakeover(ctx) {
			r.greeting = "this is a copy, but its new controller cannot take over"
		}
		o.reproduceFailures(ctx, l.Cluster())
		o.copyBreakpoints(l.opt.Time.Breakpoints)
	}
	last, _ := l.Session().Frame(ctx)
	r.Screen, r.noticeSeq = withHistory(ctx, l.sessionScreen(), l.snapshot, l.timeOptions()), last.Notices.Seq()
	return r
}

func (o *forkPoint) greeting() (model.Level, string) {
	text := "this is a copy, paused before the same step; press F to inject a fault"
	switch {
	case o.forkErr != nil:
		text = "this copy has a new controller: " + o.forkErr.Error()
	case o.fork == nil:
		text = "this is a copy with simulated brokers and a new controller; = compares"
	case !o.startsPaused():
		text = "this is a copy with simulated brokers; press = to compare"
	case o.fork.Record < o.record:
		text = "this is a copy, paused before the step that was in progress"
	}
	if names := o.topicsWithoutConfigs(); names != nil { // they decide whether records are lost
		return model.Warn, "the journal has no settings for " + model.FirstOf(names, 3, ", ") + ", so defaults are used; " + text
	}
	return model.Info, text
}

// start starts the lab, which then owns the fork.
func (o *forkPoint) start(ctx context.Context, t TimeOptions) (l *Lab, err error) {
	origin := &model.ForkOrigin{Source: o.shown.Source, At: o.shown.Now}
	if o.shown.ForkOf != nil {
		origin.Source = o.shown.ForkOf.Source
	}
	opt := LabOptions{ForkOf: origin, Settings: o.shown.Settings, Given: o.given, KeepLeaders: true, Paused: o.startsPaused(),
		Time: TimeOptions{HistoryBytes: t.HistoryBytes, Breakpoints: &debugger.Breakpoints{}}}
	if t.labOptions != nil {
		opt.Cluster = t.labOptions()
	}
	if o.fork != nil {
		opt.forkPoint = o
		o.copyBreakpoints(opt.Time.Breakpoints)
	}
	if err = o.describe(ctx, &opt.Cluster); err == nil {
		l, err = StartLab(ctx, opt)
	}
	if err != nil && o.fork != nil {
		o.fork.Engine.Close()
	}
	return l, err
}

// describe says what the cluster of the copy is like.
func (o *forkPoint) describe(ctx context.Context, c *lab.Options) error {
	t, protocol := o.tree.Fork(), model.NoIBP
	if o.fork != nil {
		cfg := o.fork.Engine.Config()
		c.Listener, c.NoBrokers, protocol = cfg.InterBrokerListener, []int32{cfg.ID}, cfg.IBP
		t.Remove(model.BrokerIDPath(cfg.ID)) // no broker takes its place
	}
	f, _ := state.SnapshotOf(t, nil).WithoutSecrets()
	list, unreadable := labZnodes(ctx, f)
	if i := slices.IndexFunc(unreadable, func(path string) bool { return !strings.HasPrefix(path, model.ConfigBrokersPath) }); i >= 0 {
		return fmt.Errorf("permission denied on %s", unreadable[i])
	}
	logs := o.logs()
	setup := c.Setup
	c.Brokers, c.Znodes = 1, list
	c.Setup = func(id int32, s *broker.Settings) {
		if s.InterBrokerProtocol = protocol; setup != nil {
			setup(id, s)
		}
		s.Logs, s.LostLogs = logs.readable[id], logs.lost[id]
	}
	for _, b := range o.shown.Brokers {
		c.Spare = append(c.Spare, b.ID)
	}
	return nil
}

// reproduceFailures does what its failures say. The brokers' view shows what has come of it.
func (o *forkPoint) reproduceFailures(ctx context.Context, l *lab.Lab) {
	for _, c := range o.failureCommands() {
		if start, ok := c.(model.StartBroker); ok {
			go func() { _ = l.Cluster().Start(ctx, start.Broker) }() // as soon as it can register
		} else {
			_, _ = l.Operate(ctx, c)
		}
	}
}

func (o *forkPoint) copyBreakpoints(to *debugger.Breakpoints) {
	for _, b := range o.shown.Breakpoints {
		b.ID, b.Hits = 0, 0
		_ = to.Set(model.SetBreakpoint{Breakpoint: b}) // it is valid, and not saved
	}
}

// awaitTakeover waits until all brokers have answered a new controller. It is false if that reports an
// error instead, or takes more than a minute.
func (l *Lab) awaitTakeover(ctx context.Context) bool {
	s := l.Session()
	ctx, cancel := l.clock.WithTimeout(ctx, time.Minute)
	defer cancel()
	task := progress.Begin(ctx, "starting a new controller", progress.Steps)
	defer task.End()
	var telling *progress.Task
	defer func() { telling.End() }()
	for {
		f, err := s.Frame(ctx)
		if err != nil || slices.ContainsFunc(f.Notices, func(n model.Notice) bool { return n.Level == model.Error }) {
			return false
		}
		task.Set(int(f.Position)-1, 0)
		if f.Position > 1 && f.At == nil {
			told := countCaughtUp(&f)
			if told == len(f.Channels) {
				return true
			}
			if telling == nil {
				telling = progress.Begin(ctx, "notifying the brokers", progress.Brokers)
			}
			telling.Set(told, len(f.Channels))
		}
		select {
		case <-s.Frames():
		case <-ctx.Done():
		}
	}
}

// countCaughtUp counts the brokers that have answered all requests, or never will.
func countCaughtUp(f *model.Frame) (n int) {
	for _, c := range f.Channels {
		if c.Depth == 0 || c.Silent(f.Now) > 0 {
			n++
		}
	}
	return n
}

// isBetweenEvents reports whether the controller has no step to take.
func isBetweenEvents(f *model.Frame) bool { return f.At == nil }

// A labCopy holds a running simulated copy of a cluster, or the error that prevented it from starting.
type labCopy struct {
	Screen
	err       error
	stop      func()
	noticeSeq uint64 // the last of its notices that has been shown or skipped

	// The notice that the operator sees when the copy opens.
	greeting string
	level    model.Level

	// What the dashboard needs to compare the copy with the original.
	forkedAt       int              // see model.Frame
	forkedView     *model.View      // see model.Frame
	finalAttention *model.Attention // the findings at the end of a replay, whose frame has none

	// A reset calls recreate with the latest breakpoints, so that they survive it as in any lab.
	breakpoints []model.Breakpoint
	recreate    func(context.Context, []model.Breakpoint) labCopy
}
