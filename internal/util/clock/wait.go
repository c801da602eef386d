package clock

import (
	"context"
	"errors"
	"time"
)

// Sleep waits that long. It is false if ctx ends first.
func (c *Clock) Sleep(ctx context.Context, d time.Duration) bool {
	over, cancel := c.WithTimeout(ctx, d)
	defer cancel()
	<-over.Done()
	return ctx.Err() == nil
}

// WithTimeout is context.WithTimeout on this clock. The context has no Deadline of its own: nobody knows
// when that will be on the wall.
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

// timeout is a cancelled context whose error says that time was up.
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

// Value hides the inner context, or those made from this one would take their error from there.
func (t *timeout) Value(key any) any { return t.parent.Value(key) }
