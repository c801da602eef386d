package cli

import (
	"errors"

	"kstate/internal/cluster/source"
	"kstate/internal/util/progress"
	"kstate/internal/util/term"
)

// This file deals with slow work: it shows progress on a terminal, and lets Ctrl-C or a deadline
// end work that changes nothing.

// showProgress sets up a status line for the command's progress if a terminal is attached. The line
// shows inv.workingTask while no other task is running, so that a slow command is never silent.
func (inv *invocation) showProgress() {
	streams := &inv.console
	inv.statusLine = term.NewStatusLine(streams.out, streams.err)
	if inv.statusLine != nil {
		streams.out = inv.statusLine.Share(streams.out)
		streams.err = inv.statusLine.Share(streams.err)
		inv.ctx = progress.With(inv.ctx, &progress.Board{Show: inv.statusLine.Show})
	}

	runsUntilStopped := inv.has(headlessFlag) || commandName(inv.command) == "watch"
	if !runsUntilStopped {
		inv.workingTask = progress.Begin(inv.ctx, "working", progress.Nothing)
	}
}

// errInterrupted is the error of a command that a signal ended before it changed anything.
var errInterrupted = source.Unknown(errors.New("interrupted"))

// untilInterrupted runs work that changes nothing, such as reading a large file, and returns its
// result. If inv.ctx ends first, it returns an error at once and leaves the work running. That
// leaves no temporary files behind, because they have no names.
func untilInterrupted[T any](inv *invocation, work func() (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		value, err := work()
		done <- result{value, err}
	}()

	select {
	case r := <-done:
		// After an interruption the command must end, even if the work has just succeeded.
		if inv.ctx.Err() == nil {
			return r.value, r.err
		}
	case <-inv.ctx.Done():
	}

	var zero T
	return zero, inv.cancellationError()
}

// doUntilInterrupted is untilInterrupted for work without a result.
func doUntilInterrupted(inv *invocation, work func() error) error {
	_, err := untilInterrupted(inv, func() (struct{}, error) { return struct{}{}, work() })
	return err
}

// interruptedOr returns err, unless the work has failed after inv.ctx ended. It then returns the
// reason for that instead. Use it for work that watches inv.ctx itself and has changed nothing.
func (inv *invocation) interruptedOr(err error) error {
	if err != nil && inv.ctx.Err() != nil {
		return inv.cancellationError()
	}
	return err
}
