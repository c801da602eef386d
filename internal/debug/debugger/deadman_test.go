package debugger_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/internal/zk/server"
	"kstate/model"
)

func TestThePauseWhenABrokerDies(t *testing.T) {
	t.Parallel()
	const leader, follower = 0, 1
	newTopic := func(o *fakeCluster, f *testSession) model.Frame {
		o.change(func() { o.createTopicLocked("late") })
		return f.waitFor("the event is held", isPausedAtStep)
	}
	pause := func(_ *fakeCluster, f *testSession) {
		f.Do(model.Pause{})
		f.waitFor("it is paused", paused)
	}
	step := func(f *testSession, at model.Frame) {
		f.Do(model.StepBy{Grain: model.IOGrain, Position: at.Position})
		f.waitFor("a step is taken", func(x *model.Frame) bool { return isPausedAtStep(x) && x.Position > at.Position })
	}
	slowMotion := func(_ *fakeCluster, f *testSession) {
		f.Do(model.ChangePace{Slower: true})
		f.waitFor("the pace", func(x *model.Frame) bool { return x.Pace > 0 })
	}
	for name, c := range map[string]struct {
		hold       func(*fakeCluster, *testSession)
		breakpoint string
		dies       int32
		deadManSet bool
		because    string // why the pause ends; empty if it does not
		stopReason string // of the pause afterwards; empty if the failover completes
	}{
		"an idle pause":   {hold: pause, because: "broker 0 died"},
		"a follower dies": {hold: pause, dies: follower, because: "broker 1 died"},
		"slow motion":     {hold: slowMotion, because: "broker 0 died"},
		"between steps":   {hold: func(o *fakeCluster, f *testSession) { pause(o, f); step(f, newTopic(o, f)) }, because: "broker 0 died"},
		"a step after a breakpoint": {hold: func(o *fakeCluster, f *testSession) { step(f, newTopic(o, f)) },
			breakpoint: "event=TopicChange begin", because: "broker 0 died"},

		"--dead-man is given": {hold: pause, deadManSet: true, stopReason: "paused on request"},
		"a breakpoint in the failover": {hold: pause,
			breakpoint: "state=OfflinePartition", stopReason: "breakpoint 1: state=OfflinePartition"},
		"stopped at a breakpoint": {hold: func(o *fakeCluster, f *testSession) { newTopic(o, f) },
			breakpoint: "event=TopicChange begin", stopReason: "breakpoint 1: event=TopicChange begin"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const now = 1_000_000 // the clock stands still, so no pause times out
			o := newFakeCluster(1)
			options := o.sessionOptions()
			options.Mode, options.Clock = model.ControlMode, func() int64 { return now }
			options.DeadMan, options.ResumeOnBrokerDeath = 20*time.Second, !c.deadManSet
			options.Breakpoints = &debugger.Breakpoints{}
			f := startSession(t, o, options)
			f.waitFor("the controller is up", isActiveAndIdle)
			if c.breakpoint != "" {
				if err := options.Breakpoints.Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: c.breakpoint}}); err != nil {
					t.Fatal(err)
				}
			}
			c.hold(o, f)
			o.change(func() { o.store.Apply(0, server.Delete(model.BrokerIDPath(c.dies), -1)) })

			if c.stopReason != "" {
				urgent := fmt.Sprintf("broker %d is down", c.dies)
				if c.breakpoint == "state=OfflinePartition" { // the controller has forgotten the broker by then
					urgent = "a broker has stopped or started"
				}
				x := f.waitFor("the failover waits", func(x *model.Frame) bool {
					return isPausedAtStep(x) && x.StopReason == c.stopReason && x.Urgent == urgent
				})
				if x.ContinuesAt != now+20_000 || x.ContinuedBecause != "" {
					t.Errorf("it continues at %d, and has continued because %q", x.ContinuesAt, x.ContinuedBecause)
				}
				return
			}
			x := f.waitFor("the failover is complete", func(x *model.Frame) bool { return idle(x) && !x.View.IsLive(c.dies) && x.View.Leads(c.dies) == 0 })
			if x.Run != model.Running || x.Pace != 0 || x.ContinuedAt != now || x.ContinuedBecause != c.because {
				t.Errorf("%s at pace %d, continued at %d because %q", x.Run, x.Pace, x.ContinuedAt, x.ContinuedBecause)
			}
			told := map[int32]model.Pattern{
				leader:   "broker 0 died while leading 1 partition; resuming the controller",
				follower: "broker 1 died; resuming the controller",
			}[c.dies]
			if !slices.ContainsFunc(x.Notices, func(n model.Notice) bool { return told.In(n.Text) }) {
				t.Errorf("the notices are %v", x.Notices)
			}
		})
	}
}
