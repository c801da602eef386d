package debugger

import (
	"context"
	"errors"

	"kstate/model"
)

// This file has methods by which other goroutines use a Session. Each queues its work for the session's loop,
// the goroutine that owns the controller.

// pendingCommand is a command of the operator that has not been answered yet.
type pendingCommand struct {
	command  model.Command
	done     chan<- commandResult // nil if nobody waits
	scripted bool                 // it is a line of a scenario
}

// commandResult is what Execute returns.
type commandResult struct {
	text string
	err  error
}

// answer sends the result to the caller of Execute, if there is one. Call it once.
func (cmd pendingCommand) answer(text string, err error) {
	if cmd.done != nil {
		cmd.done <- commandResult{text, err}
	}
}

// Execute queues a command, and waits until it has been carried out or refused. It does not wait for the
// controller's reaction. The text says what was done; the error is the refusal, or ctx.Err().
func (s *Session) Execute(ctx context.Context, c model.Command) (string, error) {
	return s.execute(ctx, pendingCommand{command: c})
}

// ScenarioStage is a Session as a scenario uses it. Only its elections differ, see Session.elect.
type ScenarioStage struct{ *Session }

// Execute is Session.Execute for a line of a scenario.
func (s ScenarioStage) Execute(ctx context.Context, c model.Command) (string, error) {
	return s.execute(ctx, pendingCommand{command: c, scripted: true})
}

func (s *Session) execute(ctx context.Context, cmd pendingCommand) (string, error) {
	done := make(chan commandResult, 1)
	cmd.done = done
	s.inbox.addCommand(cmd)
	select {
	case r := <-done:
		return r.text, r.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// executeSequence carries out commands one after the other, until one is refused.
func (s *Session) executeSequence(ctx context.Context, cmd pendingCommand, list []model.Command) {
	var err error
	for i := 0; err == nil && i < len(list); i++ {
		_, err = s.Execute(ctx, list[i])
	}
	cmd.answer("", err)
}

// Frame returns a snapshot of everything that the screen shows. It reflects all inputs that were queued
// before the call.
func (s *Session) Frame(ctx context.Context) (model.Frame, error) {
	seen := make(chan model.Frame, 1)
	s.inLoop(func() {
		if !s.hasEngine() {
			close(seen)
			return
		}
		seen <- s.frame()
	})
	select {
	case f, ok := <-seen:
		if !ok {
			return f, errors.New("there is no controller at the moment")
		}
		return f, nil
	case <-ctx.Done():
		return model.Frame{}, ctx.Err()
	}
}

// Remark notes in the history what was done to the world around the controller. It may be
// called from any goroutine and never blocks.
func (s *Session) Remark(text string) { s.Input(&model.Remarked{Text: text}) }

// Notify tells the operator something, and records that in the journal. Any goroutine may call it.
func (s *Session) Notify(l model.Level, text string) { s.inLoop(func() { s.notice(l, text) }) }

// RecordCommand records in the journal a command that is carried out elsewhere. Any goroutine may call it.
func (s *Session) RecordCommand(c model.Command) {
	s.inLoop(func() { s.opt.Journal.Command(s.opt.Clock(), c) })
}

// Redraw makes the session publish a new frame, as it does after any queued work. Any goroutine may call it.
func (s *Session) Redraw() { s.inLoop(func() {}) }
