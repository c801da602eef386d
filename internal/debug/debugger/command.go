package debugger

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/model"
)

// command handles one command of the operator, in the loop.
func (s *Session) command(ctx context.Context, o pendingCommand) {
	s.dirty = true
	if s.extendsPause(o.command) {
		s.commandedAt = s.opt.Clock()
	}
	switch o.command.(type) {
	case model.KeepPaused: // it changes nothing
	case model.Sequence: // its commands come here one by one
	default:
		s.opt.Journal.Command(s.opt.Clock(), o.command)
	}
	if s.resigning {
		o.answer("", errors.New("kstate is shutting down"))
		return
	}
	told := s.notices.Seq()
	if _, anew := o.command.(model.ResetLab); s.gone && !anew {
		s.notice(model.Error, "the lab could not be restarted: reset it")
	} else if s.carryOut(ctx, o) {
		return
	}
	o.answer("", s.refusalSince(told))
}

// carryOut does what a command says; true if its result comes later.
func (s *Session) carryOut(ctx context.Context, o pendingCommand) bool {
	if s.opt.Mode.Plans() && model.IsPlanned(o.command) {
		s.notice(model.Warn, "nothing was done: a change of a real cluster needs a plan")
		return false
	}
	switch c := o.command.(type) {
	case model.Pause:
		if s.mode == seeking {
			s.notice(model.Info, "no longer running until a step with: "+string(s.until))
		}
		if s.mode != paused {
			s.pause(cmp.Or(c.Why, "paused on request"))
		}
	case model.Continue:
		s.run()
		s.deferred.due, s.continuedAt = false, 0
	case model.KeepPaused:
	case model.ChangePace:
		s.pace = s.pace.Changed(c)
		s.notice(model.Info, "pace: "+s.pace.String())
	case model.SetPace:
		s.pace = c.Pace
	case model.StepBy:
		s.stepBy(ctx, c)
	case model.RunUntil:
		s.runUntil(c)
	case model.InjectFault:
		s.inject(c)
	case model.ClearFault:
		s.clearFault(c)
	case model.ReleaseAnswers:
		s.releaseAnswers(c)
	case model.ForceMove:
		s.forceMove(c)
	case model.RunElection:
		s.runElection(c)
	case model.MoveLeaders:
		s.moveLeaders(c)
	case model.StopBatches:
		s.stopBatches()
	case model.Reassign:
		s.reassign(c)
	case model.Sequence:
		go s.carryAll(ctx, o, c.Commands)
		return true
	case model.ResetLab:
		return s.reset(ctx, o)
	case model.RestartController:
		return s.restart(ctx, o)
	case model.ChangeSetting:
		return s.changeSetting(ctx, o, c)
	default:
		return s.operate(ctx, o)
	}
	return false
}

// stepBy takes the step that the operator saw, and pauses at the next one of that grain.
// It refuses if the engine has moved on.
func (s *Session) stepBy(ctx context.Context, c model.StepBy) {
	at := s.opt.Engine.At()
	switch {
	case s.inFlight != nil:
		s.notice(model.Warn, "not stepped: the last step still waits for ZooKeeper")
	case at == nil:
		s.mode, s.grain, s.ranDry = stepping, c.Grain, false
		s.atEffect = false
		s.notice(model.Info, "nothing to step: the controller is idle")
	case c.Position != s.taken+1:
		s.notice(model.Warn, fmt.Sprintf("not stepped: the controller has moved on to step %d, you saw step %d", s.taken+1, c.Position))
	default:
		s.mode, s.grain, s.stopReason, s.stepZnodes = stepping, c.Grain, "", nil
		s.atEffect = (&model.Record{Step: at}).IsEffect()
		s.perform(ctx, at)
	}
}

// forceMove has the controller refuse an illegal transition.
func (s *Session) forceMove(c model.ForceMove) {
	switch v := s.opt.Engine.View(); {
	case s.opt.Mode != model.LabMode:
		s.notice(model.Warn, "this is possible only in the lab")
	case !c.Illegal(v):
		s.notice(model.Warn, c.Transition.String()+" is legal, or its partition or replica does not exist; you can try only illegal transitions")
	default:
		s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.OperatorMoves{Transition: c.Transition}})
		s.notice(model.Info, c.Transition.String()+" is queued; the controller will refuse it, because it is illegal")
	}
}

