package debugger_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/model"
)

func (f *testSession) run() {
	ctx, cancel := context.WithCancel(context.Background())
	var loop sync.WaitGroup
	loop.Go(func() { f.Run(ctx) })
	loop.Go(func() {
		for {
			select {
			case x := <-f.Frames():
				f.mu.Lock()
				f.latest, f.arrivals = x, append(f.arrivals, time.Now())
				close(f.frameArrived)
				f.frameArrived = make(chan struct{})
				f.mu.Unlock()
			case <-ctx.Done():
				return
			}
		}
	})
	f.stop = func() { cancel(); loop.Wait() }
	f.t.Cleanup(f.stop)
}

func idle(f *model.Frame) bool   { return f.At == nil && f.QueueLen == 0 && f.Run != model.Waiting }
func paused(f *model.Frame) bool { return f.Run == model.Paused }

func TestPauseHoldsAndContinueRuns(t *testing.T) {
	o := newFakeCluster(2)
	f := startSession(t, o, o.sessionOptions())
	f.waitFor("the controller is up", isActiveAndIdle)
	f.Do(model.Pause{})
	x := f.waitFor("it is paused", paused)
	if x.StopReason == "" || x.At != nil {
		t.Errorf("paused for %q at %v", x.StopReason, x.At)
	}
	o.change(func() { o.createTopicLocked("late") })
	x = f.waitFor("the event is held", isPausedAtStep)
	if begin, ok := x.At.(*model.Begin); !ok || begin.Event.Event.String() != "TopicChange" {
		t.Fatalf("it holds at %v", x.At)
	}
	if x.View.KnowsTopic("late") {
		t.Error("a held event has done something")
	}
	f.Do(model.Continue{})
	x = f.waitFor("the topic is online", func(x *model.Frame) bool { return idle(x) && x.View.PartitionCounts[model.OnlinePartition] == 3 })
	if x.Run != model.Running || x.StopReason != "" {
		t.Errorf("%s %q", x.Run, x.StopReason)
	}
}

// Each grain holds at the steps of it and of coarser ones, and at no other. Transitions stand alone.
func TestStepsByGrain(t *testing.T) {
	t.Parallel()
	for _, grain := range []model.Grain{model.EventGrain, model.BatchGrain, model.TransitionGrain, model.IOGrain} {
		o := newFakeCluster(1)
		options := o.sessionOptions()
		options.Paused = true
		f := startSession(t, o, options)
		x := f.waitFor("it holds at the first step", isPausedAtStep)
		if _, ok := x.At.(*model.Begin); !ok || x.Position != 1 {
			t.Fatalf("it holds at %v, position %d", x.At, x.Position)
		}
		stops := map[model.Grain]int{}
		for range 30 {
			if x.At == nil {
				break
			}
			stops[x.At.Grain()]++
			at := x.Position
			f.Do(model.StepBy{Grain: grain, Position: at})
			x = f.waitFor("it holds again", func(x *model.Frame) bool { return paused(x) && x.Position > at })
			if grain == model.IOGrain && x.Position != at+1 {
				t.Fatalf("a step by I/O went from %d to %d", at, x.Position)
			}
		}
		if grain == model.TransitionGrain {
			stops[model.EventGrain]-- // where it started
			maps.DeleteFunc(stops, func(_ model.Grain, n int) bool { return n == 0 })
		}
		for g := range stops {
			if g > grain {
				t.Errorf("by %s it held %d times at %s", grain, stops[g], g)
			}
		}
		if stops[grain] == 0 {
			t.Errorf("by %s it held at no step of that grain: %v", grain, stops)
		}
		// Every step of the grain and coarser was held at.
		want := map[model.Grain]int{}
		for i := range x.History.N {
			if s := x.History.At(i).Step; s != nil && (s.Grain() == grain || s.Grain() < grain && grain != model.TransitionGrain) {
				want[s.Grain()]++
			}
		}
		if fmt.Sprint(stops) != fmt.Sprint(want) {
			t.Errorf("by %s it held at %v, the steps were %v", grain, stops, want)
		}
		if grain == model.EventGrain && (x.Run != model.Paused || !isActiveAndIdle(&x)) {
			t.Errorf("stepped by events to the end, it is %s at %v", x.Run, x.At)
		}
	}
}

