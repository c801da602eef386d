package app

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/lab"
	"kstate/internal/ops/migrate"
	"kstate/model"
)

// Screen is what a dashboard needs.
type Screen struct {
	Frames <-chan model.Frame  // only the newest is kept
	Do     func(model.Command) // returns at once
}

// rehearsals shows a cluster, or on request a lab that is a copy of it. The cluster goes on meanwhile.
type rehearsals struct {
	live Screen
	now  snapshot
	time TimeOptions
	out  chan model.Frame

	last    model.Frame // of the cluster
	copy    rehearsal   // zero if the cluster is shown
	resets  int         // how often a copy was made again
	copying bool
	copied  chan rehearsal

	notices  model.Notices // of both, numbered anew
	seenLive uint64
}

// rehearsal is a running copy, or why there is none.
type rehearsal struct {
	Screen
	stop        func()
	seen        uint64 // the newest of its notices
	greeting    string
	level       model.Level                        // of the greeting
	from        int                                // see Frame.ForkedAt
	view        *model.View                        // see Frame.ForkedView
	ending      *model.Attention                   // of a replay's last moment, whose frame has none
	breakpoints []model.Breakpoint                 // they survive a reset, as in any lab
	again       func([]model.Breakpoint) rehearsal // makes it once more, with those
	err         error
}

const commandsWaiting = 1024

// TimeOptions are for looking back and for breakpoints. The zero value keeps no past.
type TimeOptions struct {
	HistoryBytes int64
	Breakpoints  *debugger.Breakpoints
	start        model.LookAt       // see timeline.Options
	like         func() lab.Options // of a lab: what its copies keep of it
}

// sender gives commands to a goroutine that runs until ctx ends.
func sender(ctx context.Context) (<-chan model.Command, func(model.Command)) {
	commands := make(chan model.Command, commandsWaiting)
	return commands, func(c model.Command) {
		select {
		case commands <- c:
		case <-ctx.Done():
		}
	}
}

// withPast lets a screen look back.
func withPast(ctx context.Context, s Screen, now snapshot, opt TimeOptions) Screen {
	out := make(chan model.Frame, 1)
	commands, do := sender(ctx)
	go func() {
		defer close(out)
		timeline.Run(ctx, timeline.Options{Frames: s.Frames, Do: s.Do, Commands: commands, Show: func(f model.Frame) { replace(out, f) },
			Breakpoints: cmp.Or(opt.Breakpoints, &debugger.Breakpoints{}), Start: opt.start, Migration: migrate.SummaryByZnodes,
			Config: func() state.Config { _, c, _ := now(ctx); return cmp.Or(c, state.DefaultConfig()) }})
	}()
	return Screen{out, do}
}

// withTime lets a screen look back, and go on from any moment on a copy.
func withTime(ctx context.Context, s Screen, now snapshot, opt TimeOptions) Screen {
	r := &rehearsals{live: withPast(ctx, s, now, opt), now: now, time: opt, out: make(chan model.Frame, 1), copied: make(chan rehearsal, 1)}
	commands, do := sender(ctx)
	go r.run(ctx, commands)
	return Screen{r.out, do}
}

func (r *rehearsals) run(ctx context.Context, commands <-chan model.Command) {
	defer close(r.out)
	for {
		select {
		case <-ctx.Done():
			return
		case f, open := <-r.live.Frames:
			if !open {
				return
			}
			if r.last = f; r.copy.Frames == nil {
				r.show(f, &r.seenLive)
			} else if f.Mode == model.ControlMode { // a real cluster depends on it
				var news model.Notices
				news.Take(f.Notices, &r.seenLive)
				for _, n := range news {
					r.note(n.Level, "the real controller: "+n.Text)
				}
			}
		case f, open := <-r.copy.Frames:
			if !open {
				return
			}
			f.Original, f.ForkedAt, f.ForkedView = new(*r.last.Present()), r.copy.from, r.copy.view
			f.Original.Attention = cmp.Or(f.Original.Attention, r.copy.ending)
			r.copy.breakpoints = f.Breakpoints
			r.show(f, &r.copy.seen)
		case r.copy = <-r.copied:
			if r.copying = false; r.copy.err != nil {
				r.say(model.Error, "the cluster could not be copied: "+r.copy.err.Error())
			} else {
				r.note(r.copy.level, r.copy.greeting)
			}
		case c := <-commands:
			r.command(ctx, c)
		}
	}
}

func (r *rehearsals) command(ctx context.Context, c model.Command) {
	want, switches := c.(model.Rehearse)
	_, resets := c.(model.ResetLab)
	switch inLab := r.copy.Frames != nil; {
	case r.copying: // the operator may think that this is the lab already
		r.say(model.Warn, "nothing was done: the cluster is still being copied")
	case resets && inLab: // the lab's own reset would bring a new controller, and repair the brokers
		old := r.copy
		old.stop()
		r.resets++
		r.startCopy(func() rehearsal { return old.again(old.breakpoints) })
	case !switches && inLab:
		r.copy.Do(c)
	case !switches:
		r.live.Do(c)
	case want.On == inLab:
	case inLab:
		r.copy.stop()
		r.copy = rehearsal{}
		r.say(model.Info, "the copy is thrown away")
	default:
		shown := r.last
		r.startCopy(func() rehearsal { return rehearse(ctx, r.now, &shown, r.time) })
	}
}

func (r *rehearsals) startCopy(copier func() rehearsal) {
	r.copy, r.copying = rehearsal{}, true
	r.say(model.Info, "copying the cluster into the lab ...")
	go func() { r.copied <- copier() }()
}

func (r *rehearsals) show(f model.Frame, seen *uint64) {
	r.notices.Take(f.Notices, seen)
	f.Notices, f.Resets = r.notices, f.Resets+r.resets
	replace(r.out, f)
}

func (r *rehearsals) note(l model.Level, text string) { r.notices.Add(time.Now().UnixMilli(), l, text) }

// say shows the live cluster with a notice.
func (r *rehearsals) say(l model.Level, text string) {
	r.note(l, text)
	r.show(r.last, &r.seenLive)
}

// ForkName is the name of a copy on the screen. If the line is too narrow, the screen leaves out the
// address but keeps the rest (ui/status.go).
func ForkName(address string, at time.Time) string {
	return fmt.Sprintf("FORK of %s at %s", address, at.UTC().Format("2006-01-02 15:04:05Z"))
}
