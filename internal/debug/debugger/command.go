package debugger

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/debug/hold"
	"kstate/model"
)

// This file carries out the operator's commands, in the session's loop. A command is refused by giving a
// notice, a message on the screen, at the level Warn or above; a caller of Execute gets its text as an error.
//
// The engine is the controller's state machine, which advances in steps. A lab is a simulated cluster that
// kstate owns.

// handleCommand writes cmd to the journal and then executes or rejects it.
func (s *Session) handleCommand(ctx context.Context, cmd pendingCommand) {
	s.dirty = true
	if s.extendsPause(cmd.command) {
		s.pauseTimer.extend(s.opt.Clock())
	}
	switch cmd.command.(type) {
	case model.KeepPaused: // not journaled: it only extends the pause
	case model.Sequence: // not journaled: its commands come here one by one
	default:
		s.opt.Journal.Command(s.opt.Clock(), cmd.command)
	}
	if s.resigning {
		cmd.complete("", errors.New("kstate is shutting down"))
		return
	}
	lastNotice := s.notices.Seq()
	if _, isReset := cmd.command.(model.ResetLab); s.engineState == engineStopped && !isReset {
		s.notify(model.Error, "the lab could not be restarted: reset it")
	} else if s.applyCommand(ctx, cmd) {
		return // the command is answered when it has finished
	}
	cmd.complete("", s.refusalSince(lastNotice))
}

