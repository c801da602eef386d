package env

import "context"

// notifier wakes a goroutine that checks something. If it rings several times before the check,
// there is one check.
type notifier chan struct{}

func newNotifier() notifier { return make(notifier, 1) }

// notify never blocks.
func (b notifier) notify() {
	select {
	case b <- struct{}{}:
	default:
	}
}

// each calls look after each notification, until the context ends.
func (b notifier) each(ctx context.Context, look func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-b:
			look()
		}
	}
}
