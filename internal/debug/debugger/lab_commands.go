package debugger

import (
	"context"

	"kstate/internal/config"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// This file carries out the commands that work only in the lab, a simulated cluster that kstate owns.
// A method that returns async == true continues in the background and completes the command itself.

// forceMove queues an illegal state transition so that the operator can watch the controller reject it.
func (s *Session) forceMove(c command.ForceMove) error {
	view := s.opt.Engine.View()
	switch {
	case s.opt.Mode != frame.LabMode:
		return s.refuse(model.Warn, "this works only in the lab")
	case !c.Illegal(view):
		return s.refuse(model.Warn, c.Transition.String()+
			" is legal, or its partition or replica does not exist; you can try only illegal transitions")
	default:
		s.acceptNow(&model.OperatorMoves{Transition: c.Transition})
		s.notify(model.Info, c.Transition.String()+" is queued; the controller will reject it as illegal")
	}
	return nil
}

// changeSetting changes a config in the lab. If Kafka reads the config only at startup, it also
// restarts the controller.
func (s *Session) changeSetting(
	ctx context.Context, cmd pendingCommand, c command.ChangeSetting,
) (async bool, refusal error) {
	// Try the change on a copy. The lab makes the real change.
	cfg := s.opt.Engine.Config()
	needsRestart, err := config.Change(&cfg, c)
	if err != nil {
		return false, s.refuse(model.Error, err.Error())
	}

	if needsRestart {
		return s.restartController(ctx, cmd)
	}
	return s.forwardToLab(ctx, cmd)
}

// forwardToLab runs a lab command, such as killing a broker, in the background. If the cluster is
// not a lab, it rejects the command.
func (s *Session) forwardToLab(ctx context.Context, cmd pendingCommand) (async bool, refusal error) {
	lab := labOf(s.opt.Env)
	if lab == nil {
		return false, s.refuse(model.Warn, "this works only in the lab")
	}

	generation := s.generation
	stepsBefore := s.stepsTaken
	go func() {
		text, err := lab.Operate(ctx, cmd.command)
		s.runInLoop(func() {
			// If the controller has been replaced meanwhile, only the command's caller gets the result.
			if s.generation == generation {
				s.reportLabResult(cmd.command, stepsBefore, text, err)
			}
			cmd.complete(text, err)
		})
	}()
	return true, nil
}

// reportLabResult tells the operator what Lab.Operate returned for c, and notes in the history what
// was done. stepsBefore is the number of steps that the controller had taken before c.
func (s *Session) reportLabResult(c command.Command, stepsBefore uint64, text string, err error) {
	switch {
	case err != nil && text != "": // the command was carried out, but not as intended
		s.notify(model.Warn, err.Error())
		s.acceptNow(&model.Remarked{Text: err.Error()})
	case err != nil:
		s.notify(model.Error, err.Error())
	case text != "":
		s.notify(model.Info, text)
		if s.opt.NotesAllCommands || !s.eventWillReport(c) {
			_, isProduce := c.(command.Produce)

			// If the controller was quicker, the list of events would have the cause after its effect.
			isLate := causesEventAtOnce(c) && s.stepsTaken != stepsBefore
			s.acceptNow(&model.Remarked{Text: text, Routine: isProduce, Background: isLate && !s.opt.NotesAllCommands})
		}
	}
}

// eventWillReport reports whether the controller event that a lab command causes says the same as the
// command's own note would. The history then gets no note, so that one action is one entry.
func (s *Session) eventWillReport(c command.Command) bool {
	if s.isReplacingEngine() || !s.opt.Engine.IsActive() {
		return false
	}

	switch c := c.(type) {
	case command.CreateTopic, command.AddPartitions:
		return true
	case command.DeleteTopic:
		// If deletion is disabled, the event only removes the marker and does not name the topic.
		return s.opt.Engine.Config().DeleteTopicEnable
	case command.ExpireSession:
		isController := c.Broker < 0
		return isController
	}
	return false
}

// causesEventAtOnce reports whether the controller may notice a lab command before it has returned, and
// then report the same thing.
func causesEventAtOnce(c command.Command) bool {
	switch c.(type) {
	case command.StartBroker, command.ExpireSession, command.FailLogDir, command.MoveController:
		return true
	}
	return false
}
