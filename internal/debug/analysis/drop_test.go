package analysis_test

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/internal/debug/analysis"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// The operator can drop a paused controller's pending step: the controller starts a new epoch instead of
// taking it. Beforehand, the operator is shown a plan, whose risk must cover whatever the new epoch will do.
// A drop has two options:
//
//   - Abandon also abandons the request that the step belongs to. The request's Withdrawal lists what that undoes.
//   - Prevent also changes a config, so that the new epoch won't do the same work of its own accord.
//
// The cluster has brokers 1 and 2, and the partition t-0 (see workerFixture). Broker 3 stands for a dead one.

const (
	pausedPosition = 5 // the number of the step that would be dropped
	uncleanConfig  = `{"version":1,"config":{"unclean.leader.election.enable":"true"}}`
)

var (
	abandon           = command.PreviewDrop{Position: pausedPosition, Abandon: true}
	abandonAndPrevent = command.PreviewDrop{Position: pausedPosition, Abandon: true, Prevent: true}
)

// planForOutdatedStep returns the plan for dropping a step that a change in the cluster has made harmful.
// The worker prepares that plan without being asked.
func (w *workerFixture) planForOutdatedStep(t *testing.T) *command.Plan {
	t.Helper()
	f := w.pausedFrame()
	f.Pause.Outdated = &frame.Outdated{Change: "broker 3 is down"}
	w.Submit(f, analysis.Subjects{})
	return w.waitForPlan(t, f)
}

// planForRequest returns the plan for a drop, while the controller is paused in request.
func (w *workerFixture) planForRequest(
	t *testing.T, request *frame.HeldRequest, drop command.PreviewDrop,
) *command.Plan {
	t.Helper()
	f := w.pausedFrame()
	f.Pause.Request = request
	w.Submit(f, analysis.Subjects{})
	w.PreviewDrop(drop)
	return w.waitForPlan(t, f)
}

func (w *workerFixture) pausedFrame() *frame.Frame {
	f := w.presentFrame()
	f.Position = pausedPosition
	return f
}

// waitForPlan returns the plan that the dashboard would show with frame.
func (w *workerFixture) waitForPlan(t *testing.T, f *frame.Frame) *command.Plan {
	t.Helper()
	shown := *f
	w.waitForAnswers().Attach(&shown)
	if shown.Drop == nil {
		t.Fatal("got no plan for the drop, want one")
	}
	return shown.Drop.Plan
}

func TestDropPlanIncludesDeletionThatNewEpochResumes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.ControlMode)
		checkEqual(t, "risk without a deletion", w.planForOutdatedStep(t).Risk, command.NoDataLoss)

		w.requestDeletionOfT()
		plan := w.planForOutdatedStep(t)

		checkEqual(t, "risk with a pending deletion", plan.Risk, command.MayLoseData)
		if len(plan.Expect) != 1 {
			t.Errorf("got the expected effects %+v, want one, for the deletion", plan.Expect)
		}
	})
}

func TestDropPlanForAbandonedDeletionWarnsOfWhatIsAlreadyLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const alreadyLost = "The offsets are gone."
		w := newWorkerFixture(t, frame.ControlMode)
		w.requestDeletionOfT()
		checkEqual(t, "risk if only the step is dropped", w.planForOutdatedStep(t).Risk, command.MayLoseData)
		deletion := &frame.HeldRequest{
			What:       "the deletion of t",
			Lost:       alreadyLost,
			Withdrawal: model.Withdrawal{Deletions: []string{"t"}},
		}

		plan := w.planForRequest(t, deletion, abandon)

		checkEqual(t, "risk if the deletion is abandoned", plan.Risk, command.NoDataLoss)
		if !slices.Contains(plan.WarningTexts(), alreadyLost) {
			t.Errorf("got warnings %q, want them to include %q", plan.WarningTexts(), alreadyLost)
		}
	})
}

func TestDropPreviewAppliesToLaterFrameOfSameStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.ControlMode)
		w.requestDeletionOfT()
		w.Submit(w.pausedFrame(), analysis.Subjects{})
		w.PreviewDrop(abandon)

		later := w.pausedFrame()
		later.Pause.Request = &frame.HeldRequest{Withdrawal: model.Withdrawal{Deletions: []string{"t"}}}
		w.Submit(later, analysis.Subjects{})

		checkEqual(t, "risk if the deletion is abandoned", w.waitForPlan(t, later).Risk, command.NoDataLoss)
	})
}

// The new epoch would elect a leader uncleanly, unless the operator also chooses to prevent that.
func TestDropPlanHonorsPrevention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorkerFixture(t, frame.ControlMode)
		w.setZnode("/config/topics/t", uncleanConfig)
		w.setZnode(statePath, `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[3]}`)
		election := &frame.HeldRequest{Withdrawal: model.Withdrawal{ForbidUnclean: []string{"t"}}}

		plan := w.planForRequest(t, election, abandonAndPrevent)
		checkEqual(t, "risk with prevention", plan.Risk, command.NoDataLoss)

		// The operator turns prevention off, while the frame stays the same.
		w.PreviewDrop(abandon)
		checkEqual(t, "risk without prevention", w.waitForAnswers().Drop.Plan.Risk, command.MayLoseData)
	})
}

// Abandoning a deletion restores the topic's former leader. If that broker has died in the meantime, an
// unclean election follows, so the plan must simulate the restored topic too.
func TestDropPlanSimulatesTopicOfAbandonedDeletion(t *testing.T) {
	tests := []struct {
		name         string
		formerLeader int32
		wantRisk     command.Risk
	}{
		{"former leader is up", 2, command.NoDataLoss},
		{"former leader is down", 3, command.MayLoseData},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorkerFixture(t, frame.ControlMode)
				w.setZnode("/config/topics/t", uncleanConfig)
				w.setZnode("/brokers/topics/t", `{"version":1,"partitions":{"0":[1,2,3]}}`)
				w.setZnode(statePath, `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[3]}`)
				w.requestDeletionOfT()
				deletion := &frame.HeldRequest{Withdrawal: model.Withdrawal{
					Deletions: []string{"t"},
					Leaders: []model.FormerLeader{
						{TopicPartition: model.TP("t", 0), Leader: tt.formerLeader, ISR: []int32{tt.formerLeader}},
					},
				}}

				plan := w.planForRequest(t, deletion, abandon)

				checkEqual(t, "risk", plan.Risk, tt.wantRisk)
			})
		})
	}
}
