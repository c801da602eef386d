package cli

import (
	"errors"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/internal/util/progress"
	"kstate/internal/util/term"
)

// showProgress lets the work of a command show how far it is, if a person waits for it. So that no command is
// silent, inv.working is shown while there is no other task.
func (inv *invocation) showProgress() {
	c := &inv.console
	if inv.statusLine = term.NewStatusLine(c.out, c.err); inv.statusLine != nil {
		c.out, c.err = inv.statusLine.Share(c.out), inv.statusLine.Share(c.err)
		inv.ctx = progress.With(inv.ctx, &progress.Board{Show: inv.statusLine.Show})
	}
	runsUntilStopped := inv.has("headless") || commandName(inv.command) == "watch"
	if !runsUntilStopped {
		inv.workingTask = progress.Begin(inv.ctx, "working", progress.Nothing)
	}
}

// queryHandler is running for a command that only prints an answer. It has nothing to finish, so Ctrl-C ends it
// at once, also in the midst of computing.
func queryHandler(run func(*invocation) error) func(*cobra.Command, []string) error {
	return handler(func(inv *invocation) error {
		setGCPercent(queryGCPercent)
		return doUntilInterrupted(inv, func() error { return run(inv) })
	})
}

// errInterrupted ends a command that has changed nothing.
var errInterrupted = source.Unknown(errors.New("interrupted"))

// untilInterrupted does work that changes nothing, such as reading a large file, and gives it up at Ctrl-C.
// The command must end then, even if the work has just succeeded. Temporary files have no names, so none is left.
func untilInterrupted[T any](inv *invocation, work func() (T, error)) (T, error) {
	var out, none T
	done := make(chan error, 1)
	go func() {
		var err error
		out, err = work()
		done <- err
	}()
	select {
	case err := <-done:
		if inv.ctx.Err() == nil {
			return out, err
		}
	case <-inv.ctx.Done():
	}
	return none, inv.cancellationError()
}

// doUntilInterrupted is untilInterrupted for work without a result.
func doUntilInterrupted(inv *invocation, work func() error) error {
	_, err := untilInterrupted(inv, func() (struct{}, error) { return struct{}{}, work() })
	return err
}

// interruptedOr is for the error of work that ends by itself at Ctrl-C, and has changed nothing.
func (inv *invocation) interruptedOr(err error) error {
	if err != nil && inv.ctx.Err() != nil {
		return inv.cancellationError()
	}
	return err
}
