package cli

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"kstate/internal/cluster/source"
	"kstate/zkwatch"
)

// withDeadline lets --timeout end a command, as Ctrl-C would.
func withDeadline(run func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		if timeout := newInvocation(c, args).duration("timeout", 0); timeout > 0 {
			ctx, cancel := context.WithTimeoutCause(c.Context(), timeout, fmt.Errorf("%w: no response within %s", errTimeout, timeout))
			defer cancel()
			c.SetContext(ctx)
		}
		return run(c, args)
	}
}

// cancellationError is the error of a command whose context has ended.
func (inv *invocation) cancellationError() error {
	cause := context.Cause(inv.ctx)
	if !errors.Is(cause, errTimeout) {
		return errInterrupted
	}
	if attempt := inv.failedAttempt.Load(); attempt != nil {
		cause = fmt.Errorf("%w; %w", cause, attempt.Err)
	}
	return source.Unknown(cause)
}

// recordConnectAttempt keeps a wrong port from looking like a slow cluster when the time is up.
func (inv *invocation) recordConnectAttempt(s zkwatch.State) {
	if s.Phase == zkwatch.Connected {
		inv.failedAttempt.Store(nil)
	} else if s.Err != nil && inv.ctx.Err() == nil {
		inv.failedAttempt.Store(&s)
	}
}
