package debugger_test

import (
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// kstate is on standby while another broker is the controller. It may win an election at any time, and must
// then take over without delay, so a pause is postponed until after the takeover.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.
// loseRole makes broker 1 the controller, and regainRole lets kstate win the next election. expireSession
// expires kstate's ZooKeeper session: kstate loses the role, and wins it back at once in a new session.

func TestStandbyIsNeverPaused(t *testing.T) {
	const responseTimeout = 3 * time.Second // how long a postponed pause waits for the brokers after a takeover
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
			pause, input(&model.WatchFired{Kind: model.NodeCreated, Path: znode.ControllerPath}),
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
		// Had the expiry left a postponed pause behind, that would interrupt the step command and show a reason.
		"postponed pause takes effect only once": {
			pause, expireSession,
			pause, stepToEventBoundary,
			wantPausedWithoutReason,
		},
		"postponed pause waits for a slow takeover": {
			loseRole, startSlowMotion, pause, regainRole,
			wantFrame("no pause yet", func(f *frame.Frame) bool { return !isPaused(f) }),
		},
		"postponed pause waits three seconds for the brokers at each takeover": {
			makeBrokerSlowToRespond, loseRole, pause, regainRole,
			sleep(responseTimeout - time.Second), wantRunning,
			sleep(2 * time.Second), wantPausedAfterTakeover, // a second past the timeout

			// The three seconds start anew at the second takeover.
			loseRole, pause, regainRole, wantRunning,
		},
	})
}

func TestSlowMotionOnStandby(t *testing.T) {
	// kstate is told that it has lost the role, but can't finish handling that.
	getStuckLosingRole := inOrder(stallZooKeeper, loseRole)

	runScripts(t, controlMode(), scripts{
		"slow motion doesn't delay a standby": {
			loseRole, startSlowMotion, createExtraTopic,
			wantRunning,
		},
		"losing the role ends slow motion": {
			startSlowMotion, loseRole,
			wantFrame("full speed", func(f *frame.Frame) bool { return f.Pace == fullSpeedPace }),
		},

		// On an active controller, slow motion has a time limit, and a leader's death ends it.
		"deposed controller has no time limit": {
			getStuckLosingRole, startSlowMotion,
			wantNoTimeLimit,
		},
		"deposed controller ignores a leader's death": {
			getStuckLosingRole, startSlowMotion, killLeader,
			wantFrame("slow motion still on", func(f *frame.Frame) bool { return f.Pace == slowMotionPace }),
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
