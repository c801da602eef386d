package analysis

import (
	"context"
	"reflect"

	"kstate/internal/config"
	"kstate/internal/ops/admin"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// dropBasis is all that the test of a dropped step depends on. The test takes as long as a takeover's, so it is
// repeated only when this changes.
type dropBasis struct {
	command model.DropStep
	request *model.HeldRequest
	znodes  *znodes.Node // the root, which any change replaces
}

// wantedDrop is the drop that the operator asks about, or else the one that the next key would make.
func (j *job) wantedDrop() (c model.DropStep, ok bool) {
	f := j.frame
	asked := model.DropStep(j.drop)
	isPossible := f.Stepped != nil
	if asked.Abandon {
		isPossible = f.Request != nil && f.Request.TooLate == ""
	}
	if isPossible && asked.Position == f.Position {
		return asked, true
	}
	return model.DropStep{Position: f.Position}, f.Outdated != nil && f.Mode == model.ControlMode
}

// updateDrop tests the new term of a drop on a copy. It keeps the last plan if the new one is the same, because the
// operator may be about to confirm it.
func (w *Worker) updateDrop(j *job, s *Snapshot, c model.DropStep) {
	basis := dropBasis{c, j.frame.Request, s.Znodes.Find("/")}
	if j.answers.Drop != nil && basis == j.dropBasis {
		return
	}
	drop := &model.DropPlan{Command: c, Plan: planDrop(j.frame, s, c)}
	if reflect.DeepEqual(drop, j.answers.Drop) {
		drop = j.answers.Drop
	}
	w.publish(j, func(newest *job) { newest.answers.Drop, newest.dropBasis = drop, basis })
}

func planDrop(f *model.Frame, s *Snapshot, c model.DropStep) *model.Plan {
	if s.Err != nil {
		what := "drop the step"
		if f.Stepped != nil {
			what += " and abandon " + f.Stepped.What
		}
		return &model.Plan{What: what, Source: f.Source, Confirm: "drop",
			Warnings: []string{"kstate can't tell what it would do in the new controller epoch: " + s.Err.Error()}}
	}
	snap := s.With(config.OfEngine(s.Controller)) // an earlier abandonment may have turned the balancer off
	return admin.PlanDrop(context.Background(), f, c, snap, s.Decode.clusterOf(snap))
}
