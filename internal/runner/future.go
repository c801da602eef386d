package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/debugger"
	"kstate/internal/lab"
	"kstate/internal/whatif"
	"kstate/model"
)

// rehearse starts a lab on a copy of what a frame shows, without secrets.
func rehearse(ctx context.Context, now snapshot, shown *model.Frame, opt TimeOptions) rehearsal {
	t, config, err := now(ctx)
	if err != nil {
		return rehearsal{err: err}
	}
	o, err := originOf(shown, t)
	if err != nil {
		return rehearsal{err: err}
	}
	f := whatif.FileOf(o.tree, config)
	f.DropSecrets()
	for i := range f.Znodes {
		if z := &f.Znodes[i]; z.Error != "" && !strings.HasPrefix(z.Path, model.ConfigBrokersPath) {
			return rehearsal{err: fmt.Errorf("kstate may not read %s", z.Path)}
		}
	}
	ctx, stop := context.WithCancel(ctx)
	source, _, _ := strings.Cut(strings.TrimPrefix(shown.Source, "FORK of "), " at ")
	l, err := StartLab(ctx, LabOptions{Cluster: lab.Options{Brokers: 1, Znodes: LabZnodes(f), Setup: lab.DisksOf(o.view)}, Source: ForkName(source, time.UnixMilli(shown.Now)),
		Settings: shown.Settings, KeepLeaders: true, Paused: o.waits(), Time: TimeOptions{HistoryBytes: opt.HistoryBytes}})
	if err != nil {
		stop()
		return rehearsal{err: err}
	}
	context.AfterFunc(ctx, func() { _ = l.Close() }) // it has no recording that could fail
	greeting, err := o.reach(ctx, l.Session())
	if err != nil {
		stop()
		return rehearsal{err: err}
	}
	for _, b := range shown.Breakpoints {
		b.ID, b.Hits = 0, 0
		_ = l.opt.Time.Breakpoints.Set(model.SetBreakpoint{Breakpoint: b}) // it is valid, and not saved
	}
	last, _ := l.Session().Look(ctx)
	return rehearsal{Screen: withPast(ctx, l.present(ctx), l.snapshot, l.opt.Time), stop: stop, greeting: greeting, from: o.record, seen: last.Notices.Seq()}
}

const (
	reachLimit = time.Minute // how long a copy may take to come to its origin
	// restLimit is for how many ms its controller must have rested before nothing more is expected.
	restLimit = 3000
)

// reach brings the lab's controller to the origin, and says where it is.
func (o *origin) reach(ctx context.Context, s *debugger.Session) (greeting string, err error) {
	ctx, cancel := context.WithTimeout(ctx, reachLimit)
	defer cancel()
	d := &driver{ctx: ctx, s: s}
	if o.waits() {
		d.carry(model.Sequence{Commands: o.failures})
		return "this is a copy; its new controller takes over when you press space", d.err
	}
	if !d.await(settled) {
		return "this is a copy, but its new controller cannot take over", d.err
	}
	o.redo(d)
	switch {
	case o.cause != nil:
	case d.differs(o.shown):
		return "this is a copy, but its new controller has other states; = compares", d.err
	default:
		return "this is a copy with simulated brokers and a new controller; = compares", d.err
	}
	for i := range o.passed + 1 {
		if d.carry(model.RunUntil{Step: o.step}); i == 0 {
			o.cause(s)
		}
		if !d.await(func(f *model.Frame) bool { return f.Run == model.Paused }) {
			d.carry(model.Continue{})
			return "this is a copy; the same cause has not led to the same step in it", d.err
		}
	}
	if d.differs(o.shown) {
		return "this is a copy, paused before the same step, but some states differ", d.err
	}
	return "this is a copy, paused before the same step; F answers it differently", d.err
}

// redo does what a takeover does not bring back.
func (o *origin) redo(d *driver) {
	d.carry(model.Sequence{Commands: o.failures})
	for _, move := range o.moves {
		d.carry(move)
	}
	for _, topic := range o.deletions {
		d.carry(model.WriteZnode{Path: model.DeleteTopicPath(topic)})
	}
	d.await(func(f *model.Frame) bool {
		return settled(f) && !slices.ContainsFunc(o.deletions, func(topic string) bool { return f.View.KnowsTopic(topic) && !f.View.IsQueued(topic) })
	})
	for _, topic := range o.unmarked {
		if d.err == nil && d.seen.View.IsQueued(topic) {
			d.carry(model.WriteZnode{Path: model.DeleteTopicPath(topic), Delete: true})
		}
	}
}

// settled tells that the controller has taken over, and that every broker has answered that can.
func settled(f *model.Frame) bool {
	return f.Position > 1 && f.At == nil && !slices.ContainsFunc(f.Channels, func(c model.Channel) bool {
		return c.Depth > 0 && c.Silent(f.Now) == 0 && slices.ContainsFunc(f.Brokers, func(b model.BrokerStatus) bool {
			return b.ID == c.Broker && b.State == model.BrokerLive && b.Behavior == ""
		})
	})
}

// driver steers a controller that has no screen yet. After an error it does nothing more.
type driver struct {
	ctx  context.Context
	s    *debugger.Session
	seen model.Frame // at the last look
	err  error
}

func (d *driver) carry(c model.Command) {
	if d.err == nil {
		_, d.err = d.s.Carry(d.ctx, c)
	}
}

// differs tells that the controller counts other states than the original did, if that is known.
func (d *driver) differs(original *model.View) bool {
	v := d.seen.View
	return v != nil && original != nil && (v.ReplicaCounts != original.ReplicaCounts || v.PartitionCounts != original.PartitionCounts)
}

// await is false if the controller has come to rest instead, or has reported an error.
func (d *driver) await(holds func(*model.Frame) bool) bool {
	f, since := &d.seen, model.Frame{}
	for d.err == nil {
		*f, d.err = d.s.Look(d.ctx)
		if slices.ContainsFunc(f.Notices, func(n model.Notice) bool { return n.Level == model.Error }) {
			return false
		}
		if d.err != nil || holds(f) {
			break
		}
		if f.Position != since.Position || !settled(f) {
			since = *f
		} else if f.Now-since.Now >= restLimit {
			return false
		}
		select {
		case <-d.s.Frames():
		case <-d.ctx.Done():
		}
	}
	return d.err == nil
}
