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
func withDeadline(run cobraFunc) cobraFunc {
	return func(c *cobra.Command, args []string) error {
		if timeout := newInvocation(c, args).get(timeoutFlag); timeout > 0 {
			cause := fmt.Errorf("%w: no response within %s", errTimeout, timeout)
			ctx, cancel := context.WithTimeoutCause(c.Context(), timeout, cause)
			defer cancel()
			c.SetContext(ctx)
		}
		return run(c, args)
	}
}

// cancellationError returns the error for a command whose context has ended, because of a signal or
// of --timeout.
func (inv *invocation) cancellationError() error {
	cause := context.Cause(inv.ctx)
	if !errors.Is(cause, errTimeout) {
		return errInterrupted
	}

	// Without the last connection error, a wrong port would look like a slow cluster.
	if attempt := inv.failedAttempt.Load(); attempt != nil {
		cause = fmt.Errorf("%w; %w", cause, attempt.Err)
	}
	return source.Unknown(cause)
}

// recordConnectAttempt remembers why ZooKeeper can't be reached, for cancellationError. It ignores
// failures after the context has ended, which the cancellation itself may have caused.
func (inv *invocation) recordConnectAttempt(s zkwatch.State) {
	if s.Phase == zkwatch.Connected {
		inv.failedAttempt.Store(nil)
	} else if s.Err != nil && inv.ctx.Err() == nil {
		inv.failedAttempt.Store(&s)
	}
}