func TestAStepThatTheOperatorDidNotSeeIsRefused(t *testing.T) {
	o := newFakeCluster(1)
	options := o.sessionOptions()
	options.Paused = true
	f := startSession(t, o, options)
	x := f.waitFor("it holds", isPausedAtStep)
	f.Do(model.StepBy{Grain: model.IOGrain, Position: x.Position})
	f.Do(model.StepBy{Grain: model.IOGrain, Position: x.Position}) // the key pressed twice
	n := f.waitForNotice(0)
	if n.Level != model.Warn || !strings.Contains(n.Text, "can't step") {
		t.Errorf("%s %s", n.Level, n.Text)
	}
	y := f.waitFor("it holds again", func(y *model.Frame) bool { return isPausedAtStep(y) && y.Position > x.Position })
	if y.Position != x.Position+1 {
		t.Errorf("two keys for one step took %d", y.Position-x.Position)
	}
	f.Do(model.StepBy{Grain: model.IOGrain, Position: y.Position + 5})
	if n := f.waitForNotice(n.Seq); !strings.Contains(n.Text, "moved on") {
		t.Errorf("a step ahead: %s", n.Text)
	}
	if z := f.lastPublished(); z.Position != y.Position {
		t.Errorf("a refused command moved it to %d", z.Position)
	}
}

func TestNoCommandIsLost(t *testing.T) {
	o := newFakeCluster(300)
	options := o.sessionOptions()
	var mu sync.Mutex
	got := map[string]bool{}
	done := make(chan struct{})
	const each, writers = 200, 5
	options.Env = &fakeLab{Environment: o, operate: func(_ context.Context, c model.Command) (string, error) {
		mu.Lock()
		defer mu.Unlock()
		got[c.(model.DeleteTopic).Topic] = true
		if len(got) == each*writers {
			close(done)
		}
		return "", nil
	}}
	f := startSession(t, o, options)
	var wg sync.WaitGroup
	for w := range writers {
		wg.Go(func() {
			for i := range each {
				f.Do(model.DeleteTopic{Topic: fmt.Sprint(w, "-", i)})
			}
		})
	}
	wg.Wait()
	select {
	case <-done:
	case <-time.After(waitTimeout):
		mu.Lock()
		defer mu.Unlock()
		t.Fatalf("%d commands of %d were carried out", len(got), each*writers)
	}
}

// However much happens, a second has at most 30 frames.
func TestFramesAreAtMost30ASecond(t *testing.T) {
	o := newFakeCluster(1)
	f := startSession(t, o, o.sessionOptions())
	f.waitFor("the controller is up", isActiveAndIdle)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for n := 0; ; n++ {
			select {
			case <-stop:
				return
			default:
				o.change(func() { o.createTopicLocked(fmt.Sprintf("x%d", n)) })
			}
		}
	}()
	const span = 30
	var arrived []time.Time
	f.waitFor("many frames came", func(*model.Frame) bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		arrived = slices.Clone(f.arrivals)
		return len(arrived) > 4+2*span
	})
	close(stop)
	<-stopped
	// Frames are stamped where they are taken, so one may look late and the next
	// early; over many that evens out.
	for i := 4 + span; i < len(arrived); i++ {
		if d := arrived[i].Sub(arrived[i-span]); d < (span-1)*time.Second/30 {
			t.Errorf("%d frames in %v", span, d)
		}
	}
}

func TestALateResultOfAnOldEngineIsDropped(t *testing.T) {
	o, fresh := newFakeCluster(1), newFakeCluster(2)
	o.callGate = make(chan struct{})
	options := o.sessionOptions()
	options.Env = &fakeLab{Environment: o, restart: func(model.Command) (*engine.Engine, debugger.Environment, error) { return newEngine(), fresh, nil }}
	f := startSession(t, o, options)
	fresh.controller = f.Session
	<-o.callBlocked // the first call of the old engine is under way
	f.Do(model.ResetLab{})
	f.waitFor("the lab is new", func(x *model.Frame) bool {
		return len(x.Notices) > 0 && strings.Contains(x.Notices[0].Text, "the lab was reset")
	})
	close(o.callGate)
	x := f.waitFor("the new controller is up", func(x *model.Frame) bool { return isActiveAndIdle(x) && x.View.TopicCount == 2 })
	for i := range x.History.N {
		if r := x.History.At(i); r.Position != uint64(i)+1 {
			t.Fatalf("record %d has position %d: the log is not that of the new lab", i, r.Position)
		}
	}
}

