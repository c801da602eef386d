package debugger

import (
	"context"
	"errors"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
)

// This file carries out the operator's commands, in the session's loop. A handler rejects a command by
// returning the result of s.refuse. The operator sees the reason as a notice, and the command's sender
// gets it as the reply.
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

	refusal := s.admitCommand(cmd.command)
	async := false
	if refusal == nil {
		async, refusal = s.applyCommand(ctx, cmd)
	}
	if !async {
		cmd.complete("", refusal)
	}
}

// refuse shows the operator why a command is rejected, and returns that reason as an error.
func (s *Session) refuse(level model.Level, why string) error {
	s.notify(level, why)
	return errors.New(why)
}

// isJournaled reports whether c is written to the journal. KeepPaused is left out because it only
// extends the pause, and a Sequence because its commands are handled one by one.
func isJournaled(c command.Command) bool {
	switch c.(type) {
	case command.KeepPaused, command.Sequence:
		return false
	}
	return true
}

// admitCommand returns the reason why c may not be executed, or nil.
func (s *Session) admitCommand(c command.Command) error {
	if _, isReset := c.(command.ResetLab); s.engineState == engineStopped && !isReset {
		return s.refuse(model.Error, "the lab could not be restarted: reset it")
	}

	// Changes to a real cluster must go through a plan that the operator reviews first.
	if s.opt.Mode.NeedsConfirmation() && command.IsPlanned(c) {
		return s.refuse(model.Warn, "nothing was done: changing a real cluster requires a plan")
	}

	if s.opt.Refuses != nil {
		if err := s.opt.Refuses(c); err != nil {
			return s.refuse(model.Warn, "nothing was done: "+err.Error())
		}
	}
	return nil
}

// applyCommand executes or rejects cmd. If async is true, the work continues in the background and
// will send the command's result itself. Otherwise the caller must call cmd.complete.
func (s *Session) applyCommand(ctx context.Context, cmd pendingCommand) (async bool, refusal error) {
	switch c := cmd.command.(type) {
	// Pausing, stepping and slow motion.
	case command.Pause:
		s.pauseOnRequest(c)
	case command.Continue:
		refusal = s.continueFrom(ctx, c.Seen)
	case command.KeepPaused:
		// handleCommand has already extended the pause, if that is allowed.
	case command.Consent:
		// The plan itself is carried out outside the session.
		s.addPlanToPurpose(c)
	case command.ChangePace:
		s.releaseHold(hold.ByKeypress)
		s.pace = s.pace.Changed(c)
		s.notify(model.Info, "pace: "+s.pace.String())
	case command.SetPace:
		s.releaseHold(hold.ByKeypress)
		s.pace = c.Pace
	case command.StepBy:
		refusal = s.stepBy(ctx, c)
	case command.DropStep:
		refusal = s.dropStep(c)
	case command.RunUntil:
		refusal = s.runUntil(c)

	// Injected faults.
	case command.InjectFault:
		refusal = s.armFault(c)
	case command.ClearFault:
		refusal = s.clearFault(c)
	case command.ReleaseAnswers:
		refusal = s.releaseResponses(c)

	// Work for the controller.
	case command.ForceMove:
		refusal = s.forceMove(c)
	case command.RunElection:
		refusal = s.runElection(c, cmd.scripted)
	case command.MoveLeaders:
		refusal = s.moveLeaders(c)
	case command.StopBatches:
		refusal = s.stopBatches()
	case command.Reassign:
		return s.reassign(cmd, c), nil
	case command.CancelReassignments:
		return s.cancelReassignments(cmd, c.Topic)

	// Commands that finish in the background.
	case command.Sequence:
		go s.executeSequence(ctx, cmd, c.Commands)
		return true, nil
	case command.ResetLab:
		return s.resetLab(ctx, cmd)
	case command.RestartController:
		return s.restartController(ctx, cmd)
	case command.ChangeSetting:
		return s.changeSetting(ctx, cmd, c)
	default:
		return s.forwardToLab(ctx, cmd)
	}
	return false, refusal
}
