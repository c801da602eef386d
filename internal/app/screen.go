package app

import (
	"cmp"
	"context"
	"runtime/debug"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/analysis"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/timeline"
	"kstate/internal/lab"
	"kstate/internal/util/progress"
	"kstate/model"
)

// A Screen connects a dashboard to a running mode. It delivers frames and accepts commands.
type Screen struct {
	Frames <-chan model.Frame  // only the newest is kept
	Do     func(model.Command) // returns at once
}

// A forkSwitch switches the dashboard between a cluster and a simulated copy of it. The original
// cluster keeps running while the copy is shown.
type forkSwitch struct {
	live     Screen
	snapshot snapshotFunc
	opt      TimeOptions
	out      chan model.Frame

	last   model.Frame  // of the cluster
	fork   labCopy      // zero if the cluster is shown
	resets int          // how often a copy was made again
	making *pendingCopy // nil unless a copy is being made

	notices  model.Notices // of both, numbered anew
	seenLive uint64
}

// pendingCopy tracks a simulated copy that is still being created in the background.
type pendingCopy struct {
	cancel   func()
	status   string
	progress chan progress.Status // only the newest is kept
	done     chan labCopy
}

// A labCopy holds a running simulated copy of a cluster, or the error that prevented it from starting.
type labCopy struct {
	Screen
	stop        func()
	seen        uint64 // the newest of its notices
	greeting    string
	level       model.Level                                       // of the greeting
	from        int                                               // see Frame.ForkedAt
	view        *model.View                                       // see Frame.ForkedView
	ending      *model.Attention                                  // of a replay's last moment, whose frame has none
	breakpoints []model.Breakpoint                                // they survive a reset, as in any lab
	again       func(context.Context, []model.Breakpoint) labCopy // makes it once more, with those
	err         error
}

const commandsWaiting = 1024

// TimeOptions configures history browsing and breakpoints. With the zero value, no history is kept.
type TimeOptions struct {
	HistoryBytes     int64
	Breakpoints      *debugger.Breakpoints
	start            model.LookAt                      // see timeline.Options
	labOptions       func() lab.Options                // of a lab: what its copies keep of it
	controllerConfig func() engine.Config              // nil unless the controller is kstate's own, and runs
	disk             func(broker int32) []model.LogDir // of a lab
	poller           *analysis.Poller                  // nil if they can't be asked
	beforePolling    func(context.Context)             // of a lab: waits until it is worth it
	decode           analysis.Decoder                  // of an observer
	onDiagnosed      func()                            // is called with each frame whose findings are complete; may be nil
}

// newCommandQueue gives commands to a goroutine that runs until ctx ends.
func newCommandQueue(ctx context.Context) (<-chan model.Command, func(model.Command)) {
	commands := make(chan model.Command, commandsWaiting)
	return commands, func(c model.Command) {
		select {
		case commands <- c:
		case <-ctx.Done():
		}
	}
}

// sendLatest sends a value in place of one that nobody took. The channel has room for one, and no other
// sender.
func sendLatest[T any](c chan T, v T) {
	select {
	case <-c:
	default:
	}
	c <- v
}

// withHistory lets a screen look back, and adds findings and the other answers to its frames.
func withHistory(ctx context.Context, s Screen, now snapshotFunc, opt TimeOptions) Screen {
	out := make(chan model.Frame, 1)
	commands, do := newCommandQueue(ctx)
	if opt.poller != nil {
		opt.poller.Decode = opt.decode
		go func() {
			if opt.beforePolling != nil {
				opt.beforePolling(ctx)
			}
			opt.poller.Run(ctx, func() (*state.Snapshot, error) { return now(ctx) })
		}()
	}
	present := func() analysis.Snapshot {
		snap, err := now(ctx)
		if err == nil && opt.poller != nil {
			snap = snap.WithAnswers(opt.poller.Answers())
		}
		s := analysis.Snapshot{Snapshot: *cmp.Or(snap, state.NewSnapshot("")), Err: err, Disk: opt.disk, Decode: opt.decode}
		if opt.controllerConfig != nil {
			s.Controller = opt.controllerConfig()
		}
		return s
	}
	show := func(f model.Frame) {
		sendLatest(out, f)
		if a := f.Present().Attention; a != nil && !a.Trying && opt.onDiagnosed != nil {
			opt.onDiagnosed()
		}
	}
	go func() {
		defer close(out)
		timeline.Run(ctx, timeline.Options{Frames: s.Frames, Do: s.Do, Commands: commands, Show: show,
			Breakpoints: cmp.Or(opt.Breakpoints, &debugger.Breakpoints{}), Start: opt.start, Snapshot: present, Brokers: opt.poller})
	}()
	return Screen{out, do}
}

