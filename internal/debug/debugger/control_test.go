package debugger_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/model"
)

// controlled is a session in control mode with a clock that the test moves.
func controlled(t *testing.T, deadMan time.Duration) (*fakeCluster, *testSession, *atomic.Int64) {
	o := newFakeCluster(1)
	clock := &atomic.Int64{}
	clock.Store(1_000_000)
	options := o.sessionOptions()
	options.Mode, options.DeadMan, options.Clock = model.ControlMode, deadMan, clock.Load
	f := startSession(t, o, options)
	f.waitFor("the controller is up", isActiveAndIdle)
	return o, f, clock
}

// A held controller goes on when no key came for that long; each key
// begins the time anew, and no time runs while there is nothing to hold.
func TestTheDeadManTimer(t *testing.T) {
	t.Parallel()
	o, f, clock := controlled(t, 20*time.Second)
	f.Do(model.Pause{})
	f.waitFor("it is paused", paused)
	clock.Add(60_000)
	o.change(func() { o.createTopicLocked("late") })
	x := f.waitFor("the event is held", func(x *model.Frame) bool { return isPausedAtStep(x) && x.ContinuesAt > 0 })
	if left := x.ContinuesAt - x.Now; left != 20_000 {
		t.Errorf("%d ms are left when the hold begins", left)
	}
	clock.Add(19_000)
	f.waitFor("a second is left", func(x *model.Frame) bool { return isPausedAtStep(x) && x.ContinuesAt-x.Now == 1000 })
	f.Do(model.KeepPaused{})
	f.waitFor("a key gave it time", func(x *model.Frame) bool { return isPausedAtStep(x) && x.ContinuesAt-x.Now == 20_000 })
	clock.Add(20_000)
	x = f.waitFor("it goes on", func(x *model.Frame) bool { return idle(x) && x.View.KnowsTopic("late") && x.Run == model.Running })
	if n := x.Notices; len(n) == 0 || !strings.Contains(n[len(n)-1].Text, "paused for 20s without a command") || x.ContinuesAt != 0 {
		t.Errorf("notices %v, continues at %d", n, x.ContinuesAt)
	}
}

// Giving the role up works whatever the controller is held at.
func TestResigning(t *testing.T) {
	o, f, _ := controlled(t, 0)
	f.Do(model.Pause{})
	f.waitFor("it is paused", paused)
	o.change(func() { o.createTopicLocked("late") })
	f.waitFor("the event is held", isPausedAtStep)
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := f.Resign(ctx); err != nil {
		t.Fatal(err)
	}
	f.waitFor("its memory is empty", func(x *model.Frame) bool { return idle(x) && len(x.View.Brokers()) == 0 })
}

func TestOnlyAStepExtendsAnUrgentPause(t *testing.T) {
	t.Parallel()
	for want, input := range map[string]model.Input{
		"a broker has stopped or started": &model.WatchFired{Kind: model.NodeChildrenChanged, Path: model.BrokerIDsPath},
		"an ISR change is waiting":        &model.WatchFired{Kind: model.NodeChildrenChanged, Path: model.IsrChangeNotificationPath},
		"broker 1 is shutting down":       &model.Asked{ID: 1, Request: &model.ControlledShutdown{BrokerID: 1}},
	} {
		_, f, clock := controlled(t, 20*time.Second)
		left := func(ms int64) func(*model.Frame) bool {
			return func(x *model.Frame) bool { return isPausedAtStep(x) && x.Urgent == want && x.ContinuesAt-x.Now == ms }
		}
		f.Do(model.Pause{})
		f.waitFor("it is paused", paused)
		f.Input(&model.WatchFired{Kind: model.NodeChildrenChanged, Path: model.TopicsPath})
		if x := f.waitFor("the event is held", isPausedAtStep); x.Urgent != "" {
			t.Errorf("an event that adds no topic is urgent: %s", x.Urgent)
		}
		f.Input(input)
		f.waitFor(want, left(20_000))
		clock.Add(15_000)
		if _, err := f.Execute(t.Context(), model.KeepPaused{}); err != nil {
			t.Fatal(err)
		}
		x := f.waitFor("a key gave no time", left(5000))
		clock.Add(1)
		f.Do(model.StepBy{Grain: model.IOGrain, Position: x.Position})
		f.waitFor("a step gave time", left(20_000))
		clock.Add(20_000)
		f.waitFor("it continues", func(x *model.Frame) bool { return x.Run == model.Running && x.ContinuedAt == x.Now && x.Urgent == "" })
	}
}

func TestAStepThatEmptiesTheQueueIsOver(t *testing.T) {
	o, f, _ := controlled(t, 0)
	f.Do(model.Pause{})
	f.waitFor("it is paused", paused)
	f.Input(&model.WatchFired{Kind: model.NodeChildrenChanged, Path: model.TopicsPath})
	x := f.waitFor("an event without a transition is held", isPausedAtStep)
	f.Do(model.StepBy{Grain: model.PhaseGrain, Position: x.Position})
	f.waitFor("the queue is empty", func(y *model.Frame) bool { return y.Position > x.Position && y.At == nil })
	o.change(func() { o.createTopicLocked("late") })
	if x := f.waitFor("the next event is held", isPausedAtStep); x.View.KnowsTopic("late") || x.Event != nil {
		t.Errorf("it ran on to %v", x.At)
	}
}

func TestTheControllerOfRealBrokersTakesNoChangeWithoutAPlan(t *testing.T) {
	_, f, _ := controlled(t, 0)
	for _, c := range []model.Command{model.CreateTopic{Topic: "t"}, model.DeleteTopic{Topic: "t"}, model.Reassign{}, model.MoveLeaders{},
		model.Sequence{Commands: []model.Command{model.RunElection{Strategy: model.PreferredStrategy}}}} {
		if _, err := f.Execute(t.Context(), c); err == nil || !strings.Contains(err.Error(), "requires a plan") {
			t.Errorf("%T: %v", c, err)
		}
	}
}
