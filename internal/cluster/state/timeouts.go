package state

import (
	"cmp"
	"context"
	"time"
)

// Timeouts sets how long the controller may take before its work counts as stuck or overdue.
type Timeouts struct {
	// StuckAfter is how long the controller may make no progress at all while work is pending.
	StuckAfter time.Duration
	// RecheckAfter is how long kstate itself must have watched that lack of progress.
	RecheckAfter time.Duration
	// OverdueAfter is how long a task may wait while the controller does other work. 0 selects the default.
	OverdueAfter time.Duration

	// Backlog.Patience allows these times, besides the takeover allowance, and more while the controller
	// keeps writing. With 0, it allows none.
	TakeoverTime time.Duration // for a new controller to take over
	ReturnTime   time.Duration // for the controller to elect a broker that has returned
}

func (t Timeouts) overdueAfter() time.Duration {
	return cmp.Or(t.OverdueAfter, DefaultTimeouts.OverdueAfter)
}

// DefaultTimeouts applies unless a test shortens it.
var DefaultTimeouts = Timeouts{
	StuckAfter:   90 * time.Second,
	RecheckAfter: 3 * time.Second,
	OverdueAfter: 10 * time.Minute,
	TakeoverTime: 30 * time.Second,
	ReturnTime:   10 * time.Second,
}

type timeoutsKey struct{}

// WithTimeouts returns a copy of ctx that carries the given timeouts. They apply to any cluster
// that is read or watched with that context.
func WithTimeouts(ctx context.Context, timeouts Timeouts) context.Context {
	return context.WithValue(ctx, timeoutsKey{}, timeouts)
}

// TimeoutsFrom returns the timeouts set by WithTimeouts, or DefaultTimeouts if ctx has none.
func TimeoutsFrom(ctx context.Context) Timeouts {
	timeouts, _ := ctx.Value(timeoutsKey{}).(Timeouts)
	return cmp.Or(timeouts, DefaultTimeouts)
}
