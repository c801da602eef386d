package debugger_test

import (
	"fmt"
	"slices"
	"time"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file has the checks that scripts share. A check is an action that ends the script if it fails; see
// rig_test.go.

// wantFrame checks that the current frame satisfies a condition, which what describes.
func wantFrame(what string, condition func(*frame.Frame) bool) action {
	return func(r *rig) {
		if f := r.frame(); !condition(f) {
			r.t.Fatalf("got %s (%q) at step %v, urgent %q, notices %v; want %s",
				f.Run, f.Pause.Reason, f.PendingStep, f.Pause.Urgent, f.Notices, what)
		}
	}
}

var (
	wantPaused                = wantFrame("a pause", isPaused)
	wantPausedWithPendingStep = wantFrame("a pause before a step", isPausedAtStep)

	wantRunning = wantFrame("a running, idle controller", func(f *frame.Frame) bool {
		return f.Run == frame.Running && isIdle(f)
	})

	// Brokers erase a topic's committed offsets, and then its logs,.
	wantPausedBeforeOffsetErasure = inOrder(wantPausedWithPendingStep, wantNextStep("OfflinePartition -> NonExistentPartition"))
	wantPausedBeforeLogErasure    = inOrder(wantPausedWithPendingStep, wantFrame("an unconfirmed erasure of logs", func(f *frame.Frame) bool {
		return f.Pause.ErasesLogs && f.Pause.Unconfirmed != nil
	}))
)

// wantPauseReason checks that the controller is paused for the given reason.
func wantPauseReason(reason string) action {
	return wantFrame(fmt.Sprintf("a pause with reason %q", reason), func(f *frame.Frame) bool {
		return isPaused(f) && f.Pause.Reason == reason
	})
}

// A pause shows a reason, unless the controller is merely following the operator's step command.
var wantPausedWithoutReason = wantPauseReason("")

// wantNextStep checks that the pending step matches a pattern.
func wantNextStep(step command.Pattern) action {
	return wantFrame("the step "+string(step), func(f *frame.Frame) bool { return isAtStep(f, step) })
}

func isAtStep(f *frame.Frame, step command.Pattern) bool {
	return f.PendingStep != nil && step.In(f.PendingStep.String())
}

func wantNotice(text command.Pattern) action {
	return wantFrame("the notice "+string(text), func(f *frame.Frame) bool { return hasNotice(f, text) })
}

// wantTimeLeft checks how long it is until the controller resumes by itself.
func wantTimeLeft(want time.Duration) action {
	return func(r *rig) {
		if got := timeLeft(r.frame()); got != want {
			r.t.Fatalf("got %v until the pause ends, want %v", got, want)
		}
	}
}

// kstate starts a new controller epoch in order to drop a step or to abandon a request.
var (
	wantSameEpoch = wantEpoch(1)
	wantNewEpoch  = wantEpoch(2)
)

// wantEpoch checks that kstate is the active controller, in the given controller epoch.
func wantEpoch(epoch int32) action {
	return func(r *rig) {
		if got := r.frame().Controller; !got.Self || got.Epoch != epoch {
			r.t.Fatalf("got controller %+v, want kstate in epoch %d", got, epoch)
		}
	}
}

// wantError checks that the last command failed with an error that matches a pattern.
func wantError(text command.Pattern) action {
	return func(r *rig) {
		if r.lastErr == nil || !text.In(r.lastErr.Error()) {
			r.t.Fatalf("got error %v, want %q", r.lastErr, text)
		}
	}
}

var wantLeaderUnchanged = wantLeader(0)

// wantLeader checks which leader ZooKeeper has for t0-0.
func wantLeader(id int32) action {
	return func(r *rig) {
		if got := r.t0State().Leader; got != id {
			r.t.Fatalf("got leader %d for t0-0, want %d", got, id)
		}
	}
}

func wantDeleted(topic string) action {
	return func(r *rig) {
		if !r.readZnode(znode.TopicPath(topic)).Missing {
			r.t.Fatalf("topic %s exists, want it deleted; the controller is at %v", topic, r.frame().PendingStep)
		}
	}
}

// wantT0Intact checks that t0 exists, is not marked for deletion, and has its full ISR.
func wantT0Intact(r *rig) {
	if r.readZnode(znode.TopicPath("t0")).Missing {
		r.t.Fatal("t0 was deleted, want it kept")
	}
	if !r.readZnode(znode.DeleteTopicPath("t0")).Missing {
		r.t.Fatal("t0 is still marked for deletion, want the marker removed")
	}
	if got, want := r.t0State().ISR, []int32{0, 1, 2}; !slices.Equal(got, want) {
		r.t.Fatalf("got ISR %v for t0-0, want %v", got, want)
	}
}

// t0State returns the leader and ISR that ZooKeeper has for t0-0.
func (r *rig) t0State() model.LeaderAndIsr {
	node := r.readZnode(znode.TopicPartitionStatePath(t0Partition))
	state, _, err := znode.DecodePartitionState(node.Path, node.Data)
	if err != nil {
		r.t.Fatalf("decoding the state of t0-0, %q: %v", node.Data, err)
	}
	return state.LeaderAndIsr
}
