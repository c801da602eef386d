package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/lab"
	"kstate/internal/whatif"
	"kstate/model"
)

// Screen is what a dashboard needs.
type Screen struct {
	Frames <-chan model.Frame  // only the newest is kept
	Do     func(model.Command) // returns at once
}

// rehearsals shows an observed cluster, or on request a lab that is a copy of it. The cluster is
// still observed meanwhile.
type rehearsals struct {
	live Screen
	now  snapshot
	out  chan model.Frame

	last    model.Frame // of the cluster
	copy    rehearsal   // zero if the cluster is shown
	copying bool
	copied  chan rehearsal

	notices  []model.Notice // of both, numbered anew
	seenLive uint64
}

// rehearsal is a running copy, or why there is none.
type rehearsal struct {
	Screen
	stop func()
	seen uint64 // the newest of its notices
	err  error
}

const (
	commandsWaiting = 1024
	noticesKept     = 8
)

// withRehearsals adds the command Rehearse to the screen of an observed cluster.
func withRehearsals(ctx context.Context, live Screen, now snapshot) Screen {
	r := &rehearsals{live: live, now: now, out: make(chan model.Frame, 1), copied: make(chan rehearsal, 1)}
	commands := make(chan model.Command, commandsWaiting)
	go r.run(ctx, commands)
	return Screen{r.out, func(c model.Command) {
		select {
		case commands <- c:
		case <-ctx.Done():
		}
	}}
}

func (r *rehearsals) run(ctx context.Context, commands <-chan model.Command) {
	defer close(r.out)
	for {
		select {
		case f, open := <-r.live.Frames:
			if !open {
				return
			}
			if r.last = f; r.copy.Frames == nil {
				r.show(f, &r.seenLive)
			}
		case f, open := <-r.copy.Frames:
			if !open {
				return
			}
			f.Rehearsal = true
			r.show(f, &r.copy.seen)
		case r.copy = <-r.copied:
			if r.copying = false; r.copy.err != nil {
				r.say(model.Error, "the cluster could not be copied: "+r.copy.err.Error())
			} else {
				r.note(model.Info, "this is a copy with simulated brokers; kstate is its new controller")
			}
		case c := <-commands:
			r.command(ctx, c)
		}
	}
}

func (r *rehearsals) command(ctx context.Context, c model.Command) {
	want, switches := c.(model.Rehearse)
	switch inLab := r.copy.Frames != nil; {
	case r.copying: // the operator may think that this is the lab already
		r.say(model.Warn, "nothing was done: the cluster is still being copied")
	case !switches && inLab:
		r.copy.Do(c)
	case !switches:
		r.live.Do(c)
	case want.On == inLab:
	case inLab:
		r.copy.stop()
		r.copy = rehearsal{}
		r.say(model.Info, "this is the live cluster again")
	default:
		r.copying = true
		r.say(model.Info, "copying the cluster into the lab ...")
		source := r.last.Source
		go func() { r.copied <- rehearse(ctx, r.now, source) }()
	}
}

func (r *rehearsals) show(f model.Frame, seen *uint64) {
	for _, n := range f.Notices {
		if n.Seq > *seen {
			*seen = n.Seq
			r.note(n.Level, n.Text)
		}
	}
	f.Notices = r.notices
	replace(r.out, f)
}

func (r *rehearsals) note(l model.Level, text string) {
	n := model.Notice{Seq: 1, At: time.Now().UnixMilli(), Level: l, Text: text}
	if k := len(r.notices); k > 0 {
		n.Seq += r.notices[k-1].Seq
	}
	r.notices = append(slices.Clip(r.notices[max(0, len(r.notices)-noticesKept):]), n)
}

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

// rehearse starts a lab on a copy without secrets. It waits until the controller has read it, so that
// the operator's selection is still there.
func rehearse(ctx context.Context, now snapshot, source string) rehearsal {
	t, config, err := now(ctx)
	if err != nil {
		return rehearsal{err: err}
	}
	f := whatif.FileOf(t, config)
	f.DropSecrets()
	for i := range f.Znodes {
		if z := &f.Znodes[i]; z.Error != "" && !strings.HasPrefix(z.Path, model.ConfigBrokersPath) {
			return rehearsal{err: fmt.Errorf("kstate may not read %s", z.Path)}
		}
	}
	ctx, stop := context.WithCancel(ctx)
	l, err := StartLab(ctx, LabOptions{Cluster: lab.Options{Brokers: 1, Znodes: LabZnodes(f)}, Source: ForkName(source, time.Now()), KeepLeaders: true})
	if err != nil {
		stop()
		return rehearsal{err: err}
	}
	context.AfterFunc(ctx, func() { _ = l.Close() }) // it has no recording that could fail
	s := l.Screen(ctx)
	for f := range s.Frames {
		if f.Position > 1 && (f.Event == nil || f.Event.Seq > 1) {
			break
		}
	}
	return rehearsal{Screen: s, stop: stop}
}
