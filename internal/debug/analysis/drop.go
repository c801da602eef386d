package analysis

import (
	"context"
	"reflect"

	"kstate/internal/config"
	"kstate/internal/ops/admin"
	"kstate/internal/zk/znodes"
	"kstate/model/command"
	"kstate/model/frame"
)

// A dropBasis holds the inputs to the simulation that previews a command.DropStep. The simulation starts a
// new controller epoch and is as slow as that of a takeover, so it is repeated only when the inputs change.
type dropBasis struct {
	command   command.DropStep
	request   *frame.HeldRequest
	znodeRoot *znodes.Node
}

func (b dropBasis) equal(other dropBasis) bool {
	return b.command == other.command && b.request == other.request && b.znodeRoot.Equal(other.znodeRoot)
}

// wantedDrop returns the DropStep command whose effects should be previewed, if any. It prefers the
// one that the operator asked to preview. Otherwise, if the pending step is outdated in control
// mode, it returns the command that the next keypress would send.
func (j *job) wantedDrop() (c command.DropStep, ok bool) {
	f := j.frame
	asked := command.DropStep(j.drop)

	// A plain drop can be previewed while the operator steps through a topic deletion. One that also
	// abandons the current request needs a request that can still be abandoned.
	isPossible := f.Pause.Stepped != nil
	if asked.Abandon {
		isPossible = f.Pause.Request != nil && f.Pause.Request.TooLate == ""
	}
	if isPossible && asked.Position == f.Position {
		return asked, true
	}

	isOutdated := f.Pause.Outdated != nil && f.Mode == frame.ControlMode
	return command.DropStep{Position: f.Position}, isOutdated
}

// updateDrop simulates the new controller epoch that command c would start and publishes the
// resulting plan. If the plan hasn't changed, it keeps the previous one, because the operator may
// be about to confirm it.
func (w *Worker) updateDrop(j *job, s *Snapshot, c command.DropStep) {
	basis := dropBasis{command: c, request: j.frame.Pause.Request, znodeRoot: s.Znodes.Find("/")}
	if j.answers.Drop != nil && basis.equal(j.dropBasis) {
		return
	}

	drop := &frame.DropPlan{Command: c, Plan: planDrop(j.frame, s, c)}
	if reflect.DeepEqual(drop, j.answers.Drop) {
		drop = j.answers.Drop
	}

	w.publish(j, func(newest *job) {
		newest.answers.Drop = drop
		newest.dropBasis = basis
	})
}

// planDrop returns the plan for command c. If the znodes are unknown, the plan only warns about that.
func planDrop(f *frame.Frame, s *Snapshot, c command.DropStep) *command.Plan {
	if s.Err != nil {
		what := "drop the step"
		if f.Pause.Stepped != nil {
			what += " and abandon " + f.Pause.Stepped.What
		}
		return &command.Plan{
			What:    what,
			Source:  f.Source,
			Confirm: "drop",
			Warnings: command.OtherWarnings(
				"kstate can't tell what it would do in the new controller epoch: " + s.Err.Error()),
		}
	}

	// Use the controller's current configs, because abandoning an earlier request may have turned off
	// automatic leader rebalancing.
	snap := s.With(config.OfEngine(s.Controller))
	return admin.PlanDrop(context.Background(), f, c, snap, s.Decode.clusterOf(snap))
}
