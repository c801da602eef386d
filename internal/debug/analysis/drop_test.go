package analysis_test

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/internal/debug/analysis"
	"kstate/model"
)

// Dropping a paused controller's step starts a new epoch, and may also abandon the step's request. The plan
// that the operator is shown must include whatever that new epoch will do. The cluster is described at
// workerFixture, in fixture_test.go; it has no broker 3.

const (
	pausedPosition = 5 // of the step that would be dropped
	uncleanConfig  = `{"version":1,"config":{"unclean.leader.election.enable":"true"}}`
)

// pausedFrame returns a frame that is paused in the given request, which may be nil.
func (w *workerFixture) pausedFrame(request *model.HeldRequest) *model.Frame {
	frame := w.presentFrame()
	frame.Position = pausedPosition
	frame.Request = request
	return frame
}

// dropPlanFor submits a frame, and returns the plan that gets attached to it, or an empty one.
func (w *workerFixture) dropPlanFor(frame *model.Frame) *model.Plan {
	w.Submit(frame, analysis.Subjects{})
	w.waitForAnswers().Attach(frame)
	if frame.Drop == nil {
		return &model.Plan{}
	}
	return frame.Drop.Plan
}

func TestDropPlanIncludesDeletionThatNewEpochResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, model.ControlMode)
		outdatedFrame := func() *model.Frame {
			frame := w.pausedFrame(nil)
			frame.Outdated = &model.Outdated{}
			return frame
		}

		plan := w.dropPlanFor(outdatedFrame())
		checkEqual(t, "risk without a deletion", plan.Risk, model.NoDataLoss)

		w.requestDeletionOfT()
		plan = w.dropPlanFor(outdatedFrame())
		checkEqual(t, "risk with a pending deletion", plan.Risk, model.MayLoseData)
		checkEqual(t, "expected effects with a pending deletion", len(plan.Expect), 1)

		deletion := &model.HeldRequest{
			What:       "the deletion of t",
			Lost:       "The offsets are gone.",
			Withdrawal: model.Withdrawal{Deletions: []string{"t"}},
		}
		w.PreviewDrop(model.PreviewDrop{Position: pausedPosition, Abandon: true})
		plan = w.dropPlanFor(w.pausedFrame(deletion))
		checkEqual(t, "risk if the deletion is abandoned", plan.Risk, model.NoDataLoss)
		if !slices.Contains(plan.Warnings, deletion.Lost) {
			t.Errorf("got warnings %q, want them to include %q", plan.Warnings, deletion.Lost)
		}
	})
}

// The new epoch would elect a leader uncleanly, unless the operator also chooses to prevent that.
func TestDropPlanHonorsPrevention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, model.ControlMode)
		w.setZnode("/config/topics/t", uncleanConfig)
		w.setZnode(statePath, `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[3]}`)
		request := &model.HeldRequest{Withdrawal: model.Withdrawal{ForbidUnclean: []string{"t"}}}
		w.Submit(w.pausedFrame(request), analysis.Subjects{})

		w.PreviewDrop(model.PreviewDrop{Position: pausedPosition, Abandon: true, Prevent: true})
		checkEqual(t, "risk with prevention", w.waitForAnswers().Drop.Plan.Risk, model.NoDataLoss)

		w.PreviewDrop(model.PreviewDrop{Position: pausedPosition, Abandon: true, Prevent: false})
		checkEqual(t, "risk without prevention", w.waitForAnswers().Drop.Plan.Risk, model.MayLoseData)
	})
}

// Abandoning a deletion restores the topic's former leader. If that broker has died in the meantime, an
// unclean election follows, so the plan must simulate the restored topic too.
func TestDropPlanSimulatesTopicOfAbandonedDeletion(t *testing.T) {
	tests := []struct {
		name         string
		formerLeader int32
		wantRisk     model.Risk
	}{
		{"former leader is up", 2, model.NoDataLoss},
		{"former leader is down", 3, model.MayLoseData},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorkerFixture(t, model.ControlMode)
				w.setZnode("/config/topics/t", uncleanConfig)
				w.setZnode("/brokers/topics/t", `{"version":1,"partitions":{"0":[1,2,3]}}`)
				w.setZnode(statePath, `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[3]}`)
				w.requestDeletionOfT()
				deletion := &model.HeldRequest{Withdrawal: model.Withdrawal{
					Deletions: []string{"t"},
					Leaders: []model.FormerLeader{
						{TopicPartition: model.TP("t", 0), Leader: tt.formerLeader, ISR: []int32{tt.formerLeader}},
					},
				}}
				w.Submit(w.pausedFrame(deletion), analysis.Subjects{})

				w.PreviewDrop(model.PreviewDrop{Position: pausedPosition, Abandon: true})

				checkEqual(t, "risk", w.waitForAnswers().Drop.Plan.Risk, tt.wantRisk)
			})
		})
	}
}
