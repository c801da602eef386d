package analysis_test

import (
	"slices"
	"testing"
	"testing/synctest"

	"kstate/internal/debug/analysis"
	"kstate/model"
)

// The term after a drop resumes every deletion that is not withdrawn, and the operator must be asked about that.
func TestThePlanOfADropHasTheEffectsOfTheNewTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newWorkerFixture(t, model.ControlMode)
		plan := func(change func(*model.Frame)) *model.Plan {
			f := b.frame(nil)
			f.Position = 5
			change(f)
			b.Submit(f, analysis.Subjects{})
			if b.waitForAnswers().Attach(f); f.Drop == nil {
				return &model.Plan{}
			}
			return f.Drop.Plan
		}
		outdated := func(f *model.Frame) { f.Outdated = &model.Outdated{} }
		if p := plan(outdated); p.Risk != model.NoDataLoss {
			t.Errorf("with nothing to resume: %+v", p)
		}

		b.setZnode("/admin/delete_topics/t", "")
		if p := plan(outdated); p.Risk != model.MayLoseData || len(p.Expect) != 1 {
			t.Errorf("with a deletion to resume: %+v", p)
		}

		b.PreviewDrop(model.PreviewDrop{Position: 5, Abandon: true})
		request := &model.HeldRequest{What: "the deletion of t", Lost: "The offsets are gone.", Withdrawal: model.Withdrawal{Deletions: []string{"t"}}}
		if p := plan(func(f *model.Frame) { f.Request = request }); p.Risk != model.NoDataLoss || !slices.Contains(p.Warnings, request.Lost) {
			t.Errorf("with that deletion abandoned: %+v", p)
		}
	})
}

func TestThePlanOfAnAbandonmentHasItsPrevention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newWorkerFixture(t, model.ControlMode)
		b.setZnode("/config/topics/t", `{"version":1,"config":{"unclean.leader.election.enable":"true"}}`)
		b.setZnode("/brokers/topics/t/partitions/0/state", `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":0,"isr":[3]}`)
		f := b.frame(nil)
		f.Position, f.Request = 5, &model.HeldRequest{Withdrawal: model.Withdrawal{ForbidUnclean: []string{"t"}}}
		b.Submit(f, analysis.Subjects{})
		for prevent, want := range map[bool]model.Risk{true: model.NoDataLoss, false: model.MayLoseData} {
			b.PreviewDrop(model.PreviewDrop{Position: 5, Abandon: true, Prevent: prevent})
			if a := b.waitForAnswers(); a.Drop.Plan.Risk != want {
				t.Errorf("with prevention %v: %+v", prevent, a.Drop.Plan)
			}
		}
	})
}

// The topic whose deletion is abandoned is a part of the trial: its former leader may have died meanwhile.
func TestThePlanOfAnAbandonedDeletionTestsItsTopic(t *testing.T) {
	for leader, want := range map[int32]model.Risk{2: model.NoDataLoss, 3: model.MayLoseData} {
		synctest.Test(t, func(t *testing.T) {
			b := newWorkerFixture(t, model.ControlMode)
			b.setZnode("/config/topics/t", `{"version":1,"config":{"unclean.leader.election.enable":"true"}}`)
			b.setZnode("/brokers/topics/t", `{"version":1,"partitions":{"0":[1,2,3]}}`)
			b.setZnode("/brokers/topics/t/partitions/0/state", `{"controller_epoch":1,"leader":-1,"version":1,"leader_epoch":1,"isr":[3]}`)
			b.setZnode("/admin/delete_topics/t", "")
			former := model.FormerLeader{TopicPartition: model.TP("t", 0), Leader: leader, ISR: []int32{leader}}
			f := b.frame(nil)
			f.Position, f.Request = 5, &model.HeldRequest{Withdrawal: model.Withdrawal{Deletions: []string{"t"}, Leaders: []model.FormerLeader{former}}}
			b.Submit(f, analysis.Subjects{})
			b.PreviewDrop(model.PreviewDrop{Position: 5, Abandon: true})
			if p := b.waitForAnswers().Drop.Plan; p.Risk != want {
				t.Errorf("with the former leader %d: %+v", leader, p)
			}
		})
	}
}