func TestAResetThatFailsCanBeTriedAgain(t *testing.T) {
	o, fresh := newFakeCluster(1), newFakeCluster(2)
	options := o.sessionOptions()
	asked := 0
	options.Env = &fakeLab{Environment: o, restart: func(model.Command) (*engine.Engine, debugger.Environment, error) {
		if asked++; asked == 1 {
			return nil, nil, errors.New("the port is taken")
		}
		return newEngine(), fresh, nil
	}}
	f := startSession(t, o, options)
	fresh.controller = f.Session
	f.waitFor("the controller is up", isActiveAndIdle)
	f.Do(model.ResetLab{})
	n := f.waitForNotice(0)
	if n.Level != model.Error || !strings.Contains(n.Text, "the port is taken") {
		t.Fatalf("%s %s", n.Level, n.Text)
	}
	for _, c := range []model.Command{model.Pause{}, model.StepBy{Grain: model.IOGrain, Position: 1}, model.RunElection{Strategy: model.OfflineStrategy}, model.DeleteTopic{Topic: "t0"}} {
		f.Do(c)
		if n = f.waitForNotice(n.Seq); n.Level != model.Error || !strings.Contains(n.Text, "reset it") {
			t.Errorf("%T without a lab: %s", c, n.Text)
		}
	}
	o.change(func() { o.createTopicLocked("late") }) // an input that concerns nobody
	f.Do(model.ResetLab{})
	f.waitFor("the new controller is up", func(x *model.Frame) bool { return isActiveAndIdle(x) && x.View.TopicCount == 2 })
}

func TestAnExpiredSessionIsRenewedAfterItsEvent(t *testing.T) {
	o := newFakeCluster(1)
	f := startSession(t, o, o.sessionOptions())
	x := f.waitFor("the controller is up", isActiveAndIdle)
	for n := 1; n <= 2; n++ {
		epoch := x.Controller.Epoch
		o.change(func() { o.world.Expire() })
		x = f.waitFor("it is the controller again", func(x *model.Frame) bool { return isActiveAndIdle(x) && x.Controller.Epoch > epoch })
		if x.Controller.Epoch != epoch+1 {
			t.Errorf("the epoch went from %d to %d", epoch, x.Controller.Epoch)
		}
		o.mu.Lock()
		if o.renewals != n {
			t.Errorf("the next session was let go %d times, want %d", o.renewals, n)
		}
		o.mu.Unlock()
	}
	var events []string
	for i := range x.History.N {
		if e, ok := x.History.At(i).Step.(*model.End); ok {
			events = append(events, e.Event.Event.String())
		}
	}
	expire, again := slices.Index(events, "Expire"), slices.Index(events, "RegisterBrokerAndReelect")
	if expire < 0 || again != expire+1 {
		t.Errorf("events %q", events)
	}
}

func TestTheSessionLeavesNoGoroutine(t *testing.T) {
	before := runtime.NumGoroutine()
	t.Run("session", func(t *testing.T) {
		o := newFakeCluster(5)
		f := startSession(t, o, o.sessionOptions())
		f.waitFor("the controller is up", isActiveAndIdle)
		f.Do(model.Pause{})
		f.waitFor("it is paused", paused)
		o.change(func() { o.createTopicLocked("late") })
		x := f.waitFor("an event is held", isPausedAtStep)
		f.Do(model.StepBy{Grain: model.TransitionGrain, Position: x.Position}) // an event is at work when it ends
		f.waitFor("it holds inside of an event", func(y *model.Frame) bool { return isPausedAtStep(y) && y.Position > x.Position })
	})
	for end := time.Now().Add(waitTimeout); runtime.NumGoroutine() > before; runtime.Gosched() {
		if time.Now().After(end) {
			buf := make([]byte, 1<<16)
			t.Fatalf("%d goroutines before, %d after:\n%s", before, runtime.NumGoroutine(), buf[:runtime.Stack(buf, true)])
		}
	}
}
