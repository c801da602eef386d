package clock

import (
	"context"
	"errors"
	"time"
)

// Sleep waits until d has elapsed on the clock and returns true. It returns false if ctx is done first.
func (c *Clock) Sleep(ctx context.Context, d time.Duration) bool {
	timer, cancel := c.WithTimeout(ctx, d)
	defer cancel()
	<-timer.Done()
	return ctx.Err() == nil
}

// WithTimeout is like [context.WithTimeout] but measures d on c. The returned context's Deadline
// method doesn't reflect d, because the wall time at which d will expire isn't known in advance. If
// c is nil, WithTimeout simply calls context.WithTimeout.
func (c *Clock) WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if c == nil {
		return context.WithTimeout(parent, d)
	}

	ctx, cancel := context.WithCancelCause(parent)
	stop := c.AfterFunc(d, func() { cancel(context.DeadlineExceeded) })
	return &timeout{Context: ctx, parent: parent}, func() {
		stop()
		cancel(nil)
	}
}

// A timeout wraps a cancellable context so that Err returns context.DeadlineExceeded when the
// clock's timer cancels it.
type timeout struct {
	context.Context
	parent context.Context
}

func (t *timeout) Err() error {
	if errors.Is(context.Cause(t.Context), context.DeadlineExceeded) {
		return context.DeadlineExceeded
	}
	return t.Context.Err()
}

// Value looks up key in the parent context, skipping the embedded one. Otherwise, derived contexts
// would find the embedded context and report its error, context.Canceled, instead of a timeout.
func (t *timeout) Value(key any) any { return t.parent.Value(key) }
