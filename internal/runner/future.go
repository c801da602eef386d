package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/debugger"
	"kstate/internal/lab"
	"kstate/internal/timeline"
	"kstate/internal/whatif"
	"kstate/internal/znodes"
	"kstate/model"
)

// origin is where another future begins. A lab can't have the controller's memory, because its brokers
// are others. So a new controller takes over the znodes; see decision 015.
type origin struct {
	tree   znodes.Tree
	record int
	// causes make the event happen again in which the controller was. The tree is from before them.
	causes []model.Command
	step   model.Step // of that event, before which the lab pauses
	busy   bool       // the controller was at work
}

// originOf is that of a frame. present are the znodes of the present.
func originOf(f *model.Frame, present znodes.Tree) (o origin, err error) {
	h, at := f.History, f.History.End()
	moment := func(n int) (*model.Frame, *znodes.Tree) {
		if n == h.End() {
			return f, new(present.Fork())
		}
		if f := timeline.FrameAt(f, h, n); f != nil {
			return f, timeline.Znodes(f)
		}
		return nil, nil
	}
	if f.Past != nil {
		at = f.Past.Record
	}
	_, t := moment(at)
	if t == nil {
		return o, errors.New("this past has no znodes")
	}
	_, ends := f.At.(*model.End)
	if o = (origin{tree: *t, record: at, busy: f.At != nil && !ends && !f.Mode.Beside()}); !o.busy {
		return o, nil
	}
	begin, end := at, at
	for f.Event != nil && begin > h.First && (begin == h.End() || h.Record(begin).EventSeq == f.Event.Seq) {
		begin--
	}
	for end+1 < h.End() && h.Record(end+1).EventSeq != 0 {
		end++
	}
	before, base := moment(begin)
	if _, after := moment(end); base != nil && after != nil {
		if b, ok := before.At.(*model.Begin); ok {
			if o.causes = undoCause(b.Event.Event, before.View, base, after); o.causes != nil {
				o.tree, o.step = *base, f.At
			}
		}
	}
	return o, nil
}

// undoCause takes out of a tree what an event was about to find, and returns the commands that bring it
// back. known is the controller's memory before the event, and after are the znodes at its end.
func undoCause(e model.Event, known *model.View, t, after *znodes.Tree) (causes []model.Command) {
	switch e.(type) {
	case *model.TopicDeletion:
		for _, topic := range after.Make(model.DeleteTopicsPath).Names() {
			if !known.IsQueued(topic) && known.KnowsTopic(topic) {
				t.Remove(model.DeleteTopicPath(topic))
				causes = append(causes, model.DeleteTopic{Topic: topic})
			}
		}
	case *model.TopicChange:
		for topic, n := range after.Make(model.TopicsPath).Children() {
			if !known.KnowsTopic(topic) {
				t.Remove(model.TopicPath(topic))
				causes = append(causes, model.WriteZnode{Path: model.TopicPath(topic), Data: n.Data})
			}
		}
	case *model.BrokerChange:
		for _, b := range known.Brokers() {
			if path := model.BrokerIDPath(b.ID); after.Find(path) == nil {
				t.Apply(&model.Znode{Path: path, Data: model.EncodeBroker(&b, 5, -1, 0), Stat: model.Stat{EphemeralOwner: 1}})
				causes = append(causes, model.KillBroker{Broker: b.ID}, model.WriteZnode{Path: path, Delete: true})
			}
		}
		for _, name := range after.Make(model.BrokerIDsPath).Names() {
			if id, ok := model.ParseID(name); ok && known.Broker(id) == nil {
				t.Remove(model.BrokerIDPath(id))
				causes = append(causes, model.StartBroker{Broker: id})
			}
		}
	}
	return causes
}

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
	l, err := StartLab(ctx, LabOptions{Cluster: lab.Options{Brokers: 1, Znodes: LabZnodes(f)}, Source: ForkName(source, time.UnixMilli(shown.Now)),
		Settings: shown.Settings, KeepLeaders: true, Paused: o.busy && o.causes == nil, Time: TimeOptions{HistoryBytes: opt.HistoryBytes}})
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
	return rehearsal{Screen: withPast(ctx, l.present(ctx), l.snapshot, l.opt.Time), stop: stop, greeting: greeting, from: o.record, seen: uint64(len(last.Notices))}
}

// reachLimit is how long a copy may take to come to its origin.
const reachLimit = time.Minute

// reach brings the lab's controller to the origin, and says where it is.
func (o *origin) reach(ctx context.Context, s *debugger.Session) (greeting string, err error) {
	ctx, cancel := context.WithTimeout(ctx, reachLimit)
	defer cancel()
	await := func(holds func(*model.Frame) bool) (f model.Frame) {
		for err == nil {
			if f, err = s.Look(ctx); err != nil || holds(&f) {
				break
			}
			select {
			case <-s.Frames():
			case <-ctx.Done():
			}
		}
		return f
	}
	switch {
	case !o.busy: // the operator's selection is kept if the controller knows it
		await(func(f *model.Frame) bool { return f.Position > 1 && (f.Event == nil || f.Event.Seq > 1) })
		return "this is a copy with simulated brokers and a new controller; = compares", err
	case o.causes == nil:
		return "this is a copy; its new controller takes over when you press space", nil
	}
	await(func(f *model.Frame) bool {
		return f.Position > 1 && f.At == nil && !slices.ContainsFunc(f.Channels, func(c model.Channel) bool { return c.Depth > 0 })
	})
	if err == nil {
		_, err = s.Carry(ctx, model.Sequence{Commands: append([]model.Command{model.Pause{}}, o.causes...)})
	}
	f := await(func(f *model.Frame) bool { return f.At != nil })
	if err == nil && f.At.String() != o.step.String() {
		s.Do(model.RunUntil{Step: model.Pattern(o.step.String())})
		from := f.Position
		f = await(func(f *model.Frame) bool { return f.Position > from && (f.Run == model.Paused || f.At == nil) })
	}
	if f.Run != model.Paused {
		s.Do(model.Continue{})
		return "this is a copy; the same cause has not led to the same step in it", err
	}
	return "this is a copy, paused before the same step; F answers it differently", err
}
