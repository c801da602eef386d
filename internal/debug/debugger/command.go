package debugger

import (
	"context"
	"errors"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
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
func isJournaled(c command.Command) bool {
	switch c.(type) {
	case command.KeepPaused, command.Sequence:
		return false
	}
	return true
}

// admitCommand reports whether c may be executed. If not, it tells the operator why.
func (s *Session) admitCommand(c command.Command) bool {
	if _, isReset := c.(command.ResetLab); s.engineState == engineStopped && !isReset {
		s.notify(model.Error, "the lab could not be restarted: reset it")
		return false
	}

	// Changes to a real cluster must go through a plan that the operator reviews first.
	if s.opt.Mode.NeedsConfirmation() && command.IsPlanned(c) {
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
	case command.Pause:
		s.pauseOnRequest(c)
	case command.Continue:
		s.continueFrom(ctx, c.Seen)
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
		s.stepBy(ctx, c)
	case command.DropStep:
		s.dropStep(c)
	case command.RunUntil:
		s.runUntil(c)

	// Injected faults.
	case command.InjectFault:
		s.armFault(c)
	case command.ClearFault:
		s.clearFault(c)
	case command.ReleaseAnswers:
		s.releaseResponses(c)

	// Work for the controller.
	case command.ForceMove:
		s.forceMove(c)
	case command.RunElection:
		s.runElection(c, cmd.scripted)
	case command.MoveLeaders:
		s.moveLeaders(c)
	case command.StopBatches:
		s.stopBatches()
	case command.Reassign:
		s.reassign(c)
	case command.CancelReassignments:
		s.cancelReassignments(c.Topic)

	// Commands that finish in the background.
	case command.Sequence:
		go s.executeSequence(ctx, cmd, c.Commands)
		return true
	case command.ResetLab:
		return s.resetLab(ctx, cmd)
	case command.RestartController:
		return s.restartController(ctx, cmd)
	case command.ChangeSetting:
		return s.changeSetting(ctx, cmd, c)
	default:
		return s.forwardToLab(ctx, cmd)
	}
	return false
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
