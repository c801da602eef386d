package debugger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file carries out the operator's commands, in the session's loop. A handler rejects a command by
// calling notify with the level Warn or above. The operator sees that notice on the screen, and a caller
// of Execute gets its text as an error.
//
// The engine is the controller's state machine, which advances in steps. A lab is a simulated cluster
// that kstate owns.

// handleCommand writes cmd to the journal and then executes or rejects it.
func (s *Session) handleCommand(ctx context.Context, cmd pendingCommand) {
	s.dirty = true
	if s.extendsPause(cmd.command) {
		s.pauseTimer.extend(s.opt.Clock())
	}
	if isJournaled(cmd.command) {
		s.opt.Journal.Command(s.opt.Clock(), cmd.command)
	}

	if s.resigning {
		cmd.complete("", errors.New("kstate is shutting down"))
		return
	}

	lastNotice := s.notices.Seq()
	async := s.applyCommand(ctx, cmd)
	if !async {
		cmd.complete("", s.rejectionSince(lastNotice))
	}
}

// isJournaled reports whether c is written to the journal. KeepPaused is left out because it only
// extends the pause, and a Sequence because its commands are handled one by one.
func isJournaled(c model.Command) bool {
	switch c.(type) {
	case model.KeepPaused, model.Sequence:
		return false
	}
	return true
}

// admitCommand reports whether c may be executed. If not, it tells the operator why.
func (s *Session) admitCommand(c model.Command) bool {
	if _, isReset := c.(model.ResetLab); s.engineState == engineStopped && !isReset {
		s.notify(model.Error, "the lab could not be restarted: reset it")
		return false
	}

	// Changes to a real cluster must go through a plan that the operator reviews first.
	if s.opt.Mode.Plans() && model.IsPlanned(c) {
		s.notify(model.Warn, "nothing was done: changing a real cluster requires a plan")
		return false
	}

	if s.opt.Refuses != nil {
		if err := s.opt.Refuses(c); err != nil {
			s.notify(model.Warn, "nothing was done: "+err.Error())
			return false
		}
	}
	return true
}

// applyCommand executes or rejects cmd. It returns true if the work continues in the background and
// will send the command's result itself. Otherwise the caller must call cmd.complete.
func (s *Session) applyCommand(ctx context.Context, cmd pendingCommand) (async bool) {
	if !s.admitCommand(cmd.command) {
		return false
	}

	switch c := cmd.command.(type) {
	// Pausing, stepping and slow motion.
	case model.Pause:
		s.pauseOnRequest(c)
	case model.Continue:
		s.continueFrom(c.Seen)
	case model.KeepPaused:
		// handleCommand has already extended the pause, if that is allowed.
	case model.Consent:
		// The plan itself is carried out outside the session.
		s.addPlanToPurpose(c)
	case model.ChangePace:
		s.releaseHold(hold.ByKeypress)
		s.pace = s.pace.Changed(c)
		s.notify(model.Info, "pace: "+s.pace.String())
	case model.SetPace:
		s.releaseHold(hold.ByKeypress)
		s.pace = c.Pace
	case model.StepBy:
		s.stepBy(ctx, c)
	case model.DropStep:
		s.dropStep(c)
	case model.RunUntil:
		s.runUntil(c)

	// Injected faults.
	case model.InjectFault:
		s.armFault(c)
	case model.ClearFault:
		s.clearFault(c)
	case model.ReleaseAnswers:
		s.releaseResponses(c)

	// Work for the controller.
	case model.ForceMove:
		s.forceMove(c)
	case model.RunElection:
		s.runElection(c, cmd.scripted)
	case model.MoveLeaders:
		s.moveLeaders(c)
	case model.StopBatches:
		s.stopBatches()
	case model.Reassign:
		s.reassign(c)

	// Commands that finish in the background.
	case model.Sequence:
		go s.executeSequence(ctx, cmd, c.Commands)
		return true
	case model.ResetLab:
		return s.resetLab(ctx, cmd)
	case model.RestartController:
		return s.restartController(ctx, cmd)
	case model.ChangeSetting:
		return s.changeSetting(ctx, cmd, c)
	default:
		return s.forwardToLab(ctx, cmd)
	}
	return false
}

