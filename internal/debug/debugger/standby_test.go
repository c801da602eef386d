package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
)

// kstate is on standby while another broker is the controller. It may win an election at any time, and must
// then take over without delay, so a pause is postponed until after the takeover.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.
// loseRole makes broker 1 the controller, and regainRole lets kstate win the next election.

func TestStandbyIsNeverPaused(t *testing.T) {
	wantPausedAfterTakeover := inOrder(
		wantPauseReason("paused after the takeover"),
		wantFrame("an active, idle controller", isActiveAndIdle),
	)

	runScripts(t, controlMode(), scripts{
		"losing the role ends a pause": {
			pause, loseRole, wantRunning,
			regainRole, wantRunning,
		},
		"session expiry ends a pause": {
			pause, expireSession,
			wantRunning,
		},
		"creation of /controller doesn't end a pause": {
			pause, input(&model.WatchFired{Kind: model.NodeCreated, Path: model.ControllerPath}),
			wantPausedWithPendingStep,
		},
		"pause on standby is postponed": {
			loseRole, pause, wantRunning,
			regainRole, wantPausedAfterTakeover,
		},
		"resuming cancels a postponed pause": {
			loseRole, pause, resume, regainRole,
			wantRunning,
		},
		// If a postponed pause were still due, it would end the step command with its own reason.
		"postponed pause takes effect only once": {
			pause, expireSession, pause, stepToEventBoundary,
			wantStepCommandEnded,
		},
		"postponed pause waits for a slow takeover": {
			loseRole, startSlowMotion, pause, regainRole,
			wantFrame("no pause yet", func(f *model.Frame) bool { return !isPaused(f) }),
		},
		"postponed pause waits three seconds for the brokers at each takeover": {
			makeBrokerSlowToRespond, loseRole, pause, regainRole,
			sleep(2 * time.Second), wantRunning,
			sleep(2 * time.Second), wantPausedAfterTakeover,

			// The three seconds start anew at the second takeover.
			loseRole, pause, regainRole, wantRunning,
		},
		"slow motion doesn't delay a standby": {
			loseRole, startSlowMotion, createExtraTopic,
			wantRunning,
		},
		"losing the role ends slow motion": {
			startSlowMotion, loseRole,
			wantFrame("full speed", func(f *model.Frame) bool { return f.Pace == fullSpeedPace }),
		},

		// With ZooKeeper stalled, the controller has been told of its loss of the role, but can't finish
		// handling it. On an active controller, slow motion has a time limit, and a broker's death ends it.
		"deposed controller has no time limit": {
			stallZooKeeper, loseRole, startSlowMotion,
			wantNoTimeLimit,
		},
		"deposed controller ignores a leader's death": {
			stallZooKeeper, loseRole, startSlowMotion, killLeader,
			wantFrame("slow motion still on", func(f *model.Frame) bool { return f.Pace == slowMotionPace }),
		},
	})
}

// It is unsafe to pause a real cluster's controller at the very start of a failover, so a breakpoint there
// takes effect only once the controller has read the list of brokers.
func TestBreakpointEarlyInFailoverIsDelayed(t *testing.T) {
	// Both texts are from lines that the controller logs during a failover.
	runScript(t, controlMode(),
		breakAt(`"registering handlers"`), expireSession,
		wantPausedWithPendingStep, wantNextStep("currently active brokers"),
	)
}