// runElection queues the election as an event of the engine, or a large one as several.
func (s *Session) runElection(c model.RunElection) {
	tps := engine.PartitionsOf(s.opt.Engine.View(), c.Scope.Subject)
	if len(tps) == 0 {
		s.notice(model.Warn, "there are no such partitions")
		return
	}
	if plan := largeElection(s.opt.Engine.View(), c.Strategy, tps); plan != nil {
		s.startLeaders(plan)
		return
	}
	s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.OperatorElects{Strategy: c.Strategy, Partitions: tps}})
	s.notice(model.Info, fmt.Sprintf("%s election of %s is queued", c.Strategy, model.Plural(len(tps), "partition")))
}

// changeSetting changes a setting at once, or restarts the controller if Kafka reads the
// setting only at the start.
func (s *Session) changeSetting(ctx context.Context, o pendingCommand, c model.ChangeSetting) bool {
	cfg := s.opt.Engine.Config()
	atStart, err := config.Change(&cfg, c)
	switch {
	case err != nil:
		s.notice(model.Error, err.Error())
		return false
	case atStart:
		return s.restart(ctx, o)
	}
	return s.operate(ctx, o)
}

// operate lets the lab carry out a command, outside the loop; true if it does.
func (s *Session) operate(ctx context.Context, o pendingCommand) bool {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notice(model.Warn, "this is possible only in the lab")
		return false
	}
	generation := s.generation
	go func() {
		text, err := lab.Operate(ctx, o.command)
		s.inLoop(func() {
			switch {
			case s.generation != generation: // it was for the controller before this one, but somebody still waits for the answer
			case err != nil && text != "": // an error would mean that it was refused
				s.notice(model.Warn, err.Error())
				s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.Remarked{Text: err.Error()}})
			case err != nil:
				s.notice(model.Error, err.Error())
			case text != "":
				s.notice(model.Info, text)
				s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.Remarked{Text: text}})
			}
			o.answer(text, err)
		})
	}()
	return true
}

// reset replaces the engine and its environment by new ones.
func (s *Session) reset(ctx context.Context, o pendingCommand) bool {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notice(model.Warn, "only the lab can be reset")
		return false
	}
	s.replace(ctx, lab, o, func(err error) {
		if err != nil {
			s.notice(model.Error, "the lab could not be reset: "+err.Error())
			return
		}
		s.resets++
		s.start()
		s.notice(model.Info, "the lab was reset")
	})
	return true
}

// restart replaces the engine by a new one on the same cluster. The history goes on, and a
// paused controller stays paused.
func (s *Session) restart(ctx context.Context, o pendingCommand) bool {
	lab := labOf(s.opt.Env)
	if lab == nil {
		s.notice(model.Warn, "only the lab's controller can be restarted")
		return false
	}
	if s.mode == stepping {
		s.mode = paused
	}
	s.heldAt = 0 // the new one has not paused yet
	s.replace(ctx, lab, o, func(err error) {
		if err != nil {
			s.notice(model.Error, "the controller could not be restarted: "+err.Error())
			return
		}
		text := "the controller was restarted"
		if c, ok := o.command.(model.ChangeSetting); ok {
			text = "the controller was restarted, because Kafka reads this config only at startup: " + model.CommandText(c)
		}
		s.begin()
		s.accept(model.TimedInput{At: s.opt.Clock(), Of: &model.Remarked{Text: text}})
		s.notice(model.Info, text)
	})
	return true
}

// replace closes the engine and continues with the one that the lab gives for a command.
func (s *Session) replace(ctx context.Context, lab Lab, o pendingCommand, then func(error)) {
	s.generation++
	s.resetting, s.inFlight = true, nil
	s.opt.Engine.Close()
	var fresh *engine.Engine
	var env Environment
	var err error
	s.aside(func() { fresh, env, err = lab.Restart(ctx, o.command) }, func() {
		s.resetting = false
		if s.gone = err != nil; !s.gone {
			s.opt.Engine, s.opt.Env = fresh, env
			s.mu.Lock()
			s.inputs = nil // they are from the old environment
			s.mu.Unlock()
		}
		then(err)
		o.answer("", err)
	})
}
