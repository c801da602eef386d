package debugger_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
)

// These tests check where a controller pauses, and what makes it resume by itself. The cases are scripts:
// lists of actions and checks, as explained in rig_test.go. createExtraTopic gives the controller an event to
// process, and stallZooKeeper keeps it waiting for ZooKeeper.

// The pause at the end of a step has no reason, unlike one that was requested or caused by a breakpoint.
var wantPausedAfterStep = wantPauseReason("")

func TestWhereControllerPauses(t *testing.T) {
	scripts{
		"broker's response continues a step that has emptied the queue": {
			pause, input(childrenChanged(model.TopicsPath)), stepBy(model.PhaseGrain),
			input(&model.Responded{Request: &model.UpdateMetadataRequest{}}),
			wantPausedAfterStep,
		},
		"step by effect finishes the current phase": {
			breakAt("state=NewReplica broker=0"), createExtraTopic, stepBy(model.EffectGrain),
			wantNextStep("call create"),
		},
		"step by effect from a read or a log line stops before the next effect": {
			pause, createExtraTopic,
			wantStopBeforeEachEffect,
		},
		"slow motion doesn't delay a step": {
			startSlowMotion, pause, createExtraTopic, stepBy(model.EventGrain),
			wantPausedWithPendingStep,
		},
		"slow motion delays only transitions": {
			startSlowMotion, createExtraTopic,
			wantNextStep("move partition"),
		},
		"breakpoint doesn't change the reason of an earlier pause": {
			pause, breakAt("begin"), createExtraTopic,
			wantPauseReason("paused on request"),
		},
		"breakpoint stops only once at the same step": {
			breakAt("event=TopicChange begin"), createExtraTopic, wantPausedWithPendingStep,
			resume, wantRunning,
		},
	}.run(t, model.ControlMode)
}

// wantStopBeforeEachEffect steps until the controller is idle. An effect is a step that changes something.
// From every other step, a step by effect must take none.
func wantStopBeforeEachEffect(r *rig) {
	wantPausedWithPendingStep(r)
	for before := r.frame(); before.At != nil; before = r.frame() {
		pending := model.Record{Step: before.At}
		if pending.IsEffect() {
			r.do(stepBy(model.IOGrain))
			continue
		}

		r.do(stepBy(model.EffectGrain))
		history := r.frame().History
		for i := before.History.N; i < history.N; i++ {
			if history.At(i).IsEffect() {
				r.t.Fatalf("stepping from %v took the effect %v, want a stop before it", before.At, history.At(i).Step)
			}
		}
	}
}

var wantNoTimeLimit = wantFrame("no time limit", func(f *model.Frame) bool { return f.ContinuesAt == 0 })

func TestPauseTimeLimit(t *testing.T) {
	almostReachLimit := sleep(pauseLimit - time.Second)

	scripts{
		"doesn't apply while the controller is idle": {
			pause, sleep(2 * pauseLimit),
			wantPauseReason("paused on request"),
		},
		"doesn't apply while waiting for ZooKeeper": {
			stallZooKeeper, createExtraTopic, pause,
			wantNoTimeLimit,
		},
		"is cleared on resuming": {
			pause, createExtraTopic, resume,
			wantNoTimeLimit,
		},
		"is not extended by another Pause": {
			pause, createExtraTopic, almostReachLimit,
			pause, sleep(2 * time.Second),
			wantRunning,
		},
		"disables breakpoints when it is reached": {
			breakAt("topic=extra"), createExtraTopic,
			almostReachLimit, wantPausedWithPendingStep,
			sleep(2 * time.Second), wantRunning,
		},
		"ends slow motion when it is reached": {
			startSlowMotion, pause, createExtraTopic, exceedPauseLimit,
			wantRunning,
		},
	}.run(t, model.ControlMode)
}

func TestResumeOnLeaderDeath(t *testing.T) {
	scripts{
		"changed registration is not a death": {
			pause, input(&model.WatchFired{Kind: model.NodeDataChanged, Path: model.BrokerIDPath(0)}),
			wantPausedWithPendingStep,
		},
		"death ends an unfinished step": {
			pause, stepBy(model.EventGrain), killLeader,
			wantRunning,
		},
		"death without a pause is not reported as resuming": {
			killLeader,
			wantFrame("no resumption", func(f *model.Frame) bool { return f.ContinuedAt == 0 }),
		},
	}.run(t, model.ControlMode)
}

// Frame.Urgent tells the operator why the cluster needs its controller now.
func TestUrgentReason(t *testing.T) {
	wantUrgent := func(reason string) action {
		return wantFrame(fmt.Sprintf("urgent %q", reason), func(f *model.Frame) bool { return f.Urgent == reason })
	}

	scripts{
		"new topic during a pause": {
			pause, createExtraTopic,
			wantUrgent("a new topic is waiting for its first leader"),
		},
		"lost connection during a pause": {
			pause, disconnect,
			wantUrgent("ZooKeeper is unreachable"),
		},
		"lost connection during slow motion": {
			startSlowMotion, disconnect,
			wantUrgent("ZooKeeper is unreachable"),
		},
	}.run(t, model.ControlMode)

	scripts{
		"nothing is urgent in the lab": {pause, createExtraTopic, wantUrgent("")},
	}.run(t, model.LabMode)
}

// kstate is on standby while another broker is the controller. It may win an election at any time, and must
// then take over without delay, so a pause is postponed until after the takeover.
func TestStandbyIsNeverPaused(t *testing.T) {
	wantPausedAfterTakeover := inOrder(
		wantPauseReason("paused after the takeover"),
		wantFrame("an active, idle controller", isActiveAndIdle),
	)

	scripts{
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
		"postponed pause takes effect only once": {
			pause, expireSession, pause, stepBy(model.EventGrain),
			wantPausedAfterStep,
		},
		"postponed pause waits for a slow takeover": {
			loseRole, startSlowMotion, pause, regainRole,
			wantFrame("no pause yet", func(f *model.Frame) bool { return !isPaused(f) }),
		},
		"postponed pause waits three seconds for the brokers at each takeover": {
			makeBrokerSlowToRespond, loseRole, pause, regainRole,
			sleep(2 * time.Second), wantRunning,
			sleep(2 * time.Second), wantPausedAfterTakeover,
			loseRole, pause, regainRole, wantRunning,
		},
		"slow motion doesn't delay a standby": {
			loseRole, startSlowMotion, createExtraTopic,
			wantRunning,
		},
		"losing the role ends slow motion": {
			startSlowMotion, loseRole,
			wantFrame("full speed", func(f *model.Frame) bool { return f.Pace == 0 }),
		},
		"deposed controller has no time limit": {
			stallZooKeeper, loseRole, startSlowMotion,
			wantNoTimeLimit,
		},
		"deposed controller ignores a leader's death": {
			stallZooKeeper, loseRole, startSlowMotion, killLeader,
			wantFrame("slow motion", func(f *model.Frame) bool { return f.Pace == 1 }),
		},
	}.run(t, model.ControlMode)
}
