package clock

import (
	"context"
	"errors"
	"time"
)

// Sleep waits until d has elapsed on the clock and returns true. It returns false if ctx is done first.
func (c *Clock) Sleep(ctx context.Context, d time.Duration) bool {
	over, cancel := c.WithTimeout(ctx, d)
	defer cancel()
	<-over.Done()
	return ctx.Err() == nil
}

// WithTimeout is like [context.WithTimeout] but measures d on c. Unless c is nil, the returned
// context doesn't report the timeout in its Deadline method, because the corresponding wall time
// isn't known in advance.
func (c *Clock) WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	if c == nil {
		return context.WithTimeout(parent, d)
	}
	ctx, cancel := context.WithCancelCause(parent)
	stop := c.AfterFunc(d, func() { cancel(context.DeadlineExceeded) })
	return &timeout{ctx, parent}, func() {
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

// Value looks up key in the parent context. It bypasses the embedded context, because derived
// contexts would otherwise take their error from that context instead of from Err.
func (t *timeout) Value(key any) any { return t.parent.Value(key) }
