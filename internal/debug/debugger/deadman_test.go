package debugger_test

import (
	"testing"
	"time"

	"kstate/internal/debug/debugger"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// When a broker dies, a paused controller of a real cluster resumes to handle the failover, unless the
// operator has opted out with a breakpoint. In these tests, broker 0 leads the only
// partition, and broker 1 follows it. The clock stands still, so no pause times out.

func TestBrokerDeathEndsPause(t *testing.T) {
	t.Parallel()
	const leaderNotice = "broker 0 died while leading 1 partition; resuming the controller"
	tests := []struct {
		name       string
		configure  func(*debugger.Options)
		breakpoint string
		pause      func(*fakeCluster, *testSession)
		kill       int32
		wantCause  string
		wantNotice command.Pattern
	}{
		{
			name:       "leader dies during an idle pause",
			pause:      pauseWhileIdle,
			kill:       0,
			wantCause:  "broker 0 died",
			wantNotice: leaderNotice,
		},
		{
			name:       "leader dies during a pause without a time limit",
			configure:  func(options *debugger.Options) { options.DeadMan = 0 },
			pause:      pauseWhileIdle,
			kill:       0,
			wantCause:  "broker 0 died",
			wantNotice: leaderNotice,
		},
		{
			name:       "follower dies during an idle pause",
			pause:      pauseWhileIdle,
			kill:       1,
			wantCause:  "broker 1 died",
			wantNotice: "broker 1 died; resuming the controller",
		},
		{
			name: "leader dies during slow motion",
			pause: func(_ *fakeCluster, session *testSession) {
				session.Submit(command.WithoutReply(command.ChangePace{Slower: true}))
				session.waitFor("slow motion", func(f *frame.Frame) bool { return f.Pace > 0 })
			},
			kill:       0,
			wantCause:  "broker 0 died",
			wantNotice: leaderNotice,
		},
		{
			name: "leader dies between two steps",
			pause: func(cluster *fakeCluster, session *testSession) {
				session.pause()
				stepIntoTopicChange(cluster, session)
			},
			kill:       0,
			wantCause:  "broker 0 died",
			wantNotice: leaderNotice,
		},
		{
			name:       "leader dies one step after a breakpoint",
			breakpoint: "event=TopicChange begin",
			pause:      stepIntoTopicChange,
			kill:       0,
			wantCause:  "broker 0 died",
			wantNotice: leaderNotice,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			cluster, session := startWithStoppedClock(t, tt.breakpoint, tt.configure)
			tt.pause(cluster, session)

			cluster.killBroker(tt.kill)

			shown := session.waitFor("the failover to finish", func(f *frame.Frame) bool {
				return isIdle(f) && !f.View.IsLive(tt.kill) && f.View.Leads(tt.kill) == 0
			})
			checkEqual(t, "Run", shown.Run, frame.Running)
			checkEqual(t, "Pace", shown.Pace, 0)
			checkEqual(t, "ContinuedAt", shown.Pause.ContinuedAt, stoppedTime)
			checkEqual(t, "ContinuedBecause", shown.Pause.ContinuedBecause, tt.wantCause)
			if !hasNotice(&shown, tt.wantNotice) {
				t.Errorf("got notices %v, want %q", shown.Notices, tt.wantNotice)
			}
		})
	}
}

func TestFailoverWaitsIfOperatorOptedOut(t *testing.T) {
	t.Parallel()
	tests := []struct {
		name           string
		breakpoint     string
		pause          func(*fakeCluster, *testSession)
		wantStopReason string
		wantUrgent     string
	}{
		{
			name:           "breakpoint on the event, without a pause",
			breakpoint:     "event=BrokerChange",
			pause:          func(*fakeCluster, *testSession) {},
			wantStopReason: "breakpoint 1: event=BrokerChange",
			wantUrgent:     "broker 0 is down",
		},
		{
			name:           "breakpoint on the event, during a pause",
			breakpoint:     "event=BrokerChange",
			pause:          pauseWhileIdle,
			wantStopReason: "breakpoint 1: event=BrokerChange",
			wantUrgent:     "broker 0 is down",
		},
		{
			name:           "breakpoint within the failover",
			breakpoint:     "state=OfflinePartition",
			pause:          pauseWhileIdle,
			wantStopReason: "breakpoint 1: state=OfflinePartition",
			wantUrgent:     "a broker has stopped or started", // the controller has forgotten broker 0 by then
		},
		{
			name:           "already stopped at a breakpoint",
			breakpoint:     "event=TopicChange begin",
			pause:          stopBeforeTopicChange,
			wantStopReason: "breakpoint 1: event=TopicChange begin",
			wantUrgent:     "broker 0 is down",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			cluster, session := startWithStoppedClock(t, tt.breakpoint, nil)
			tt.pause(cluster, session)

			cluster.killBroker(0)

			shown := session.waitFor("an urgent pause", func(f *frame.Frame) bool {
				return isPausedAtStep(f) && f.Pause.Reason == tt.wantStopReason && f.Pause.Urgent == tt.wantUrgent
			})
			checkEqual(t, "time left", timeLeft(&shown), 20*time.Second)
			checkEqual(t, "ContinuedBecause", shown.Pause.ContinuedBecause, "")
		})
	}
}

// A death ends one pause only. It must not also end the next, when the operator steps away from the breakpoint.
func TestFailoverCanBeSteppedAfterDeathHasEndedPause(t *testing.T) {
	runScript(t, controlMode(),
		breakAt("event=BrokerChange"), pause, killLeader, waitASecond,
		takeOneStep, waitASecond,
		wantPausedWithPendingStep, wantLeaderUnchanged,
	)
}

// stoppedTime is the time on the stopped clock, in Unix milliseconds.
const stoppedTime = 1_000_000

// startWithStoppedClock starts an active controller in control mode, with a pause limit of 20 seconds.
// breakpoint and configure are optional.
func startWithStoppedClock(t *testing.T, breakpoint string, configure func(*debugger.Options)) (*fakeCluster, *testSession) {
	cluster := newFakeCluster(1)
	options := cluster.sessionOptions()
	options.Mode = frame.ControlMode
	options.Clock = func() int64 { return stoppedTime }
	options.DeadMan = 20 * time.Second
	options.Breakpoints = &debugger.Breakpoints{}
	if configure != nil {
		configure(&options)
	}
	session := startSession(t, cluster, options)
	session.waitUntilActive()

	if breakpoint != "" {
		if err := setBreakpoint(options.Breakpoints, breakpoint); err != nil {
			t.Fatal(err)
		}
	}
	return cluster, session
}

func pauseWhileIdle(_ *fakeCluster, session *testSession) { session.pause() }

// stopBeforeTopicChange creates a topic, and waits until a pause or a breakpoint stops its event.
func stopBeforeTopicChange(cluster *fakeCluster, session *testSession) {
	cluster.createTopics("extra")
	session.waitFor("a pause before the event", isPausedAtStep)
}

// stepIntoTopicChange goes one step further than stopBeforeTopicChange.
func stepIntoTopicChange(cluster *fakeCluster, session *testSession) {
	stopBeforeTopicChange(cluster, session)
	position := session.lastPublished().Position
	session.Submit(command.WithoutReply(command.StepBy{Grain: model.IOGrain, Position: position}))
	session.waitForPauseAfter(position)
}