// pauseOnRequest handles a Pause command. An existing pause keeps its reason.
func (s *Session) pauseOnRequest(c model.Pause) {
	s.setPausePurpose(c)
	if s.stepper.is(paused) {
		return
	}

	if s.stepper.is(seeking) {
		s.notify(model.Info, "no longer running until a step contains: "+s.stepper.soughtText())
	}
	s.pause(cmp.Or(c.Why, "paused on request"))
	if c.AtBreakpoint {
		s.stepper.markBreakpoint()
	}
}

// continueFrom resumes a paused controller. seen is the frame that was on the operator's screen, or
// nil. If that frame has outdated information about topic deletions requested during the pause,
// continueFrom warns the operator instead of resuming.
func (s *Session) continueFrom(seen *model.Frame) {
	fromScreen := seen != nil
	if fromScreen && !s.showsSteppedDeletions(seen) {
		s.notify(model.Warn, "can't continue: the screen was out of date")
		return
	}

	// A deletion that the operator chose to step through may not have been written to ZooKeeper yet.
	// This timestamp makes admitWrite reject it, now that the pause is over.
	if fromScreen && s.stepper.isManual() {
		s.pauseEndedAt = time.Now()
	}

	s.releaseHoldByKeypress()
	promisedToStop := fromScreen && seen.StopsToErase()
	if !promisedToStop {
		s.permitSteppedDeletions()
	}

	s.resume()
	s.role.cancelPause()
	s.autoResumed = resumption{}
}

// stepBy performs the pending step and then advances the controller by the step size in c.Grain, such
// as one event. It rejects the command if the pending step is no longer the one that the operator saw.
func (s *Session) stepBy(ctx context.Context, c model.StepBy) {
	step := s.opt.Engine.At()
	switch {
	case s.isLateStep():
		s.notify(model.Warn, "can't step: "+model.RequestEnded+", and the controller is running")
	case s.inFlight.hasEventStep():
		s.notify(model.Warn, "can't step: the last step is still waiting for ZooKeeper")
	case step == nil:
		s.stepper.stepBy(c.Grain, nil, noPosition)
		s.notify(model.Info, "nothing to step: the controller is idle")
	case c.Position != s.position():
		s.notify(model.Warn, "can't step: "+s.describeMovedOn(c.Position))
	default:
		s.releaseHoldByKeypress()
		s.stepper.stepBy(c.Grain, step, s.position())
		if s.approveStep() {
			s.startStep(ctx, step)
		}
	}
}

// describeMovedOn explains that a command refers to a step that is no longer the pending one.
func (s *Session) describeMovedOn(seenPosition uint64) string {
	return fmt.Sprintf("the controller has moved on to step %d (you saw step %d)", s.position(), seenPosition)
}

// runElection queues a partition leader election, splitting a large one into batches. scripted is
// true if the command comes from a scenario.
func (s *Session) runElection(c model.RunElection, scripted bool) {
	partitions := engine.PartitionsIn(s.opt.Engine.View(), c.Scope)
	if len(partitions) == 0 {
		s.notify(model.Warn, "there are no such partitions")
		return
	}
	if plan := planLargeElection(s.opt.Engine.View(), c.Strategy, partitions); plan != nil {
		s.startLeaderMove(plan, scripted)
		return
	}

	s.queueElection(c.Strategy, partitions, scripted)
	count := model.Plural(len(partitions), "partition")
	s.notify(model.Info, fmt.Sprintf("%s election queued for %s", c.Strategy, count))
}

// runUntil runs the controller until it reaches a step whose text contains the pattern c.Step. The
// step at which it is currently paused is not considered a match.
func (s *Session) runUntil(c model.RunUntil) {
	if c.Step == "" {
		s.notify(model.Warn, "enter the step text to stop at")
		return
	}

	s.releaseHoldByKeypress()
	s.stepper.seek(c.Step)
	s.notify(model.Info, "running until a step contains: "+string(c.Step))
}

// rejectionSince returns, as an error, the first warning or error notice with a sequence number above
// seq. It returns nil if there is none.
func (s *Session) rejectionSince(seq uint64) error {
	for _, notice := range s.notices {
		if notice.Seq > seq && notice.Level >= model.Warn {
			return errors.New(notice.Text)
		}
	}
	return nil
}