// withForks lets a screen look back, and go on from any moment on a copy.
func withForks(ctx context.Context, s Screen, now snapshotFunc, opt TimeOptions) Screen {
	r := &forkSwitch{live: withHistory(ctx, s, now, opt), snapshot: now, opt: opt, out: make(chan model.Frame, 1)}
	commands, do := newCommandQueue(ctx)
	go r.run(ctx, commands)
	return Screen{r.out, do}
}

func (r *forkSwitch) run(ctx context.Context, commands <-chan model.Command) {
	defer close(r.out)
	for {
		making := cmp.Or(r.making, &pendingCopy{})
		select {
		case <-ctx.Done():
			return
		case f, open := <-r.live.Frames:
			if !open {
				return
			}
			if r.last = f; r.fork.Frames == nil {
				r.show(f, &r.seenLive)
			} else if f.Mode == model.ControlMode { // a real cluster depends on it
				var news model.Notices
				news.Take(f.Notices, &r.seenLive)
				for _, n := range news {
					r.note(n.Level, "the real controller: "+n.Text)
				}
			}
		case f, open := <-r.fork.Frames:
			if !open {
				return
			}
			f.Original, f.ForkedAt, f.ForkedView = new(*r.last.Present()), r.fork.from, r.fork.view
			f.Original.Attention = cmp.Or(f.Original.Attention, r.fork.ending)
			r.fork.breakpoints = f.Breakpoints
			r.show(f, &r.fork.seen)
		case s := <-making.progress:
			making.status = s.String()
			r.show(r.last, &r.seenLive)
		case r.fork = <-making.done:
			if r.making, r.fork.stop = nil, making.cancel; r.fork.err != nil {
				making.cancel()
				r.say(model.Error, "the cluster could not be copied: "+r.fork.err.Error())
			} else {
				r.note(r.fork.level, r.fork.greeting)
			}
		case c := <-commands:
			r.command(ctx, c)
		}
	}
}

func (r *forkSwitch) command(ctx context.Context, c model.Command) {
	want, switches := c.(model.Rehearse)
	_, resets := c.(model.ResetLab)
	_, keeps := c.(model.KeepPaused)
	switch inLab := r.fork.Frames != nil; {
	case keeps:
		r.live.Do(c)
	case r.making != nil && switches && !want.On:
		r.making.cancel()
		r.making = nil
		r.say(model.Info, "the copy was cancelled")
	case r.making != nil: // the operator may think that this is the lab already
		r.say(model.Warn, "nothing was done: the cluster is still being copied")
	case resets && inLab: // the lab's own reset would bring a new controller, and repair the brokers
		old := r.fork
		old.stop()
		r.resets++
		r.switchTo(ctx, func(ctx context.Context) labCopy { return old.again(ctx, old.breakpoints) })
	case !switches && inLab:
		r.fork.Do(c)
	case !switches:
		r.live.Do(c)
	case want.On == inLab:
	case inLab:
		r.fork.stop()
		r.fork = labCopy{}
		r.say(model.Info, "the copy was discarded")
	default:
		shown := r.last
		r.switchTo(ctx, func(ctx context.Context) labCopy { return startCopyAt(ctx, r.snapshot, &shown, r.opt) })
	}
}

// switchTo makes a copy in the background. The copy ends with the context that copier gets.
func (r *forkSwitch) switchTo(ctx context.Context, copier func(context.Context) labCopy) {
	m := &pendingCopy{status: "preparing", progress: make(chan progress.Status, 1), done: make(chan labCopy, 1)}
	ctx, m.cancel = context.WithCancel(progress.With(ctx, &progress.Board{Show: func(s progress.Status, busy bool) {
		if busy {
			sendLatest(m.progress, s)
		}
	}}))
	r.fork, r.making = labCopy{}, m
	r.show(r.last, &r.seenLive)
	go func() {
		m.done <- copier(ctx)
		context.AfterFunc(ctx, func() { time.AfterFunc(forkLingers, debug.FreeOSMemory) })
	}()
}

// forkLingers is how long after its end a copy may still be held by a frame or a timer. An observer makes
// so little garbage that its memory would then stay taken for minutes.
const forkLingers = 3 * time.Second

func (r *forkSwitch) show(f model.Frame, seen *uint64) {
	r.notices.Take(f.Notices, seen)
	f.Notices, f.Resets = r.notices, f.Resets+r.resets
	if r.making != nil {
		f.Copying = r.making.status
	}
	sendLatest(r.out, f)
}

func (r *forkSwitch) note(l model.Level, text string) { r.notices.Add(time.Now().UnixMilli(), l, text) }

// say shows the live cluster with a notice.
func (r *forkSwitch) say(l model.Level, text string) {
	r.note(l, text)
	r.show(r.last, &r.seenLive)
}
