package debugger_test

import (
	"errors"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// The marker of a stepped deletion is written when the operator confirms the loss of the logs. The cases are
// scripts, like those in stepped_test.go.

func wantMarker(topic string) action {
	return func(r *rig) {
		if r.readZnode(znode.DeleteTopicPath(topic)).Missing {
			r.t.Fatalf("%s is not marked for deletion, want its marker written", topic)
		}
	}
}

var wantStillStepped = wantFrame("a stepped deletion", func(f *frame.Frame) bool { return f.Pause.Stepped != nil })

func TestErasingStepNeedsConfirmation(t *testing.T) {
	stepWithoutConfirming := func(r *rig) {
		r.do(execute(command.StepBy{Grain: model.EventGrain, Position: r.frame().Position}))
	}
	wantRejected := wantError("needs your confirmation")

	runScripts(t, controlMode(), scripts{
		"offsets": {
			startSteppedDeletion, stepToEventBoundary, stepWithoutConfirming,
			wantRejected, wantPausedBeforeOffsetErasure,
		},
		"logs": {
			operatorStepsIntoDeletion, stepWithoutConfirming,
			wantRejected, wantPausedBeforeLogErasure, wantT0Intact,
		},
		"a client's deletion": {
			pause, clientDeletes("t0"), stepToLogErasure, stepWithoutConfirming,
			wantRejected, wantPausedBeforeLogErasure,
		},
	})
}

func TestNoStepIsTakenWithoutTheMarker(t *testing.T) {
	removeParent := write(server.Delete(znode.DeleteTopicsPath, server.AnyVersion))
	restoreParent := write(server.Create(znode.DeleteTopicsPath, nil, 0))
	wantHeld := inOrder(wantPausedBeforeLogErasure, wantStillStepped, wantT0Intact)

	runScripts(t, controlMode(), scripts{
		"the create fails for a step": {
			operatorStepsIntoDeletion, removeParent, stepOverPhase,
			wantHeld, wantNotice("NONODE"),
			restoreParent, stepOverPhase, wantMarker("t0"),
		},
		"the create fails for resuming": {
			operatorStepsIntoDeletion, removeParent, resume, waitASecond,
			wantHeld,
		},
		"after a failed create, only a confirmed delete abandons it": {
			operatorStepsIntoDeletion, removeParent, stepOverPhase, loseRole, waitASecond,
			wantNotice("so t0 may be deleted"),
		},
		"the create is slow": {
			operatorStepsIntoDeletion, stallZooKeeper, stepOverPhase, abandonRequest,
			wantError("still waiting for ZooKeeper"), wantT0Intact,
		},
		"the pause times out during the create": {
			operatorStepsIntoDeletion, stallZooKeeper, stepOverPhase, exceedReadingTime, releaseZooKeeper, waitASecond,
			wantDeleted("t0"), wantRunning,
		},
	})

	withFullAuditLog := func(options *debugger.Options) {
		options.AuditMarkers = func([]string, func() error) error { return errors.New("the disk is full") }
	}
	runScripts(t, controlMode(withFullAuditLog), scripts{
		"the audit log fails": {
			operatorStepsIntoDeletion, resume, waitASecond,
			wantHeld, wantNotice("the disk is full"),
		},
	})
}

func TestStandInLastsAsLongAsItsDeletion(t *testing.T) {
	for name, end := range map[string]action{"abandoned": abandonRequest, "finished": resume, "role lost": loseRole} {
		t.Run(name, func(t *testing.T) {
			shown := map[string]bool{}
			withStandIns := func(options *debugger.Options) {
				options.ShowStandIn = func(topic string, isShown bool) { shown[topic] = isShown }
			}
			wantShown := func(want bool) action {
				return func(r *rig) {
					if shown["t0"] != want {
						r.t.Fatalf("got a stand-in for t0: %t, want %t", shown["t0"], want)
					}
				}
			}

			runScript(t, controlMode(withStandIns), operatorStepsIntoDeletion, wantShown(true), end, waitASecond, wantShown(false))
		})
	}
}