// applyCommand executes cmd. It returns true if the work continues in the background and will send
// the command's result itself. Otherwise the caller must call cmd.answer.
//
// Commands that would change a real cluster are rejected because they must go through a plan that
// the operator reviews first.
func (s *Session) applyCommand(ctx context.Context, cmd pendingCommand) (async bool) {
	if s.opt.Mode.Plans() && model.IsPlanned(cmd.command) {
		s.notify(model.Warn, "nothing was done: changing a real cluster requires a plan")
		return false
	}
	if s.opt.Refuses != nil {
		if why := s.opt.Refuses(cmd.command); why != nil {
			s.notify(model.Warn, "nothing was done: "+why.Error())
			return false
		}
	}
	switch c := cmd.command.(type) {
	case model.Pause:
		s.setPausePurpose(c)
		if s.stepper.is(seeking) {
			s.notify(model.Info, "no longer running until a step contains: "+s.stepper.soughtText())
		}
		if !s.stepper.is(paused) {
			s.pause(cmp.Or(c.Why, "paused on request"))
			if c.AtBreakpoint {
				s.stepper.markBreakpoint()
			}
		}
	case model.Continue:
		s.continueFrom(c.Seen)
	case model.KeepPaused:
	case model.Consent: // the plan has been handed to whoever writes it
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
	case model.InjectFault:
		s.armFault(c)
	case model.ClearFault:
		s.clearFault(c)
	case model.ReleaseAnswers:
		s.releaseResponses(c)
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

// continueFrom resumes a paused controller. Its argument is the frame that was on the operator's
// screen, or nil. If that frame has outdated information about topic deletions requested during the
// pause, continueFrom warns the operator instead of resuming.
func (s *Session) continueFrom(seen *model.Frame) {
	if seen != nil && !s.showsSteppedDeletions(seen) {
		s.notify(model.Warn, "can't continue: the screen was out of date")
		return
	}
	if seen != nil && s.stepper.isManual() { // the marker of a deletion that was confirmed with s may be on its way
		s.pauseEndedAt = time.Now()
	}
	s.releaseHoldByKeypress()
	if seen == nil || !seen.StopsToErase() {
		s.permitSteppedDeletions()
	}
	s.resume()
	s.role.cancelPause()
	s.autoResumed = resumption{}
}

// stepBy performs the pending step and then advances the controller by the step size in c.Grain, such as one
// event. It rejects the command if the pending step is no longer the one that the operator saw.
func (s *Session) stepBy(ctx context.Context, c model.StepBy) {
	step := s.opt.Engine.At()
	switch {
	case s.isLateStep():
		s.notify(model.Warn, "can't step: "+model.RequestEnded+", and the controller is running")
	case s.inFlight.hasEventStep():
		s.notify(model.Warn, "can't step: the last step is still waiting for ZooKeeper")
	case step == nil:
		s.stepper.stepBy(c.Grain, nil, 0)
		s.notify(model.Info, "nothing to step: the controller is idle")
	case c.Position != s.position():
		s.notify(model.Warn, fmt.Sprintf("can't step: the controller has moved on to step %d (you saw step %d)", s.position(), c.Position))
	default:
		s.releaseHoldByKeypress()
		s.stepper.stepBy(c.Grain, step, s.position())
		if s.approveStep() {
			s.startStep(ctx, step)
		}
	}
}

// forceMove queues an illegal state transition so that the operator can watch the controller reject
// it. It works only in the lab.
func (s *Session) forceMove(c model.ForceMove) {
	switch v := s.opt.Engine.View(); {
	case s.opt.Mode != model.LabMode:
		s.notify(model.Warn, "this works only in the lab")
	case !c.Illegal(v):
		s.notify(model.Warn, c.Transition.String()+" is legal, or its partition or replica does not exist; you can try only illegal transitions")
	default:
		s.acceptNow(&model.OperatorMoves{Transition: c.Transition})
		s.notify(model.Info, c.Transition.String()+" is queued; the controller will reject it as illegal")
	}
}

// runElection queues a partition leader election, splitting a large one into batches.
func (s *Session) runElection(c model.RunElection, scripted bool) {
	tps := engine.PartitionsIn(s.opt.Engine.View(), c.Scope)
	if len(tps) == 0 {
		s.notify(model.Warn, "there are no such partitions")
		return
	}
	if plan := largeElection(s.opt.Engine.View(), c.Strategy, tps); plan != nil {
		s.startLeaderMove(plan, scripted)
		return
	}
	s.queueElection(c.Strategy, tps, scripted)
	s.notify(model.Info, fmt.Sprintf("%s election queued for %s", c.Strategy, model.Plural(len(tps), "partition")))
}

// changeSetting changes a config in the lab. If Kafka reads the config only at startup, it also
// restarts the controller.
func (s *Session) changeSetting(ctx context.Context, cmd pendingCommand, c model.ChangeSetting) (async bool) {
	cfg := s.opt.Engine.Config()
	atStart, err := config.Change(&cfg, c)
	switch {
	case err != nil:
		s.notify(model.Error, err.Error())
		return false
	case atStart:
		return s.restartController(ctx, cmd)
	}
	return s.forwardToLab(ctx, cmd)
}

// forwardToLab runs a lab command, such as killing a broker, in the background. If the cluster is
// not a lab, it rejects the command and returns false.
func (s *Session) forwardToLab(ctx context.Context, cmd pendingCommand) (async bool) {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notify(model.Warn, "this works only in the lab")
		return false
	}
	generation := s.generation
	go func() {
		text, err := lab.Operate(ctx, cmd.command)
		s.runInLoop(func() {
			switch {
			case s.generation != generation: // the controller has been replaced: answer, but show nothing
			case err != nil && text != "": // the command was carried out, but not as intended
				s.notify(model.Warn, err.Error())
				s.acceptNow(&model.Remarked{Text: err.Error()})
			case err != nil:
				s.notify(model.Error, err.Error())
			case text != "":
				s.notify(model.Info, text)
				if s.opt.NotesAllCommands || !s.eventWillReport(cmd.command) {
					_, produces := cmd.command.(model.Produce)
					s.acceptNow(&model.Remarked{Text: text, Routine: produces})
				}
			}
			cmd.complete(text, err)
		})
	}()
	return true
}

// eventWillReport reports whether the controller event that a lab command causes says the same as the command's own
// note would. The history then gets no note, so that one action is one entry.
func (s *Session) eventWillReport(c model.Command) bool {
	if s.isReplacingEngine() || !s.opt.Engine.IsActive() {
		return false
	}

	switch c := c.(type) {
	case model.CreateTopic, model.AddPartitions:
		return true
	case model.DeleteTopic:
		// If deletion is disabled, the event only removes the marker and does not name the topic.
		return s.opt.Engine.Config().DeleteTopicEnable
	case model.ExpireSession:
		isController := c.Broker < 0
		return isController
	}
	return false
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

// refusalSince returns, as an error, the first warning or error notice with a sequence number above
// seq. It returns nil if there is none.
func (s *Session) refusalSince(seq uint64) error {
	for i := range s.notices {
		if n := &s.notices[i]; n.Seq > seq && n.Level >= model.Warn {
			return errors.New(n.Text)
		}
	}
	return nil
}
