package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/debugger"
	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/tree"
	"kstate/internal/whatif"
	"kstate/model"
)

// rehearse starts a lab on a copy of what a frame shows, without secrets.
func rehearse(ctx context.Context, now snapshot, shown *model.Frame, opt TimeOptions) rehearsal {
	t, _, err := now(ctx)
	if err != nil {
		return rehearsal{err: err}
	}
	o, err := originOf(shown, t)
	if err != nil {
		return rehearsal{err: err}
	}
	greeting := o.greeting()
	ctx, stop := context.WithCancel(ctx)
	l, err := o.start(ctx, opt)
	if err != nil {
		stop()
		return rehearsal{err: err}
	}
	context.AfterFunc(ctx, func() { _ = l.Close() }) // it has no recording that could fail
	if o.fork == nil {
		if !awaitTakeover(ctx, l.Session()) {
			greeting = "this is a copy, but its new controller cannot take over"
		}
		o.breakBrokers(ctx, l.Cluster())
		o.copyBreakpoints(l.opt.Time.Breakpoints)
	}
	last, _ := l.Session().Look(ctx)
	return rehearsal{Screen: withPast(ctx, l.present(ctx), l.snapshot, l.opt.Time), stop: stop, greeting: greeting, from: o.record, seen: last.Notices.Seq()}
}

func (o *origin) greeting() string {
	switch {
	case o.noFork != nil:
		return "this copy has a new controller: " + o.noFork.Error()
	case o.fork == nil:
		return "this is a copy with simulated brokers and a new controller; = compares"
	case !o.paused():
		return "this is a copy with simulated brokers; = compares"
	case o.fork.Record < o.record:
		return "this is a copy, paused before the step that was under way"
	}
	return "this is a copy, paused before the same step; F answers it differently"
}

// start starts the lab, which then owns the fork.
func (o *origin) start(ctx context.Context, t TimeOptions) (l *Lab, err error) {
	source, _, _ := strings.Cut(strings.TrimPrefix(o.shown.Source, "FORK of "), " at ")
	opt := LabOptions{Source: ForkName(source, time.UnixMilli(o.shown.Now)), Settings: o.shown.Settings, KeepLeaders: true, Paused: o.paused(),
		Time: TimeOptions{HistoryBytes: t.HistoryBytes, Breakpoints: &debugger.Breakpoints{}}}
	if t.like != nil {
		opt.Cluster = t.like()
	}
	if o.fork != nil {
		opt.origin = o
		o.copyBreakpoints(opt.Time.Breakpoints)
	}
	if err = o.describe(&opt.Cluster); err == nil {
		l, err = StartLab(ctx, opt)
	}
	if err != nil && o.fork != nil {
		o.fork.Engine.Close()
	}
	return l, err
}

// describe says what the cluster of the copy is like.
func (o *origin) describe(c *lab.Options) error {
	t, protocol := o.tree.Fork(), model.NoIBP
	if o.fork != nil {
		cfg := o.fork.Engine.Config()
		c.Listener, c.NoBrokers, protocol = cfg.InterBrokerListener, []int32{cfg.ID}, cfg.IBP
		t.Remove(model.BrokerIDPath(cfg.ID)) // no broker takes its place
	}
	f := whatif.FileOf(t, tree.Config{})
	f.DropSecrets()
	for i := range f.Znodes {
		if z := &f.Znodes[i]; z.Error != "" && !strings.HasPrefix(z.Path, model.ConfigBrokersPath) {
			return fmt.Errorf("kstate may not read %s", z.Path)
		}
	}
	logs, setup := o.logs(), c.Setup
	c.Brokers, c.Znodes = 1, LabZnodes(f)
	c.Setup = func(id int32, s *broker.Settings) {
		if s.InterBrokerProtocol = protocol; setup != nil {
			setup(id, s)
		}
		s.Logs = logs[id]
	}
	for _, b := range o.shown.Brokers {
		c.Spare = append(c.Spare, b.ID)
	}
	return nil
}

// breakBrokers does what its failures say. The brokers' view shows what has come of it.
func (o *origin) breakBrokers(ctx context.Context, l *lab.Lab) {
	for _, c := range o.failures() {
		if start, ok := c.(model.StartBroker); ok {
			go func() { _ = l.Cluster().Start(ctx, start.Broker) }() // as soon as it can register
		} else {
			_, _ = l.Operate(ctx, c)
		}
	}
}

func (o *origin) copyBreakpoints(to *debugger.Breakpoints) {
	for _, b := range o.shown.Breakpoints {
		b.ID, b.Hits = 0, 0
		_ = to.Set(model.SetBreakpoint{Breakpoint: b}) // it is valid, and not saved
	}
}

// awaitTakeover waits until all brokers have answered a new controller. It is false if that reports an
// error instead, or takes more than a minute.
func awaitTakeover(ctx context.Context, s *debugger.Session) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		f, err := s.Look(ctx)
		if err != nil || slices.ContainsFunc(f.Notices, func(n model.Notice) bool { return n.Level == model.Error }) {
			return false
		}
		if f.Position > 1 && f.At == nil && !slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 && c.Silent(f.Now) == 0 }) {
			return true
		}
		select {
		case <-s.Frames():
		case <-ctx.Done():
		}
	}
}
