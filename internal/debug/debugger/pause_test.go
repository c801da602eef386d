package debugger_test

import (
	"fmt"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// These tests check where a controller pauses, and what makes it resume by itself.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.
// createExtraTopic gives the controller an event to process.
//
// A step is one action of the controller, such as a state transition or a ZooKeeper call. An effect is a step
// that changes something, unlike a read or a log line. A step command takes one or more steps:
//
//	takeOneStep           exactly one
//	stepToEventBoundary   up to the next beginning or end of an event
//	stepToTransition      up to the next group of state transitions
//	stepOverPhase         through the current phase of work, up to the first effect of the next one

func TestWhereControllerPauses(t *testing.T) {
	runScripts(t, controlMode(), scripts{
		// The breakpoint is at the first of three replicas. Creating the state znode is the next phase.
		"stepOverPhase finishes the current phase": {
			breakAt("state=NewReplica broker=0"), createExtraTopic, stepOverPhase,
			wantNextStep("call create"),
		},
		// No time passes here, so a delayed command would not have reached its pause.
		"slow motion doesn't delay a step command": {
			startSlowMotion, pause, createExtraTopic, stepToEventBoundary,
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
	})
}

// If a step command runs out of events, the next event normally interrupts it, with the reason "a new event has
// arrived". A broker's response doesn't, since it only follows from what the operator has stepped through.
func TestBrokerResponseDoesNotInterruptStepCommand(t *testing.T) {
	queueEventWithoutTransitions := input(childrenChanged(znode.TopicsPath))
	brokerResponds := input(&model.Responded{Request: &model.UpdateMetadataRequest{}})

	runScript(t, controlMode(),
		pause, queueEventWithoutTransitions,
		stepToTransition, // finds none, and runs out of events
		brokerResponds,
		wantPausedWithoutReason,
	)
}

// An operator who steps from a read or a log line has not yet seen the coming effect, so stepOverPhase must
// stop before it. The test tries that all the way through a topic's creation.
func TestStepOverPhaseTakesNoUnseenEffect(t *testing.T) {
	runScript(t, controlMode(), func(r *rig) {
		r.do(pause, createExtraTopic, wantPausedWithPendingStep)

		for r.frame().PendingStep != nil {
			before := r.frame()
			if isEffect(before.PendingStep) {
				r.do(takeOneStep) // the operator has seen this effect, so there is nothing to check
				continue
			}

			r.do(stepOverPhase)

			if effects := effectsBetween(before, r.frame()); len(effects) > 0 {
				r.t.Fatalf("stepping from %v took the effects %v, want a stop before them", before.PendingStep, effects)
			}
		}
	})
}

func isEffect(step model.Step) bool {
	record := history.Record{Step: step}
	return record.IsEffect()
}

func effectsBetween(before, after *frame.Frame) (effects []model.Step) {
	for i := before.History.N; i < after.History.N; i++ {
		if record := after.History.At(i); record.IsEffect() {
			effects = append(effects, record.Step)
		}
	}
	return effects
}

var wantNoTimeLimit = wantFrame("no time limit", func(f *frame.Frame) bool { return f.Pause.ContinuesAt == 0 })

func TestPauseTimeLimit(t *testing.T) {
	almostReachLimit := sleep(pauseLimit - time.Second)

	runScripts(t, controlMode(), scripts{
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
		// The breakpoint matches many steps, so the controller would otherwise stop again at once.
		"disables breakpoints when it is reached": {
			breakAt("topic=extra"), createExtraTopic,
			almostReachLimit, wantPausedWithPendingStep,
			sleep(2 * time.Second), wantRunning,
		},
		"ends slow motion when it is reached": {
			startSlowMotion, pause, createExtraTopic, exceedPauseLimit,
			wantRunning,
		},
	})
}

func TestResumeOnLeaderDeath(t *testing.T) {
	changeLeadersRegistration := input(&model.WatchFired{Kind: model.NodeDataChanged, Path: znode.BrokerIDPath(0)})

	runScripts(t, controlMode(), scripts{
		"changed registration is not a death": {
			pause, changeLeadersRegistration,
			wantPausedWithPendingStep,
		},
		// On an idle controller, a step command stays in effect until an event arrives.
		"death ends an unfinished step command": {
			pause, stepToEventBoundary, killLeader,
			wantRunning,
		},
		"death without a pause is not reported as resuming": {
			killLeader,
			wantFrame("no time of resuming", func(f *frame.Frame) bool { return f.Pause.ContinuedAt == 0 }),
		},
	})
}

// Pause.Urgent tells the operator why the cluster needs its controller now.
func TestUrgentReason(t *testing.T) {
	wantUrgent := func(reason string) action {
		return wantFrame(fmt.Sprintf("urgent %q", reason),
			func(f *frame.Frame) bool { return f.Pause.Urgent == reason })
	}
	wantNothingUrgent := wantUrgent("")

	runScripts(t, controlMode(), scripts{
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
	})

	runScripts(t, labMode(), scripts{
		"nothing is urgent in the lab": {pause, createExtraTopic, wantNothingUrgent},
	})
}
