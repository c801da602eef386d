package debugger_test

import (
	"sync/atomic"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// In control mode the brokers are real, so a pause that keeps work waiting ends by itself after
// Options.DeadMan. These tests drive that timer with a fake clock. See testSession in helpers_test.go.

// A fakeClock stands still until a test advances it.
type fakeClock struct{ millis atomic.Int64 }

func newFakeClock() *fakeClock {
	c := &fakeClock{}
	c.millis.Store(1_000_000)
	return c
}

func (c *fakeClock) now() int64              { return c.millis.Load() }
func (c *fakeClock) advance(d time.Duration) { c.millis.Add(d.Milliseconds()) }

const noPauseLimit time.Duration = 0

// startControlSession starts an active controller in control mode, whose pauses end after limit.
func startControlSession(t *testing.T, limit time.Duration) (*fakeCluster, *testSession, *fakeClock) {
	cluster := newFakeCluster(1)
	clock := newFakeClock()
	options := cluster.sessionOptions()
	options.Mode = frame.ControlMode
	options.DeadMan = limit
	options.Clock = clock.now

	session := startSession(t, cluster, options)
	session.waitUntilActive()
	return cluster, session, clock
}

func pausedWithTimeLeft(want time.Duration) func(*frame.Frame) bool {
	return func(f *frame.Frame) bool { return isPausedAtStep(f) && timeLeft(f) == want }
}

func TestPauseTimesOutWithoutKeypress(t *testing.T) {
	t.Parallel()
	cluster, session, clock := startControlSession(t, 20*time.Second)

	// The timer starts only when there is work waiting.
	session.pause()
	clock.advance(time.Minute)
	cluster.createTopics("extra")
	shown := session.waitFor("the timer to start", func(f *frame.Frame) bool {
		return isPausedAtStep(f) && f.Pause.ContinuesAt > 0
	})
	checkEqual(t, "time left when the event arrives", timeLeft(&shown), 20*time.Second)

	// A keypress restarts it.
	clock.advance(19 * time.Second)
	session.waitFor("one second left", pausedWithTimeLeft(time.Second))
	session.Submit(command.WithoutReply(command.KeepPaused{}))
	session.waitFor("the timer to restart", pausedWithTimeLeft(20*time.Second))

	// When it runs out, the controller resumes.
	clock.advance(20 * time.Second)
	shown = session.waitFor("the event to be processed", func(f *frame.Frame) bool {
		return f.Run == frame.Running && isIdle(f) && f.View.KnowsTopic("extra")
	})
	checkContains(t, "last notice", lastNotice(&shown).Text, "paused for 20s without a command")
	checkEqual(t, "ContinuesAt after resuming", shown.Pause.ContinuesAt, 0)
}

// A pause is urgent if the cluster needs the controller now. Only a step then restarts its timer.
func TestOnlyStepExtendsUrgentPause(t *testing.T) {
	t.Parallel()
	tests := []struct {
		input      model.Input
		wantUrgent string
	}{
		{childrenChanged(znode.BrokerIDsPath), "a broker has stopped or started"},
		{childrenChanged(znode.IsrChangeNotificationPath), "an ISR change is waiting"},
		{&model.Asked{ID: 1, Request: &model.ControlledShutdown{BrokerID: 1}}, "broker 1 is shutting down"},
	}
	for _, tt := range tests {
		t.Run(tt.wantUrgent, func(t *testing.T) {
			urgentWithTimeLeft := func(want time.Duration) func(*frame.Frame) bool {
				return func(f *frame.Frame) bool {
					return isPausedAtStep(f) && f.Pause.Urgent == tt.wantUrgent && timeLeft(f) == want
				}
			}
			_, session, clock := startControlSession(t, 20*time.Second)
			session.pause()

			session.Input(childrenChanged(znode.TopicsPath))
			shown := session.waitFor("a pause before the event", isPausedAtStep)
			checkEqual(t, "urgency of a TopicChange without a new topic", shown.Pause.Urgent, "")

			session.Input(tt.input)
			session.waitFor("an urgent pause", urgentWithTimeLeft(20*time.Second))

			clock.advance(15 * time.Second)
			session.mustExecute(command.KeepPaused{})
			shown = session.waitFor("the timer to ignore the keypress", urgentWithTimeLeft(5*time.Second))

			clock.advance(time.Millisecond)
			session.Submit(command.WithoutReply(command.StepBy{Grain: model.IOGrain, Position: shown.Position}))
			session.waitFor("the step to restart the timer", urgentWithTimeLeft(20*time.Second))

			clock.advance(20 * time.Second)
			session.waitFor("the controller to resume", func(f *frame.Frame) bool {
				return f.Run == frame.Running && f.Pause.ContinuedAt == f.Now && f.Pause.Urgent == ""
			})
		})
	}
}

// childrenChanged returns a watch event. The znode's children don't really change.
func childrenChanged(path string) model.Input {
	return &model.WatchFired{Kind: model.NodeChildrenChanged, Path: path}
}

// A step by phase that finds no transition must not carry over into an event that arrives later.
func TestStepEndsWhenQueueIsEmpty(t *testing.T) {
	cluster, session, _ := startControlSession(t, noPauseLimit)
	session.pause()
	session.Input(childrenChanged(znode.TopicsPath))
	start := session.waitFor("a pause before an event without transitions", isPausedAtStep)

	session.Submit(command.WithoutReply(command.StepBy{Grain: model.TransitionRunGrain, Position: start.Position}))
	session.waitFor("an empty queue", func(f *frame.Frame) bool {
		return f.Position > start.Position && f.PendingStep == nil
	})
	cluster.createTopics("extra")

	shown := session.waitFor("a pause at the next event", isPausedAtStep)
	if shown.Event != nil || shown.View.KnowsTopic("extra") {
		t.Errorf("the controller ran on to %v, want a pause before the event begins", shown.PendingStep)
	}
}
