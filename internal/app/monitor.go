package app

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/ops/migrate"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/zkwatch"
)

// snapshot returns a cluster's znodes as they are now, and the settings that they don't show. It
// reads nothing from ZooKeeper.
type snapshot func(context.Context) (znodes.Tree, state.Config, error)

// try tries the advice of an explanation on a copy.
func (now snapshot) try(e *model.Explanation) {
	if t, config, err := now(context.Background()); err == nil {
		whatif.Try(whatif.FileOf(t, config), e)
	}
}

// errLoading is the error of a snapshot that is not complete yet.
var errLoading = errors.New("kstate is still reading the cluster")

const (
	lookPause = 100 * time.Millisecond // the shortest time between two looks at a cluster
	lookShare = 3                      // a pause is that many times as long as the look before it
	maxPause  = 2 * time.Second
	// tryTimeout is how long findings wait for their remedies, so that both usually appear together.
	tryTimeout = 200 * time.Millisecond
)

// withFindings passes frames on, with what needs attention. That is worked out beside them, so it never
// delays a frame. The channel is closed when in is, or when ctx ends.
func withFindings(ctx context.Context, in <-chan model.Frame, now snapshot) <-chan model.Frame {
	ctx, cancel := context.WithCancel(ctx)
	out, work, news := make(chan model.Frame, 1), make(chan model.Frame, 1), make(chan *model.Attention, 1)
	go monitor(ctx, work, now, news)
	go func() {
		defer close(out)
		defer cancel()
		var f model.Frame
		var a *model.Attention
		for open := true; ; {
			select {
			case <-ctx.Done():
				return
			case a = <-news:
			case f, open = <-in:
				if !open {
					return
				}
				replace(work, f)
			}
			f.Attention = a
			replace(out, f)
		}
	}()
	return out
}

// replace sends a value in place of one that nobody took. The channel has room for one, and no other
// sender.
func replace[T any](c chan T, v T) {
	select {
	case <-c:
	default:
	}
	c <- v
}

// monitor looks at the cluster after frames, and reports what has changed.
func monitor(ctx context.Context, frames <-chan model.Frame, now snapshot, news chan *model.Attention) {
	m := whatif.Monitor{Migration: migrate.SummaryByZnodes}
	for {
		var f model.Frame
		select {
		case <-ctx.Done():
			return
		case f = <-frames:
		}
		if f.Progress != nil {
			continue
		}
		began := time.Now()
		switch t, config, err := now(ctx); {
		case errors.Is(err, errLoading):
		case err != nil:
			m = whatif.Monitor{Migration: migrate.SummaryByZnodes}
			replace(news, &model.Attention{Unknown: err.Error()})
		default:
			report(&m, m.Look(t, config, &f), news)
		}
		time.Sleep(min(max(lookPause, lookShare*time.Since(began)), maxPause))
	}
}

func report(m *whatif.Monitor, found *model.Attention, news chan *model.Attention) {
	if found == nil {
		return
	}
	tried := make(chan *model.Attention)
	go func() { tried <- m.Try() }()
	select {
	case a := <-tried:
		replace(news, a)
	case <-time.After(tryTimeout):
		replace(news, found)
		replace(news, <-tried)
	}
}

// mirrored keeps a copy of a cluster's znodes until ctx ends. It has a read-only connection of its own,
// so that it never delays a controller.
func mirrored(ctx context.Context, opt zkwatch.Options, cfg engine.Config) (snapshot, func() model.Znodes) {
	type picture struct {
		tree  znodes.Tree
		state error
	}
	var last atomic.Pointer[picture]
	t, current := znodes.New(), errLoading
	take := func(changes ...zkwatch.Change) {
		defer func() { last.Store(&picture{t.Fork(), current}) }()
		for i := range changes {
			switch c := &changes[i]; c.Mark {
			case zkwatch.Synced:
				current = nil
			case zkwatch.Lost:
				current = fmt.Errorf("kstate misses changes: %v", c.Err)
			default:
				t.Apply(new(c.Znode()))
			}
		}
	}
	take()
	go func() { take(zkwatch.Change{Mark: zkwatch.Lost, Err: mirror(ctx, opt, take)}) }()
	return func(context.Context) (znodes.Tree, state.Config, error) {
			p := *last.Load()
			return p.tree.Fork(), source.ControllerConfig(&cfg, &p.tree), p.state
		}, func() model.Znodes {
			if p := last.Load(); p.state == nil {
				return &p.tree
			}
			return nil
		}
}

// mirror passes on the changes of a cluster, and returns why that has ended.
func mirror(ctx context.Context, opt zkwatch.Options, take func(...zkwatch.Change)) error {
	opt.Gate = zkwatch.ReadOnly()
	conn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	m, err := conn.Mirror(zkwatch.MirrorOptions{})
	if err != nil {
		return err
	}
	defer m.Close()
	for changes := range m.Changes() {
		take(changes...)
	}
	return m.Err()
}
